package wire_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type printing struct {
	tasks.Task
	onlyText bool
}

func (p printing) PrintsOnlyText() bool { return p.onlyText }

func TestGuardOfATextNoticesEveryDifference(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		const seen = "it's *\n"
		show := "printf %s " + sh.Word(seen)
		s := open(t, wire.Options{})
		for name, c := range map[string]struct {
			probe    sh.Script
			onlyText bool
			holds    bool
		}{
			"the same":                {show, true, true},
			"it exits":                {show + "; exit 0", true, true},
			"it has a trap":           {"trap : 0; " + show, true, true},
			"it replaces the shell":   {"exec env " + show, true, true},
			"it fails":                {show + "; exit 10", true, false},
			"it fails with a trap":    {"trap : 0; " + show + "; exit 1", true, false},
			"a last newline more":     {show + "; echo", true, false},
			"the last newline less":   {`printf "it's *"`, true, false},
			"a trap, and another end": {"trap : 0; " + show + "; printf ' 0'", true, false},
			"a NUL from another task": {show + `; printf '\0'`, false, false},
		} {
			probe(t, s, c.probe)
			link := wire.Link{Of: printing{onlyText: c.onlyText}, Guard: wire.Guard(seen), Seen: seen, Script: "echo ran", Always: true}
			if got := chain(t, s, []wire.Link{link}, 1); strings.HasPrefix(got, "apply 0 ran") != c.holds {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}
