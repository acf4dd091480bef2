package recipes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// titled is a task with any title.
type titled struct {
	note
	title string
}

func (t titled) String() string { return t.title }

// migrations returns the markers of one script for each cause.
func migrations(t *testing.T, script sh.Script, causes ...string) (all []program.Marker) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		for _, title := range causes {
			cause := h.Task(titled{title: title})
			h.Task(command.Run{Name: "migrate", Script: script}).IfChanged(cause)
		}
	}))
	for _, step := range program.Unwrap(s.Handle())[0].Parts["a"].Work {
		all = append(all, step.Notify...)
	}
	return all
}

func leftBy(m program.Marker, cause string) program.Record {
	return program.Record{Name: m.Name, Notes: strings.Split(program.Notes(m), "\n"), Origin: program.Origin{Task: cause}}
}

func TestCauseWithTheSamePathIsNotReplaced(t *testing.T) {
	for _, c := range []struct {
		then, origin, now string
		replaced          bool
	}{
		{"module copy /etc/app", "", "file /etc/app", false},
		{"file /etc/app", "", "module copy /etc/app", false},
		{"module template /etc/my app", "", "file /etc/my app", false},
		{"file /etc/app", "file /etc/app", "absent /etc/app", true},
		{"attributes of /etc/apps", "", "line in /etc/apps: blog", true},
		{"line in /etc/apps: shop", "line in /etc/apps: shop", "no line in /etc/apps: blog", true},
		{"-> db: module copy /etc/app", "", "-> db: file /etc/app", false},
		{"-> db: module copy /etc/app", "", "file /etc/app", true},
		{"module copy /srv/1/app", "module copy /srv/1/app", "file /srv/2/app", true},
		{"command fetch /etc/app", "command fetch /etc/app", "file /etc/app", true},
		{"line in /etc/apps: shop", "line in /etc/apps: shop", "line in /etc/apps: blog", true},
	} {
		left := leftBy(migrations(t, "typo", c.then)[0], c.origin)
		if got := program.IsOfNamesake(migrations(t, "fixed", c.now)[0], left); got != c.replaced {
			t.Errorf("%q, then %q: replaced is %t", c.then, c.now, got)
		}
	}
}

func TestMarkerFollowsThePathOfItsCause(t *testing.T) {
	const cause = "module copy /etc/b"
	keyed := leftBy(migrations(t, "typo", "module copy /etc/a", cause, "module copy /etc/c")[1], cause)
	numbered := program.Record{Name: "condition of s: command migrate (2)", Origin: keyed.Origin}
	for _, left := range []program.Record{keyed, numbered} {
		var due []int
		for i, m := range migrations(t, "fixed", "file /etc/b", "file /etc/c", "file /etc/a") {
			if _, inherits := program.Inherit(m, left); inherits {
				due = append(due, i)
			}
		}
		if !slices.Equal(due, []int{0}) {
			t.Errorf("%s makes the scripts %v due", left.Name, due)
		}
	}
}
