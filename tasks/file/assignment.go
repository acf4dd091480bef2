package file

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// assignment is a line of a settings file, taken apart.
type assignment struct {
	export     string // the shell's "export" with its blanks, if any
	code       string // key, separator and value
	key, value string
	at         int    // offset of the value in code, or -1 if there is no separator
	comment    string // the trailing comment, with the blanks before it
}

// read takes a line apart, in search of a key.
func (f form) read(line, wanted string) (a assignment) {
	line = strings.TrimSuffix(line, "\r")
	if own, _ := text.CutExport(wanted + "="); own == "" && strings.TrimSpace(f.separator) == "=" {
		a.export, line = text.CutExport(line)
	}
	a.code, a.comment = text.CutComment(line, f.trailing)
	// A value may start with the character, as in "color = #fff".
	if _, _, at := f.split(line, wanted); a.comment != "" && at == len(a.code)+len(text.Indent(a.comment)) {
		if word, _ := text.Cut(a.comment); strings.Trim(word, f.trailing) != "" {
			_, a.comment = text.CutComment(line[at:], f.trailing)
			a.code = line[:len(line)-len(a.comment)]
		}
	}
	a.key, a.value, a.at = f.split(a.code, wanted)
	return a
}

// has reports whether the line has this value, which may include the comment.
func (a assignment) has(value string) bool {
	return a.value == value || strings.TrimSpace(a.value+a.comment) == value
}

// among reports whether the line exports several variables, and key is one.
func (a assignment) among(key string) bool {
	words := text.Words(a.code)
	return a.export != "" && len(words) > 1 && !slices.ContainsFunc(words, func(w string) bool { return !shellVariable().MatchString(w) }) &&
		slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(w, key+"=") })
}

var shellVariable = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*(=|$)`)

// replace returns the line with the value of w.
func (f form) replace(a assignment, w Setting) string {
	var start string
	switch {
	case a.at < 0:
		start = strings.TrimRight(a.code, " \t") + f.separator
	case a.value == "" && a.comment != "" && strings.HasSuffix(f.separator, " "):
		start = a.code + " "
	default:
		start = a.code[:a.at]
	}
	return f.commented(a.export+start+w.Value, w, a.comment)
}

// commented adds a trailing comment to the line of w, unless the value brings
// its own.
func (f form) commented(line string, w Setting, comment string) string {
	if comment == "" {
		return line
	}
	// After an empty value, "#note" would be read as the value.
	mark := len(text.Indent(comment)) + 1
	for _, c := range []string{comment, comment[:mark] + " " + comment[mark:]} {
		if with := strings.TrimRight(line, " \t") + c; f.read(with, w.Key).value == w.Value {
			return with
		}
	}
	return line
}
