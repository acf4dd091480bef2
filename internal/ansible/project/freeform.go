package project

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// ParseFreeForm returns arguments in the form key=value as a mapping of texts. The rest has
// the key [FreeForm]. A command line keeps its white space, and every key=value that is not
// an option of the module, such as chdir.
func ParseFreeForm(module, text string, at value.Place) (value.Node, error) {
	words, err := splitWords(text)
	if err != nil {
		return value.Node{}, at.Errorf("%w", err)
	}
	args, command := mapping(at), isCommand(ShortName(module))
	set := func(key, text string) {
		args.Pairs = append(without(args, key).Pairs, value.Pair(at, key, value.Node{Place: at, Kind: value.Text, Text: text}))
	}
	var rest []byte
	done, lastKept := 0, false
	for _, w := range words {
		space, word := text[done:w.start], text[w.start:w.end]
		done = w.end
		key, v, isPair := cutPair(word)
		switch {
		case word == `\`: // continues the line
			if strings.HasPrefix(text[done:], "\n") {
				done++
			}
			rest = append(rest, strings.TrimSuffix(space, " ")...)
			if !strings.HasPrefix(text[done:], " ") {
				rest = append(rest, ' ')
			}
		case isPair && (!command || isCommandOption(key)):
			set(key, value.Unquote(strings.TrimSpace(unescape(v))))
			if lastKept {
				rest, lastKept = append(rest, strings.TrimRight(space, " ")...), false
			}
		default:
			if !isPair {
				word = strings.ReplaceAll(word, `\=`, "=")
			}
			if len(rest) == 0 && len(args.Pairs) > 0 {
				space = ""
			} else if !lastKept && len(rest) > 0 { // as in Ansible, an option takes the end of its line with it
				space = strings.TrimLeft(space, "\n")
				if space == "" && rest[len(rest)-1] != '\n' {
					space = " "
				}
			}
			rest, lastKept = append(append(rest, space...), word...), true
		}
	}
	line := strings.TrimSpace(string(rest))
	if command && lastKept {
		line = string(rest) + text[done:]
	}
	if line != "" {
		set(FreeForm, line)
	}
	return args, nil
}

func isCommandOption(key string) bool {
	return slices.Contains([]string{"creates", "removes", "chdir", "executable", "warn", "stdin", "stdin_add_newline", "strip_empty_ends"}, key)
}

// span is a part of a text, in bytes.
type span struct{ start, end int }

// splitWords splits at the spaces and newlines that are outside of quotes and templates.
func splitWords(text string) (words []span, err error) {
	var quote byte
	var open [3]int // of each kind of markup
	start := -1
	for from := 0; from < len(text); {
		length := strings.IndexAny(text[from:], " \n")
		if length < 0 {
			length = len(text) - from
		}
		piece := text[from : from+length]
		if start < 0 && length > 0 {
			start = from
		}
		for i := range len(piece) {
			switch c := piece[i]; {
			case c != '"' && c != '\'' || i > 0 && piece[i-1] == '\\':
			case quote == 0:
				quote = c
			case quote == c:
				quote = 0
			}
		}
		for i, marks := range [][2]string{{"{{", "}}"}, {"{%", "%}"}, {"{#", "#}"}} {
			open[i] = max(0, open[i]+strings.Count(piece, marks[0])-strings.Count(piece, marks[1]))
		}
		if start >= 0 && quote == 0 && open == [3]int{} {
			words, start = append(words, span{start, from + length}), -1
		}
		from += length + 1
	}
	switch {
	case quote != 0:
		return nil, errors.New("the arguments have a quote that is not closed; a command line with one can be given as cmd")
	case start >= 0:
		return nil, errors.New("the arguments have a {{, {% or {# that is not closed")
	}
	return words, nil
}

// cutPair splits a word at its first equals sign that is neither escaped nor in a template.
func cutPair(word string) (key, v string, ok bool) {
	depth := 0
	for i := 1; i < len(word); i++ {
		switch pair := word[i-1 : i+1]; {
		case pair == "{{" || pair == "{%":
			depth++
		case pair == "}}" || pair == "%}":
			depth = max(0, depth-1)
		case word[i] == '=' && pair != `\=` && depth == 0:
			return strings.TrimSpace(word[:i]), word[i+1:], true
		}
	}
	return "", "", false
}

// unescape decodes the escapes of a Python string, except octal ones, which a regular
// expression needs for its groups.
func unescape(s string) string {
	var b strings.Builder
	for {
		before, after, found := strings.Cut(s, `\`)
		b.WriteString(before)
		if !found {
			return b.String()
		}
		s = after
		if after == "" || after[0] >= '0' && after[0] <= '9' {
			b.WriteByte('\\')
		} else if c, _, tail, err := strconv.UnquoteChar(`\`+after[:min(len(after), len("U00000000"))], after[0]); err == nil {
			b.WriteRune(c)
			s = after[min(len(after), len("U00000000"))-len(tail):]
		} else {
			b.WriteByte('\\')
		}
	}
}
