package sysctl

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// rewrite sets the key exactly once. The format has no trailing comments, so
// one that a person wrote moves to a line of its own.
func (v Value) rewrite(old string) string {
	var b strings.Builder
	set := false
	for line := range strings.Lines(old) {
		key, value, isSetting := setting(line)
		switch {
		case !isSetting || key != canonical(v.Key):
			b.WriteString(line)
		case set:
		case v.is(value):
			set = true
			b.WriteString(line)
		default:
			set = true
			if _, comment := text.CutComment(line, "#"); comment != "" {
				b.WriteString(text.Like(line, strings.TrimSpace(comment)))
			}
			b.WriteString(text.Like(line, v.line()))
		}
	}
	if set {
		return b.String()
	}
	return text.Append(b.String(), v.line())
}

func (v Value) line() string {
	if v.Value == "" {
		return v.Key + " ="
	}
	return v.Key + " = " + v.Value
}

// setting reads a line of sysctl.conf(5). A "-" before the key says that a
// failure to set it does not matter.
func setting(line string) (key, value string, ok bool) {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' || line[0] == ';' {
		return "", "", false
	}
	key, value, ok = strings.Cut(strings.TrimPrefix(line, "-"), "=")
	return canonical(strings.TrimSpace(key)), value, ok
}

// canonical returns a key with dots between its names: a key whose first
// separator is a slash has slashes between them, and dots inside.
func canonical(key string) string {
	if i := strings.IndexAny(key, "./"); i >= 0 && key[i] == '/' {
		return strings.NewReplacer(".", "/", "/", ".").Replace(key)
	}
	return key
}
