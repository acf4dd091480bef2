package journal_test

import (
	"strings"
	"sync"
	"sync/atomic"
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

// The worker of b1 may die at any page, and its successor then has the fact from the journal.
func TestAWorkerRefusesAFactThatAnotherRunHasChanged(t *testing.T) {
	t.Parallel()
	for last := -1; last < 6; last++ {
		l := newLab(t)
		s := l.addingBob(func() { l.run(t.Context(), l.addingAlice("true")) })
		e := l.engine(s)
		var died atomic.Bool
		e.Dies = func(queue string, page int) bool { return queue == "b" && page == last && !died.Swap(true) }
		got := l.run(e.Client(t.Context()), s)
		members := strings.Join(l.words("b1", "members"), "")
		refused := got.Status != 0 && got.mentions("another run has worked on the host") && members == "root+alice"
		readAgain := died.Load() && got.Status == 0 && members == "root+alice+bob"
		if !refused && !readAgain {
			t.Errorf("page %d: got %+v, with %v", last, got, l.files())
		}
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
