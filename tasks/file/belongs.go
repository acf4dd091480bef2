package file

import (
	"slices"
	"strings"
)

// belongs describes whether a line continues the previous setting. The actual
// rules depend on the program that reads the file.
type belongs int

const (
	apart    belongs = iota // a separate line
	joined                  // certainly: the previous line ends in a backslash
	quoted                  // possibly: a quote or bracket is still open
	indented                // in many INI files: indented further than the setting
)

// belong classifies each line. If the separator is white space, only a
// backslash continues a line.
func (f form) belong(lines []string) []belongs {
	all := make([]belongs, len(lines))
	open, listed := f.open(lines), f.listed(lines)
	setting, follows := -1, false // how far the setting above is indented
	for i, line := range lines {
		text := strings.TrimSpace(line)
		indent := strings.Index(line, text)
		_, heading := f.section(line)
		switch {
		case follows:
			all[i] = joined
		case open[i] || listed[i]:
			all[i] = quoted
		case text == "":
		case strings.ContainsRune(f.comments, rune(text[0])):
			continue // a backslash at the end of a comment means nothing
		case !f.blank() && setting >= 0 && indent > setting:
			all[i] = indented
		case heading:
			setting = -1
		default:
			setting = indent
		}
		follows = continued(line)
	}
	return all
}

// endsOpen reports whether one more line would continue the last.
func (f form) endsOpen(lines []string) bool {
	return f.belong(append(slices.Clip(lines), "x"))[len(lines)] == joined
}

// continued reports whether a line ends in a backslash that is not escaped by another.
func continued(line string) bool {
	line = strings.TrimSuffix(line, "\r")
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// listed reports for each line whether it starts inside a bracketed value, such
// as a shell or TOML list. Unclosed brackets are ignored.
func (f form) listed(lines []string) []bool {
	all := make([]bool, len(lines))
	for i := 0; i < len(lines); i++ {
		_, value, at := f.split(lines[i], "")
		text := strings.TrimSpace(lines[i])
		if f.blank() || at < 0 || strings.IndexAny(text, f.comments) == 0 || strings.IndexAny(strings.TrimPrefix(value, "$"), "([{") != 0 {
			continue
		}
		depth, end := nested(value), i
		for depth > 0 && end+1 < len(lines) {
			end++
			depth += nested(lines[end])
		}
		if depth > 0 {
			return all
		}
		for ; i < end; i++ {
			all[i+1] = true
		}
	}
	return all
}

// nested returns the net number of brackets that text opens, outside quotes and
// comments.
func nested(text string) (depth int) {
	var quote byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != '\'':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"', c == '\'':
			quote = c
		case c == '#' && (i == 0 || text[i-1] == ' ' || text[i-1] == '\t'):
			return depth
		case strings.IndexByte("([{", c) >= 0:
			depth++
		case strings.IndexByte(")]}", c) >= 0:
			depth--
		}
	}
	return depth
}

// open reports for each line whether it starts inside shell quotes. If a quote
// is never closed, the file is not shell syntax and all quotes are ignored.
func (f form) open(lines []string) []bool {
	all := make([]bool, len(lines))
	if f.blank() {
		return all
	}
	var quote byte
	for i, line := range lines {
		all[i] = quote != 0
		if text := strings.TrimSpace(line); quote != 0 || text == "" || !strings.ContainsRune(f.comments, rune(text[0])) {
			quote = leftOpen(line, quote)
		}
	}
	if quote != 0 {
		clear(all)
	}
	return all
}

// leftOpen returns the quote that is open at the end of a line, or 0. One after
// a letter, as in "don't", is an apostrophe.
func leftOpen(line string, quote byte) byte {
	for i := 0; i < len(line); i++ {
		c, before := line[i], byte(' ')
		if i > 0 {
			before = line[i-1]
		}
		switch {
		case c == '\\' && quote != '\'':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '#' && (before == ' ' || before == '\t'):
			return 0
		case c == '"', c == '\'' && !letter(before):
			quote = c
		}
	}
	return quote
}

func letter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
