package converge_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/session/lockout"
)

// The hosts of these scenarios keep no record, so each change that needs the undo is refused. Package
// lockout tests armed hosts.
func TestNoChangeIsSentUnlessTheUndoIsArmed(t *testing.T) {
	play(t, []scenario{{
		rule:    "a host that cannot be armed gets none",
		config:  converge.Config{Lockout: lockout.New(lockout.Config{})},
		work:    steps{differs("a", ignored)},
		trips:   "probe a",
		results: "a failed",
		err:     "...refused: ...does not set hrun_record",
	}, {
		rule:   "waiting, housekeeping and guards need no undo",
		config: converge.Config{Lockout: lockout.New(lockout.Config{})},
		work:   steps{differs("a", waits), differs("b", housekeeping), inSync("c")},
		run: func(w *world) {
			w.stage()
			w.expect("armed", w.fleet.Armed(w.host("web1")), false)
		},
		results: "a ok, b ok, c ok",
	}, {
		rule:    "a change may not follow them in their chain",
		config:  converge.Config{Lockout: lockout.New(lockout.Config{})},
		work:    steps{differs("a", waits), differs("b")},
		trips:   "probe a b",
		results: "a failed, b skipped",
		err:     "...refused...",
	}, {
		rule:    "a host that only works for others is not armed",
		config:  converge.Config{Lockout: lockout.New(lockout.Config{})},
		work:    steps{differs("a", onAuxiliary)},
		results: "a changed",
	}})
}

func onAuxiliary(s *program.Step) {
	s.On = &inventory.Host{Name: "local", Connection: inventory.Connection{Scope: "project"}}
}

func TestCheckNamesWhatTheUndoCouldNotReverse(t *testing.T) {
	warn := func(w *world) {
		w.stage()
		w.fleet.WarnOfIrreversible()
	}
	play(t, []scenario{{
		rule:    "hosts with the same changes share a warning",
		check:   true,
		config:  converge.Config{Forks: 1, Lockout: lockout.New(lockout.Config{})},
		hosts:   "web1 web2",
		work:    steps{differs("file", managesFile("/a")), script("a"), script("a"), script("b", harmless), script("c", dryRun), script("d", onAuxiliary)},
		run:     warn,
		results: "web1: file planned, ...",
		warns:   "after a lockout, the automatic undo could not reverse these changes on web1, web2: a (command)",
	}, {
		rule:   "a step that a flow only declares counts, for its delegate",
		check:  true,
		config: converge.Config{Lockout: lockout.New(lockout.Config{})},
		work: steps{flow(func(d program.Driver) error {
			d.DeclareEffects(script("a", delegatedTo("lb")), false)
			d.DeclareEffects(script("b", onAuxiliary), false)
			return nil
		})},
		run:   warn,
		warns: "...reverse these changes on lb: a (command)",
	}, {
		rule:    "a run without that undo has no warning",
		check:   true,
		work:    steps{script("a")},
		run:     warn,
		results: "a planned",
	}})
}
