package checktest_test

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// tree makes the choices about a host's files. There are few, so that tasks often meet, and
// three have a second name: a symbolic link, a link to their directory, and a hard link.
type tree struct{ dice }

func (t tree) file() string {
	switch n := t.IntN(100); {
	case n < 20:
		return pick(t.dice, "soft.conf", "current/one.conf", "hard.conf")
	case n < 24:
		return "var/log.conf"
	}
	return pick(t.dice, "app.conf", "app.conf", "db.conf", "db.conf", "new.conf", "etc/one.conf", "etc/one.conf", "etc/two.conf")
}

func (t tree) directory() string {
	return pick(t.dice, "etc", "etc", "var", "var", "current", "var/lib")
}

// link returns a symbolic link and its target, which is never outside the host's directory.
func (t tree) link() (name, target string) {
	if t.percent(30) {
		return "current", pick(t.dice, "etc", "var")
	}
	return pick(t.dice, "soft.conf", "soft.conf", "new.conf"), pick(t.dice, "app.conf", "db.conf", "etc/one.conf", "etc/two.conf")
}

func (t tree) key() string { return pick(t.dice, "port", "host") }

func (t tree) value() string { return pick(t.dice, "1", "2") }

func (t tree) line() string { return t.key() + "=" + t.value() }

func (t tree) text() string {
	lines := []string{t.line(), t.line(), "# note", "[main]"}
	t.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
	return strings.Join(lines[:t.between(1, 3)], "\n") + "\n"
}

func (t tree) mode() fs.FileMode { return pick[fs.FileMode](t.dice, 0o644, 0o644, 0o600, 0o640) }

func (t tree) directoryMode() fs.FileMode { return pick[fs.FileMode](t.dice, 0o755, 0o755, 0o750) }

func octal(mode fs.FileMode) string {
	if mode == 0 {
		return ""
	}
	return fmt.Sprintf("%04o", uint32(mode))
}

func (t tree) writeCommand(name string) string {
	command := fmt.Sprintf("printf %q >%s", t.text(), name)
	if mode := t.mode(); mode != 0o644 {
		command += fmt.Sprintf("; chmod %s %s", octal(mode), name)
	}
	return command
}

// scenario returns one that has no work yet.
func (t tree) scenario() scenario {
	s := scenario{stateOnly: t.percent(35), converged: t.percent(20), start: []string{"mkdir etc"}}
	for _, name := range []string{"app.conf", "db.conf", "etc/one.conf"} {
		s.start = append(s.start, t.writeCommand(name))
	}
	for _, name := range []string{"new.conf", "etc/two.conf", "../control/source.conf"} {
		if t.percent(65) {
			s.start = append(s.start, t.writeCommand(name))
		}
	}
	s.start = append(s.start, "ln -s app.conf soft.conf", "ln -s etc current", "ln db.conf hard.conf")
	if s.converged {
		s.drift = []string{pick(t.dice, "true", "rm "+t.file(), t.writeCommand(t.file()))}
	}
	return s
}

// layout returns the hosts of each stage.
func layout(d dice) [][]string {
	a, b, both := []string{"a"}, []string{"b"}, []string{"a", "b"}
	return pick(d, [][]string{a}, [][]string{a}, [][]string{a}, [][]string{both}, [][]string{a, b}, [][]string{b, both}, [][]string{both, a})
}

// neighbor returns the host whose files a stage may also use. Hosts that work side by side keep
// to their own, or the outcome would depend on timing.
func neighbor(stages [][]string, i int) string {
	switch {
	case len(stages) == 1 || len(stages[i]) > 1:
		return ""
	case slices.Contains(stages[i], "a"):
		return "b"
	}
	return "a"
}

// home returns the directory of a host or, at times, that of its neighbor.
func (t tree) home(own, root, neighbor string) string {
	if t.percent(50) && neighbor != "" {
		return path.Join(root, neighbor)
	}
	return own
}
