package journal_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// addingBob reads the members of b1 without its lock, calls meanwhile once, and adds bob to them.
func (l *lab) addingBob(meanwhile func()) setup {
	l.write("root", "b1", "members")
	meanwhile = sync.OnceFunc(meanwhile)
	return stages(func(p *recipes.Play) {
		members, known := p.Fact(l.hosts[1], "members", sh.Cmd("cat", l.path("b1", "members")))
		if known {
			meanwhile()
			p.Stage("add", l.hosts[:2], role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "members"), members + "+bob"}) }))
		}
	})
}

// addingAlice is another run on b1, which runs a script after its change.
func (l *lab) addingAlice(then sh.Script) setup {
	return stages(func(p *recipes.Play) {
		p.Stage("add", l.hosts[1:2], role(func(h *recipes.Host) {
			h.Do(word{l.path("b1", "members"), "root+alice"}, command.Run{Name: "then", Script: then})
		}))
	})
}

func TestAWorkerRefusesAFactThatAnotherRunHasChanged(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := l.addingBob(func() { l.run(t.Context(), l.addingAlice("true")) })
	got := l.run(l.engine(s).Client(t.Context()), s)
	if got.Status == 0 || !got.mentions("another run has worked on the host") || !slices.Equal(l.words("b1", "members"), []string{"root+alice"}) {
		t.Errorf("got %+v, with %v", got, l.files())
	}
}

func TestWorkersStopIfAFactHasChangedWhileTheyWaited(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	hold := "touch " + sh.Word(l.path("started")) + "; until [ -e " + sh.Word(l.path("go")) + " ]; do sleep 0.01; done"
	var other sync.WaitGroup
	defer other.Wait()
	s := l.addingBob(func() {
		other.Go(func() { l.run(t.Context(), l.addingAlice(hold)) })
		l.await("started")
	})
	s.options.LockWait = 10 * time.Minute
	_, err := l.client(s, "", report.Func(func(e report.Event) {
		if strings.HasPrefix(e.Line, "held by ") {
			l.write("", "go")
		}
	})).Apply(l.engine(s).Client(t.Context()), s.recipe)
	if err == nil || !strings.Contains(err.Error(), "cannot replace its stages") || l.exists("a1", "members") {
		t.Errorf("got %v, with %v", err, l.files())
	}
}
