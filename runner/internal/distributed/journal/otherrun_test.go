package journal_test

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// reading gets the output of a script on a host, without its lock.
type reading func(*recipes.Play, inventory.Host, sh.Script) (output string, known bool)

func asFact(p *recipes.Play, host inventory.Host, script sh.Script) (string, bool) {
	return p.Fact(host, "members", script)
}

func asResult(p *recipes.Play, host inventory.Host, script sh.Script) (string, bool) {
	var read recipes.Step
	p.Stage("read", []inventory.Host{host}, role(func(h *recipes.Host) {
		read = h.Task(command.Read{Name: "members", Script: script})
	})).SetReadOnly(true)
	result, known := p.Result(read)
	return result.Stdout, known
}

// asDelegatedResult has b2 ask the host.
func asDelegatedResult(p *recipes.Play, host inventory.Host, script sh.Script) (string, bool) {
	var read recipes.Step
	p.Stage("read", p.Inventory.Hosts()[3:], role(func(h *recipes.Host) {
		read = h.Task(command.Read{Name: "members", Script: script}).On(host)
	})).SetReadOnly(true)
	result, known := p.Result(read)
	return result.Stdout, known
}

// addingBob reads the members of b1, calls meanwhile once, and adds bob to them.
func (l *lab) addingBob(read reading, meanwhile func()) setup {
	l.write("root", "b1", "members")
	meanwhile = sync.OnceFunc(meanwhile)
	return stages(func(p *recipes.Play) {
		members, known := read(p, l.hosts[1], sh.Cmd("cat", l.path("b1", "members")))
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

func TestAWorkerRefusesAValueThatAnotherRunHasChanged(t *testing.T) {
	t.Parallel()
	t.Run("fact", func(t *testing.T) { testOldValueIsRefused(t, asFact) })
	t.Run("result", func(t *testing.T) { testOldValueIsRefused(t, asResult) })
	t.Run("delegated", func(t *testing.T) { testOldValueIsRefused(t, asDelegatedResult) })
}

// The worker of b1 may die at any page, and its successor then has the value from the journal.
func testOldValueIsRefused(t *testing.T, read reading) {
	for last := -1; last < 12; last++ {
		l := newLab(t)
		s := l.addingBob(read, func() { l.run(t.Context(), l.addingAlice("true")) })
		e := l.engine(s)
		var died atomic.Bool
		e.Dies = func(queue string, page int) bool { return queue == "b" && page == last && !died.Swap(true) }
		got := l.run(e.Client(t.Context()), s)
		members := strings.Join(l.words("b1", "members"), "")
		refused := got.Status != 0 && got.mentions("another run may have worked on the host") && members == "root+alice"
		readAgain := died.Load() && got.Status == 0 && members == "root+alice+bob"
		if !refused && !readAgain {
			t.Errorf("page %d: got %+v, with %v", last, got, l.files())
		}
	}
}

// The run's own change of a value that it has read is no reason to refuse.
func TestATakeoverKeepsAResultThatNoOtherRunHasChanged(t *testing.T) {
	t.Parallel()
	for last := range 12 {
		l := newLab(t)
		s := l.addingBob(asResult, func() {})
		e := l.engine(s)
		var died atomic.Bool
		e.Dies = func(queue string, page int) bool { return queue == "b" && page == last && !died.Swap(true) }
		got := l.run(e.Client(t.Context()), s)
		if got.Status != 0 || strings.Join(l.words("b1", "members"), "") != "root+bob" {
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
	s := l.addingBob(asFact, func() {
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
