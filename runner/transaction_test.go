package runner_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// opening opens a transaction, whose rollback names the hosts that answer.
type opening struct{ cell }

func (opening) Interrupted() string { return "interrupted" }

func (opening) Rollback(run func(sh.Script) []program.Answer) (outcome string) {
	for _, a := range run("printf undone") {
		outcome += a.Host + " " + a.Printed + ";"
	}
	return outcome
}

type committing struct{ cell }

func (committing) Commits() {}

// shellKiller ends the host's shell at its first probe after the transaction has opened.
type shellKiller struct{ cell }

func (k shellKiller) Probe() sh.Script {
	return "if [ -e " + sh.Word(k.Needs) + " ] && mkdir " + sh.Word(k.Path+".killed") + " 2>/dev/null; then kill -s KILL $$; fi\n" + k.cell.Probe()
}

func TestTransactionDoesNotGoOnInANewShell(t *testing.T) {
	t.Parallel()
	for _, opens := range []bool{true, false} {
		l := newLab(t, "a")
		first := cell{Path: l.path("a", "open"), Want: "1"}
		open := l.stage("open", func(h *recipes.Host) {
			if opens {
				h.Do(opening{first})
			} else {
				h.Do(first)
			}
		})
		work := l.stage("work", func(h *recipes.Host) {
			h.Do(shellKiller{cell{Path: l.path("a", "work"), Want: "1", Needs: first.Path}})
		})
		work.MaxFail = recipes.Hosts(0)
		rec, _, err := l.run(false, open, work)
		if (err != nil) != opens || slices.Contains(rec.warnings(), "a undone;") != opens {
			t.Errorf("got %v and the warnings %q, want a failure and a rollback: %t", err, rec.warnings(), opens)
		}
	}
}

func TestTransactionRollsBackOnAllHostsUntilItsCommit(t *testing.T) {
	t.Parallel()
	for failing, want := range map[string][]string{"before": nil, "within": {"a undone;b undone;"}, "after": nil, "": nil} {
		l := newLab(t, "a", "b")
		work := func(name string) *recipes.Stage {
			s := ailing(l, name, map[string]string{failing: "b"}[name])
			s.MaxFail = recipes.Hosts(0)
			return s
		}
		open := l.stage("open", func(h *recipes.Host) { h.Do(opening{cell{Path: l.path(h.Name, "open"), Want: "1"}}) })
		commit := l.stage("commit", func(h *recipes.Host) { h.Do(committing{cell{Path: l.path(h.Name, "commit"), Want: "1"}}) })
		rec, _, err := l.run(false, work("before"), open, work("within"), commit, work("after"))
		if got := rec.warnings(); !slices.Equal(got, want) || (err == nil) != (failing == "") {
			t.Errorf("with a failure %q: got the warnings %q and %v, want %q", failing, got, err, want)
		}
	}
}
