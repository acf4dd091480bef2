package file

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// shellWord is a word as it is written, and its offset in the line.
type shellWord struct {
	text string
	at   int
}

func (w shellWord) after() int { return w.at + len(w.text) }

// shellCommand is the words of a line up to an operator.
type shellCommand struct {
	words    []shellWord // at least one, without leading keywords
	compound bool        // it follows a keyword such as "then", or a parenthesis
	end      string      // the operator, or empty at the end of the line
	touches  bool        // the operator has no blank on either side
}

// shellCommands splits a line up to its comment. It returns nil if a quote or a
// bracket stays open.
func shellCommands(line string) (all []shellCommand) {
	const operators = ";&|<>()"
	line = strings.TrimSuffix(line, "\r")
	var c shellCommand
	for i := 0; i < len(line) && line[i] != '#'; {
		if line[i] == ' ' || line[i] == '\t' {
			i++
			continue
		}
		if rest := strings.TrimLeft(line[i:], operators); len(rest) < len(line)-i {
			c.end = line[i : len(line)-len(rest)]
			if len(c.words) > 0 {
				c.touches = c.words[len(c.words)-1].after() == i && strings.IndexAny(rest, " \t") != 0
				all = append(all, c)
			}
			i += len(c.end)
			c = shellCommand{compound: len(c.words) == 0}
			continue
		}
		end := wordEnd(line, i, " \t"+operators)
		if end < 0 {
			return nil
		}
		word := shellWord{line[i:end], i}
		if len(c.words) == 0 && slices.Contains([]string{"if", "then", "elif", "else", "while", "until", "do", "{", "!"}, word.text) {
			c.compound = true
		} else {
			c.words = append(c.words, word)
		}
		i = end
	}
	if len(c.words) > 0 {
		all = append(all, c)
	}
	return all
}

// wordEnd returns the offset of the first of stops outside quotes, expansions
// and arrays, or else the length of the line, or -1 if one of those stays open.
func wordEnd(line string, from int, stops string) int {
	var open []byte // the characters that close them, innermost last
	for i := from; i < len(line); i++ {
		c, inner, before := line[i], byte(0), byte(0)
		if len(open) > 0 {
			inner = open[len(open)-1]
		}
		if i > from {
			before = line[i-1]
		}
		switch {
		case inner != 0 && c == inner:
			open = open[:len(open)-1]
		case inner == '\'':
		case c == '\\':
			i++
		case c == '{' && before == '$':
			open = append(open, '}')
		case c == '(' && (before == '$' || inner == ')' || inner == 0 && before == '='):
			open = append(open, ')')
		case c == '`', c == '"', c == '\'' && inner != '"':
			open = append(open, c)
		case inner == 0 && strings.IndexByte(stops, c) >= 0:
			return i
		}
	}
	if len(open) > 0 {
		return -1
	}
	return len(line)
}

// declares reports whether the command is "export" or "readonly" with variables.
func (c shellCommand) declares() bool {
	return len(c.words) > 1 && (c.words[0].text == "export" || c.words[0].text == "readonly") && shellVariable().MatchString(c.words[1].text)
}

func (c shellCommand) exports(name string) bool {
	return c.declares() && slices.ContainsFunc(c.words[1:], func(w shellWord) bool { return strings.HasPrefix(w.text+"=", name+"=") })
}

// assignments returns the words that set or export variables, and whether a
// program follows them.
func (c shellCommand) assignments() (words []shellWord, program bool) {
	if c.declares() {
		return c.words[1:], false
	}
	for i, w := range c.words {
		if !shellVariable().MatchString(w.text) || !strings.Contains(w.text, "=") {
			return c.words[:i], true
		}
	}
	return c.words, false
}

// unquoted reports whether the command is an assignment that lacks its quotes,
// such as OPTS=-a -b or URL=/?a=1&b=2.
func (c shellCommand) unquoted() bool {
	words, program := c.assignments()
	if program {
		return len(words) > 0 && strings.HasPrefix(c.words[len(words)].text, "-")
	}
	return c.touches && (c.end == "&" || c.end == "|")
}

// withoutDocuments returns the lines, with ":" for those of here-documents. One
// that never ends does not count.
func withoutDocuments(lines []string) []string {
	lines = slices.Clone(lines)
	for i := range lines {
		start := i + 1
		for _, delimiter := range delimiters(lines[i]) {
			length := lengthOfDocument(lines[start:], delimiter)
			copy(lines[start:], slices.Repeat([]string{":"}, length))
			start += length
		}
	}
	return lines
}

// startsDocument reports whether a here-document follows the first of the lines.
func startsDocument(lines []string) bool {
	return slices.ContainsFunc(delimiters(lines[0]), func(delimiter string) bool { return lengthOfDocument(lines[1:], delimiter) > 0 })
}

// lengthOfDocument counts its lines with the delimiter. It returns 0 if there is none.
func lengthOfDocument(lines []string, delimiter string) int {
	return 1 + slices.IndexFunc(lines, func(line string) bool { return strings.Trim(line, "\t\r") == delimiter })
}

// delimiters returns those of the here-documents that a line starts.
func delimiters(line string) (all []string) {
	if !strings.Contains(line, "<<") || strings.HasPrefix(strings.TrimSpace(line), "#") {
		return nil
	}
	code, _ := text.CutComment(line, "#")
	for _, m := range documentStart().FindAllStringSubmatch(code, -1) {
		all = append(all, strings.Trim(m[1], `"'\`))
	}
	return all
}

var documentStart = lazyregexp.New(`(?:^|[^<])<<-?[ \t]*('[^']+'|"[^"]+"|\\?\w[\w.-]*)`)
