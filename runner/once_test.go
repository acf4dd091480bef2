package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// shared is a stage that is done once, and keeps in a file who did it.
func shared(l *lab) *recipes.Stage {
	l.t.Helper()
	st := l.stage("shared", func(h *recipes.Host) {
		log := l.path(l.host[0].Name, "by")
		h.Do(cell{Path: l.path(h.Name, "shared"), Want: "1", Do: sh.Lines(
			"echo "+sh.Word(h.Name)+" >>"+sh.Word(log),
			"echo 1 >"+sh.Word(l.path(h.Name, "shared")),
		)})
	})
	st.Once = true
	return st
}

// Once means once per run: not once per batch of it or of the stages before,
// and not only if a certain host is among those that the run works on.
func TestOnceIsOncePerRun(t *testing.T) {
	t.Parallel()
	one := recipes.Batches{recipes.Hosts(1)}
	for _, c := range []struct {
		name string
		run  runner.Options
		sick string // fail in a stage before
		want string
	}{
		{name: "nobody fails", want: "a\n"},
		{name: "serial", run: runner.Options{Serial: one}, want: "a\n"},
		{name: "limited", run: runner.Options{Serial: one, Limit: "c,d"}, want: "c\n"},
		{name: "the first have failed", run: runner.Options{MaxFail: recipes.Hosts(2)}, sick: "ab", want: "c\n"},
		{name: "the first is unreachable", run: runner.Options{Dialers: via(holes{"a": true, "b": true})}, want: "c\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLab(t, "a", "b", "c", "d")
			once := shared(l)
			once.Serial = one
			stages := []*recipes.Stage{once}
			if c.sick != "" || c.name == "serial" {
				stages = []*recipes.Stage{ailing(l, "before", c.sick), once}
			}
			sum, err := l.apply(t.Context(), c.run, playOf(stages...))
			if (err != nil) != (c.sick != "" || c.run.Dialers != nil) {
				t.Error(err)
			}
			if got := l.read("a", "by"); got != c.want {
				t.Errorf("done by %q, want %q: %+v", got, c.want, sum.Hosts)
			}
		})
	}
}

// No other host takes over, because the change may be incomplete.
func TestOnceIsNotRepeatedAfterALostConnection(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	st := l.stage("shared", func(h *recipes.Host) {
		h.Do(cell{Path: l.path(h.Name, "shared"), Want: "1", Do: "kill -9 $$"})
	})
	st.Once = true
	if _, sum, err := l.run(false, st); err == nil || sum.Hosts["b"].Failed != 0 || sum.Hosts["b"].Trips != 0 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}
