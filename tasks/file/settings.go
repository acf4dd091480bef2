package file

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Settings sets keys in a key-value file, preserving comments, order, white
// space and all other keys. It is for keys that occur once per section: among
// duplicates it keeps the first correct line, or else updates the first, and
// removes the rest. For repeatable keys, such as ExecStart in systemd.exec(5),
// use [Line] or [Block].
//
// The defaults suit INI files and KEY=value files such as those in
// /etc/default, whose values you must quote for the shell. A key is also found
// after "export", which is kept:
//
//	Settings{Path: "/etc/systemd/journald.conf", Uncomment: true, Settings: []Setting{
//		{Section: "Journal", Key: "SystemMaxUse", Value: "1G"},
//	}}
//
// For sshd_config(5), in which the heading of a block is a section:
//
//	Settings{Path: "/etc/ssh/sshd_config", Separator: " ", Heading: "^match[[:space:]]", IgnoreCase: true, ...}
//
// Included files are not considered. Debian's sshd_config includes
// /etc/ssh/sshd_config.d first, and sshd uses the first value of a key, so it
// is safer to write a file such as 00-local.conf there with [Content].
//
// Depending on the program that reads the file, a value may span lines: after a
// backslash, inside shell quotes or brackets, or through indentation in many
// INI files. The task never changes such a setting, or a line that may be part
// of one: Plan returns an error that names the line.
//
// To a shell, "A=1; B=2" and "A=1 B=2" set two variables; to most other
// programs, they set one. A file counts as shell if it has a name such as *.sh
// or .profile, a "#!" line, an "export" of the key, or a line such as ". file",
// "if ...; then" or "[ ... ] && ...".
//
// In a shell file, the task only edits lines that start with the key, and keeps
// their other commands. It refuses "export A=1 B=2", and "A=1 command" unless
// Value is that same text in quotes. A line such as "[ ... ] && ..." counts as
// a heading, so nothing below it is edited. The task warns if a later line may
// override the setting. In any file, a line of a here-document is never removed
// for Absent, and is only updated if no other line sets the key.
//
// A file in /etc/default, /etc/sysconfig or /etc/conf.d, or one that exports
// only other keys, may not be for a shell, so only a list of variables in
// capitals is taken apart there. In any other file, "A=1 B=2" is ambiguous: it
// is replaced whole, with a warning if the names are in capitals or ";" comes
// between them. No line is taken apart with NoTrailingComments, or if Value is
// not one word of shell.
type Settings struct {
	Path     string    // absolute
	Settings []Setting // at least one, no key twice

	// Separator goes between the key and the value in new lines; empty means
	// "=". White space around it is ignored when matching keys, and a blank
	// separator matches any white space. Lines that use ":" for "=" or vice
	// versa also match, and keep their separator.
	Separator string

	Comments string // characters that start a comment; empty means "#;"

	// NoTrailingComments says that the format has none, so that a value runs to
	// the end of its line. This is implied for files in a systemd directory and
	// for *.properties. Otherwise a comment character after white space and
	// outside quotes starts a comment, which is kept and is not part of the
	// value; with a blank Separator, ";" does so only if Comments lists it.
	NoTrailingComments bool

	// Heading is a POSIX extended regular expression (regex(7)) for the lines
	// that start a section. Empty means names in brackets. Headings are
	// compared word by word.
	Heading string

	// IgnoreCase matches keys and headings case-insensitively.
	//
	// With a blank Separator, the rules of sshd_config(5) and ssh_config(5)
	// apply: one "=" may come between key and value, and case matters in the
	// patterns of Host and in the arguments of Match other than hosts and
	// addresses, but not in the rest of those lines.
	IgnoreCase bool

	// Uncomment adds a missing key by replacing its first commented-out
	// assignment in the section. Otherwise new keys go at the end of their
	// section, and new sections at the end of the file.
	Uncomment bool

	Create bool      // create the file with mode 0644 if it is missing
	Verify sh.Script // as for [Content]
	Backup bool      // keep the old file; see the package documentation
}

var (
	_ tasks.Task    = Settings{}
	_ tasks.Sampler = Settings{}
)

// text tolerates a missing file if all keys must be absent.
func (s Settings) text() Text {
	kept := slices.ContainsFunc(s.Settings, func(w Setting) bool { return !w.Absent })
	return Text{s.Path, s.Create || !kept, s.Verify, s.Backup}
}

// Validate rejects an invalid path, duplicate keys, and settings that would not
// be read back as written.
func (s Settings) Validate() error {
	errs := []error{s.text().Validate()}
	if _, err := regexp.CompilePOSIX(s.Heading); err != nil {
		return errors.Join(append(errs, err)...)
	}
	if len(s.Settings) == 0 || strings.ContainsAny(s.Separator, "\x00\n") {
		errs = append(errs, fmt.Errorf("got %d settings and separator %q, want at least one setting and a single-line separator", len(s.Settings), s.Separator))
	}
	f := s.form()
	seen := map[[2]string]bool{}
	for _, w := range s.Settings {
		id := [2]string{f.fold(w.Section), f.fold(w.Key)}
		if block, ok := f.sshBlock(w.Section); ok {
			id[0] = block
		}
		if seen[id] {
			errs = append(errs, fmt.Errorf("key %q of section %q is listed twice", w.Key, w.Section))
		}
		seen[id] = true
		errs = append(errs, f.check(w))
	}
	return errors.Join(errs...)
}

func (s Settings) String() string {
	keys := make([]string, len(s.Settings))
	for i, w := range s.Settings {
		keys[i] = named(w.Key)
		if w.Section != "" {
			keys[i] = "[" + named(w.Section) + "] " + keys[i]
		}
	}
	return fmt.Sprintf("settings in %s: %s", s.Path, strings.Join(keys, ", "))
}

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (s Settings) Probe() sh.Script { return s.text().Probe() }

// Question implements [tasks.Questioner].
func (s Settings) Question() tasks.Question { return s.text().Question() }

// Plan compares the current content with the edited content. It returns an
// error for a setting that spans lines, or is part of a shell command.
func (s Settings) Plan(got string) (tasks.Change, error) {
	if err := s.Validate(); err != nil {
		return tasks.Change{}, err
	}
	var warnings []string
	c, err := s.text().planLines(got, func(old string) (text string, err error) {
		text, warnings, err = s.rewrite(old)
		return text, err
	})
	for _, w := range warnings {
		c.Warning = warning.Join(c.Warning, s.Path+": "+w)
	}
	return c, err
}

// Sample simulates an empty file, or a missing one if the task allows that.
func (s Settings) Sample() (before, after string) {
	x := s.text()
	text, _, err := s.rewrite("")
	if err != nil || text == "" {
		return x.blank(), x.blank()
	}
	return x.blank(), x.Prints(text)
}

func (s Settings) rewrite(old string) (text string, warnings []string, err error) {
	lines := linesOf(old)
	f := s.form()
	for _, w := range s.Settings {
		changed, doubts, err := f.set(lines, w, s.Uncomment)
		if err != nil {
			return "", nil, err
		}
		lines = changed
		warnings = append(warnings, doubts...)
	}
	if slices.Equal(lines, linesOf(old)) {
		return old, warnings, nil // with or without a final newline
	}
	return joinLines(lines), warnings, nil
}
