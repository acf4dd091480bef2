package file

import (
	"cmp"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// form is the syntax of a settings file.
type form struct {
	separator, comments string
	heading             *regexp.Regexp // nil for brackets
	ignoreCase          bool
	trailing            string // characters that start a comment after a value

	shell evidence // that a shell reads the file
}

// form returns the file's syntax. Heading must be a valid pattern.
func (s Settings) form() form {
	f := form{separator: cmp.Or(s.Separator, "="), comments: cmp.Or(s.Comments, "#;"), ignoreCase: s.IgnoreCase, shell: s.shell()}
	switch {
	case s.NoTrailingComments, strings.Contains(s.Path, "/systemd/"), strings.HasSuffix(s.Path, ".properties"):
	case f.blank():
		f.trailing = cmp.Or(s.Comments, "#")
	default:
		f.trailing = f.comments
	}
	if s.Heading != "" {
		f.heading = regexp.MustCompilePOSIX(s.Heading)
	}
	if e, err := syntax.Parse(s.Heading, syntax.POSIX|syntax.FoldCase); err == nil && s.Heading != "" && s.IgnoreCase {
		f.heading = regexp.MustCompile(e.String())
	}
	return f
}

// fold normalizes a key or a section for comparison.
func (f form) fold(s string) string {
	s = text.Squeeze(s)
	if f.ignoreCase {
		return strings.ToLower(s)
	}
	return s
}

// blank reports whether the separator is white space.
func (f form) blank() bool { return strings.TrimSpace(f.separator) == "" }

// blanks returns the characters that end a key if the separator is white space.
// OpenSSH, whose keys are case-insensitive, also accepts one "=".
func (f form) blanks() string {
	if f.ignoreCase {
		return " \t="
	}
	return " \t"
}

// check reports a setting that would not be read as it was written.
func (f form) check(w Setting) error {
	line := f.line(w)
	switch {
	case w.Absent && w.Value != "":
		return fmt.Errorf("key %q is Absent but has the value %q", w.Key, w.Value)
	case strings.ContainsAny(w.Section+line, "\x00\n\r") || strings.HasSuffix(line, `\`):
		return fmt.Errorf("%q in section %q must be a single line", line, w.Section)
	}
	if section, ok := f.section(line); ok {
		return fmt.Errorf("%q would be read as the heading of section %q", line, section)
	}
	key, value, _ := f.split(line, w.Key)
	if key != w.Key || value != w.Value || w.Key == "" || strings.IndexAny(line, f.comments) == 0 {
		return fmt.Errorf("key %q with value %q would be read as key %q with value %q", w.Key, w.Value, key, value)
	}
	if section, ok := f.section(f.title(w.Section)); w.Section != "" && (!ok || section != w.Section) {
		return fmt.Errorf("%q is not a valid heading for section %q", f.title(w.Section), w.Section)
	}
	return nil
}

// line returns a new line for the setting, and title one for a section.
func (f form) line(w Setting) string {
	if f.blank() && w.Value == "" {
		return w.Key
	}
	return w.Key + f.separator + w.Value
}

func (f form) title(section string) string {
	if f.heading != nil {
		return section
	}
	return "[" + section + "]"
}

// sameSection reports whether two names are those of one section.
func (f form) sameSection(a, b string) bool { return f.sectionID(a) == f.sectionID(b) }

// sectionID normalizes the name of a section for comparison.
func (f form) sectionID(name string) string {
	if f.heading != nil {
		name, _ = text.CutComment(name, f.trailing)
	}
	if id, ok := f.sshBlock(name); ok {
		return id
	}
	return f.fold(name)
}

// sshBlock normalizes a Match or Host line as OpenSSH reads it: keywords, and
// the hosts and addresses of Match, have no case, but users and the like do.
func (f form) sshBlock(heading string) (id string, ok bool) {
	words := text.Words(heading)
	if !f.ignoreCase || !f.blank() || f.heading == nil || len(words) == 0 {
		return "", false
	}
	words[0] = strings.ToLower(words[0])
	if words[0] != "match" {
		return strings.Join(words, " "), words[0] == "host"
	}
	for i := 1; i < len(words); i++ {
		criterion, argument, attached := strings.Cut(words[i], "=")
		criterion = strings.ToLower(criterion)
		words[i] = strings.ToLower(words[i])
		switch strings.TrimPrefix(criterion, "!") {
		case "user", "group", "localuser", "rdomain", "exec", "tagged", "command", "sessiontype", "version":
			if attached {
				words[i] = criterion + "=" + argument
			} else {
				i++
			}
		}
	}
	return strings.Join(words, " "), true
}

// section returns the name of the section that the line begins, if it does.
func (f form) section(line string) (name string, ok bool) {
	line = strings.TrimSpace(line)
	if f.heading != nil {
		return line, f.heading.MatchString(line)
	}
	name, _, ok = strings.Cut(line, "]")
	return strings.TrimSpace(strings.TrimPrefix(name, "[")), ok && strings.HasPrefix(line, "[")
}

// split returns a line's key and value, and the offset of the value, or -1 if
// there is no separator. Like many programs, it accepts ":" for "=" and vice
// versa, but only after the wanted key.
func (f form) split(line, wanted string) (key, value string, at int) {
	trimmed := strings.TrimSpace(line)
	before, after, ok := strings.Cut(trimmed, strings.TrimSpace(f.separator))
	if f.blank() {
		before, after, ok = trimmed, "", false
		if i := strings.IndexAny(trimmed, f.blanks()); i >= 0 {
			before, after, ok = trimmed[:i], trimmed[i:], true
			if rest, equals := strings.CutPrefix(strings.TrimLeft(after, " \t"), "="); equals && f.ignoreCase {
				after = rest
			}
		}
	}
	other := map[string]string{"=": ":", ":": "="}[strings.TrimSpace(f.separator)]
	if other != "" && wanted != "" && f.fold(strings.TrimSpace(before)) != f.fold(wanted) {
		b, a, found := strings.Cut(trimmed, other)
		if found && f.fold(strings.TrimSpace(b)) == f.fold(wanted) && (!ok || strings.TrimLeft(a, " \t") != a) {
			before, after, ok = b, a, true
		}
	}
	key, value = strings.TrimSpace(before), strings.TrimSpace(after)
	if !ok {
		return key, "", -1
	}
	indent := len(line) - len(strings.TrimLeft(line, " \t"))
	return key, value, indent + len(trimmed) - len(strings.TrimLeft(after, " \t"))
}

// uncommented returns the text of a comment. If the separator is white space, a
// comment that starts with white space is treated as prose.
func (f form) uncommented(line string) (string, bool) {
	line = strings.TrimSpace(line)
	held := strings.TrimLeft(line, f.comments)
	if held == line || (f.blank() && held != strings.TrimSpace(held)) {
		return "", false
	}
	return held, true
}
