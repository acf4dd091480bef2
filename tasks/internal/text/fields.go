package text

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// blanks separate fields.
const blanks = " \t\r\n"

// Cut returns the first field of a line, and the rest without the blanks before
// it. Any run of spaces and tabs separates fields.
func Cut(line string) (field, rest string) {
	line = strings.TrimLeft(line, blanks)
	i := strings.IndexAny(line, blanks)
	if i < 0 {
		return line, ""
	}
	return line[:i], strings.TrimLeft(line[i:], blanks)
}

// Squeeze returns the fields of a line with one space between them.
func Squeeze(line string) string { return strings.Join(strings.Fields(line), " ") }

// Indent returns the blanks at the start of a line.
func Indent(line string) string { return line[:len(line)-len(strings.TrimLeft(line, " \t"))] }

// CutComment splits a line before its trailing comment, which starts with
// blanks and one of marks, outside quotes. The comment includes those blanks.
// Neither part includes the line ending.
func CutComment(line, marks string) (code, comment string) {
	line = strings.TrimRight(line, "\r\n")
	for i := len(Indent(line)); i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\':
			i++
		case c == '"' || c == '\'' && (i == 0 || !letter(line[i-1])): // not as in "don't"
			i += quoted(line[i:])
		case strings.IndexByte(marks, c) >= 0 && i > len(Indent(line)) && (line[i-1] == ' ' || line[i-1] == '\t'):
			code = strings.TrimRight(line[:i], " \t")
			return code, line[len(code):]
		}
	}
	return line, ""
}

// quoted returns the index of the quote that closes the one at the start of s,
// or 0. Two single quotes in a row stand for one, as in SQL.
func quoted(s string) int {
	for i := 1; i < len(s); i++ {
		switch {
		case s[0] == '"' && s[i] == '\\', s[0] == '\'' && strings.HasPrefix(s[i:], "''"):
			i++
		case s[i] == s[0]:
			return i
		}
	}
	return 0
}

func letter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

var export = lazyregexp.New(`^([ \t]*(?:export|readonly)[ \t]+)[A-Za-z_][A-Za-z0-9_]*=`)

// CutExport splits a shell assignment after its "export" or "readonly". The
// prefix is empty for any other line.
func CutExport(line string) (prefix, assignment string) {
	if m := export().FindStringSubmatch(line); m != nil {
		prefix = m[1]
	}
	return prefix, line[len(prefix):]
}

// Words splits a line at the blanks outside quotes, as a shell does.
func Words(line string) (words []string) {
	for line = strings.Trim(line, blanks); line != ""; line = strings.TrimLeft(line, blanks) {
		i := 0
		for ; i < len(line) && strings.IndexByte(blanks, line[i]) < 0; i++ {
			switch line[i] {
			case '\\':
				i = min(i+1, len(line)-1)
			case '"', '\'':
				i += quoted(line[i:])
			}
		}
		words, line = append(words, line[:i]), line[i:]
	}
	return words
}
