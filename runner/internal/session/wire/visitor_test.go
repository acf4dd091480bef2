package wire_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestVisitorIsTheLastShellOfAnotherRun(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		expect := func(when string, o wire.Options, want ...wire.Visitor) *wire.Session {
			t.Helper()
			o.State, o.Look, o.LockWait = dir, true, time.Minute
			s := open(t, o)
			err := take(s)
			if got := s.Visitors(); err != nil || !slices.Equal(got, want) {
				t.Fatalf("%s: got %+v, want %+v: %v", when, got, want, err)
			}
			return s
		}

		expect("without a lock file", wire.Options{Run: "reader"})
		first := expect("at the first lock", wire.Options{Owner: "ann", Run: "first run", Scope: "x"})
		shell := fmt.Sprint("first run ", first.Process())
		expect("beside the own run", wire.Options{Run: "first run"})
		expect("in a nested run", wire.Options{Run: "inner", Within: []string{"first run"}})
		expect("in another scope", wire.Options{Run: "reader", Scope: "y"}, wire.Visitor{Shell: shell, Active: true})
		expect("in its scope", wire.Options{Run: "reader", Scope: "x"}, wire.Visitor{Shell: shell, Active: true}, wire.Visitor{Scope: "x", Shell: shell, Active: true})
		expect("while it is held", wire.Options{Run: "reader"}, wire.Visitor{Shell: shell, Active: true})

		first.Yield()
		expect("while it is yielded", wire.Options{Run: "reader"}, wire.Visitor{Shell: shell, Active: true})

		first.Finish(time.Minute)
		expect("after the run", wire.Options{Run: "reader"}, wire.Visitor{Shell: shell})
		expect("at the next lock", wire.Options{Owner: "bob", Run: "second run", Scope: "x"}, wire.Visitor{Shell: shell}, wire.Visitor{Scope: "x", Shell: shell})
	})
}
