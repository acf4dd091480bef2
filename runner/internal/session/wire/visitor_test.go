package wire_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestVisitorIsTheLastShellOfAnotherRun(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		expect := func(when string, o wire.Options, want wire.Visitor) *wire.Session {
			t.Helper()
			o.State, o.Look, o.LockWait = dir, true, time.Minute
			s := open(t, o)
			err := take(s)
			if err != nil || s.Visitor() != want {
				t.Fatalf("%s: got %+v, want %+v: %v", when, s.Visitor(), want, err)
			}
			return s
		}
		shellOf := func(run string, s *wire.Session) string { return fmt.Sprint(run, " ", s.Process()) }

		expect("without a lock file", wire.Options{Run: "reader"}, wire.Visitor{})
		first := expect("at the first lock", wire.Options{Owner: "ann", Run: "first run", Scope: "x"}, wire.Visitor{})
		expect("beside the own run", wire.Options{Run: "first run"}, wire.Visitor{})
		expect("while it is held", wire.Options{Run: "reader"}, wire.Visitor{Shell: shellOf("first run", first), Active: true})

		second := expect("in a shared lock", wire.Options{Owner: "bob", Run: "second run", Scope: "y"}, wire.Visitor{Shell: shellOf("first run", first)})
		last := shellOf("second run", second)
		first.Finish(time.Minute)
		second.Yield()
		expect("while it is yielded", wire.Options{Run: "reader"}, wire.Visitor{Shell: last, Active: true})

		second.Finish(time.Minute)
		expect("after the runs", wire.Options{Run: "reader"}, wire.Visitor{Shell: last})
		expect("at the next lock", wire.Options{Owner: "eve", Run: "third run"}, wire.Visitor{Shell: last})
	})
}
