package journal_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// await returns once a file exists.
func (l *lab) await(names ...string) {
	for !l.exists(names...) && l.t.Context().Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
}

func (l *lab) exists(names ...string) bool {
	_, err := os.Stat(l.path(names...))
	return err == nil
}

// held returns a run that configures all hosts, and then has a command on b1 create the file
// "started" and wait for the file "go".
func (l *lab) held() setup {
	return stages(func(p *recipes.Play) {
		p.Stage("s", l.hosts, role(func(h *recipes.Host) {
			l.configure(h, nil)
			if h.Name == "b1" {
				h.Do(command.Run{Name: "hold", Script: sh.Lines(
					"echo hold >>"+sh.Word(l.path("b1", "log")), "echo >"+sh.Word(l.path("started")),
					"until [ -e "+sh.Word(l.path("go"))+" ]; do echo waiting; sleep 0.05; done", "echo >"+sh.Word(l.path("finished")),
				)})
			}
		}))
	})
}

func TestALostCommandIsReportedAndNotRepeated(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := l.held()
	e := l.engine(s)
	var died atomic.Bool
	e.Dies = func(queue string, _ int) bool { return queue == "b" && l.exists("started") && !died.Swap(true) }
	got := l.run(e.Client(t.Context()), s)
	if !got.mentions("command hold failed the worker was lost, so it is not known whether the script has run") || got.Status != 2 || got.Lost != 1 {
		t.Errorf("got %+v", got)
	}
	if log := l.words("b1", "log"); len(log) != 1 {
		t.Errorf("the command has run %d times", len(log))
	}
	for _, host := range []string{"a1", "a2", "b2"} {
		if !l.exists(host, "restarted") {
			t.Errorf("the handler of %s has not run", host)
		}
	}
	if l.files()["/state/b1/owed/to-restart"] != "pending" {
		t.Errorf("the handler of b1 is not pending: %v", l.files())
	}
}

func TestCancelStopsTheScripts(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := l.held()
	e := l.engine(s)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { l.await("started"); cancel() }()
	got := l.run(e.Client(ctx), s)
	if !slices.Contains(got.Errors, "context canceled") || got.Counts["b1"].Failed != 1 || !got.mentions("command hold failed interrupted") {
		t.Errorf("got %+v", got)
	}
	l.write("", "go")
	if again := l.run(t.Context(), stages(func(p *recipes.Play) { // it would not get the lock from a script that runs
		p.Stage("s", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil) }))
	})); again.Status != 0 || l.exists("finished") || !l.exists("b1", "restarted") {
		t.Errorf("the next run: %+v, with %v", again, l.files())
	}
}

func TestADetachedRunKeepsItsLocksAndCanBeAttached(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := l.held()
	e := l.engine(s)
	attached := &durable.Client{}
	ctx, detach := context.WithCancelCause(t.Context())
	go func() { l.await("started"); detach(durable.ErrDetached) }()
	_, err := l.client(s, "", nil).Apply(durable.WithClient(ctx, &durable.Client{Start: func(_ context.Context, req durable.Request) (durable.Run, error) {
		run := e.Start(req)
		attached.Attached, attached.Request = run.Reader(), req
		return run.Reader(), nil
	}}), s.recipe)
	if !errors.Is(err, durable.ErrDetached) {
		t.Fatalf("got %v", err)
	}

	rival := stages(func(p *recipes.Play) {
		p.Stage("rival", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "rival"), "yes"}) }))
	})
	got := l.run(l.engine(rival).Client(t.Context()), rival)
	if !got.mentions("another run holds the lock") || got.Status != 2 || strings.Contains(fmt.Sprint(l.files()), "rival") {
		t.Errorf("a second run: %+v, with %v", got, l.files())
	}

	l.write("", "go")
	got = l.run(durable.WithClient(t.Context(), attached), setup{})
	if got.Status != 0 || got.Counts["b1"].Changed != 3 || len(got.Events["b1"]) != 3 {
		t.Errorf("attached: %+v", got)
	}
}

func TestRefusalOfAnotherOrderSaysToSortTheKeys(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	inOrder := func(names ...string) setup {
		return stages(func(p *recipes.Play) {
			p.Stage("s", l.hosts[:1], role(func(h *recipes.Host) { l.create(h, names...) }))
		})
	}
	workers := l.engine(inOrder("two", "one"))
	_, err := l.client(setup{}, "", nil).Apply(workers.Client(t.Context()), inOrder("one", "two").recipe)
	if hint := runner.Hint(err); !strings.Contains(hint, "sort the keys of a map") {
		t.Errorf("the hint for %v is %q", err, hint)
	}
}

func TestAWorkerRefusesAnotherPlay(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	want := func(text string) setup {
		return stages(func(p *recipes.Play) {
			p.Stage("s", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "conf"), text}) }))
		})
	}
	for name, b := range map[string]func(context.Context) error{
		"the worker of queue b refuses the run, because it builds a different play; nothing was changed": func(ctx context.Context) error {
			_, err := l.client(setup{}, "b", nil).Apply(ctx, want("old").recipe)
			return err
		},
		"the worker of queue b: no such inventory": func(context.Context) error { return errors.New("no such inventory\n") },
	} {
		e := l.engine(want("new"))
		a := e.Work
		e.Work = func(ctx context.Context, queue string) error {
			if queue == "b" {
				return b(ctx)
			}
			return a(ctx, queue)
		}
		if got := l.run(e.Client(t.Context()), want("new")); !slices.Equal(got.Errors, []string{name}) || got.Status != 1 || len(l.files()) > 0 {
			t.Errorf("got %+v, with %v", got, l.files())
		}
	}
}

func TestASuccessorWithAnotherPlayDoesNotDenyChanges(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	want := func(text string) setup {
		return stages(func(p *recipes.Play) {
			p.Stage("s", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "conf"), text}) }))
		})
	}
	var died atomic.Bool
	e := l.engine(want("new"))
	first := e.Work
	e.Dies = func(queue string, _ int) bool {
		_, err := os.Stat(l.path("b1", "conf"))
		return queue == "b" && err == nil && !died.Swap(true)
	}
	e.Work = func(ctx context.Context, queue string) error {
		if queue != "b" || !died.Load() {
			return first(ctx, queue)
		}
		_, err := l.client(setup{}, "b", nil).Apply(ctx, want("old").recipe)
		return err
	}
	if got := l.run(e.Client(t.Context()), want("new")); !got.mentions("the run cannot be resumed") || !got.mentions(durable.ErrIncomplete.Error()) || got.mentions("nothing was changed") {
		t.Errorf("got %+v", got)
	}
}

func TestDelegationToAnotherQueueIsRefusedBeforeTheRun(t *testing.T) {
	l := newLab(t)
	got := l.run(durable.WithClient(t.Context(), &durable.Client{}), stages(func(p *recipes.Play) { // which cannot start a run
		p.Stage("s", l.hosts[:1], role(func(h *recipes.Host) { h.Task(word{l.path("b1", "conf"), "new"}).On(l.hosts[1]) }))
	}))
	if !got.mentions("it is delegated from task queue a to b1, which is in queue b") || got.Status != 1 {
		t.Errorf("got %+v", got)
	}
}

func TestTheClientAsksForConsent(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := stages(func(p *recipes.Play) {
		p.Stage("s", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "data"), "gone"}) })).Confirm = "removes the data"
	})
	e := l.engine(s)
	for _, answer := range []error{errors.New("no"), nil} {
		var asked []string
		s.options.Confirm = func(_ context.Context, losses []string) error { asked = losses; return answer }
		got := l.run(e.Client(t.Context()), s)
		if done := len(l.files()) == len(l.hosts); done != (answer == nil) || done != (got.Status == 0) || !slices.Equal(asked, []string{"removes the data"}) {
			t.Errorf("asked %q, answered %v: %+v, with %v", asked, answer, got, l.files())
		}
	}
}

func TestWorkersRefuseALossThatTheCheckHasMissed(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	script := t.TempDir() + "/make"
	err := os.WriteFile(script, []byte(`touch "`+l.path("$1", "data")+`"`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	s := stages(func(p *recipes.Play) {
		p.Stage("make", l.hosts, role(func(h *recipes.Host) {
			h.Do(command.Run{Name: "make", Script: sh.Cmd("sh", script, h.Name)})
		}))
		p.Stage("wipe", l.hosts, role(func(h *recipes.Host) { h.Do(file.Absent{Path: l.path(h.Name, "data")}) })).Confirm = "removes the data"
	})
	e := l.engine(s)
	asked := false
	s.options.Confirm = func(context.Context, []string) error { asked = true; return nil }
	got := l.run(e.Client(t.Context()), s)
	if asked || got.Status == 0 || len(l.files()) != len(l.hosts) {
		t.Errorf("asked: %t; %+v, with %v", asked, got, l.files())
	}
}

func TestAHostThatWasLostWithItsWorkerIsNotReplaced(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := stages(func(p *recipes.Play) {
		p.StageOnce("init", l.hosts, role(func(h *recipes.Host) {
			h.Do(command.Run{Name: "init", Script: "echo init >>" + sh.Word(l.path(h.Name, "log"))})
		}))
	})
	e := l.engine(s)
	e.Dies = func(queue string, _ int) bool {
		if queue != "a" || l.down != "" || !l.exists("a1", "log") {
			return false
		}
		l.down = "a1"
		return true
	}
	work := e.Work
	b := l.client(s, "b", nil)
	e.Work = func(ctx context.Context, queue string) (err error) {
		if queue == "a" {
			return work(ctx, queue)
		}
		_, err = b.Apply(ctx, s.recipe)
		return err
	}
	l.run(e.Client(t.Context()), s)
	if got := l.files(); len(got) != 1 || got["/a1/log"] != "init" {
		t.Errorf("got %v", got)
	}
}

func TestASecretOfOneWorkerIsMaskedByAll(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.write("correct-horse", "a1", "token")
	s := stages(func(p *recipes.Play) {
		var read recipes.Step
		p.Stage("read", l.hosts[:1], role(func(h *recipes.Host) {
			read = h.Task(command.Read{Name: "token", Script: "cat " + sh.Word(l.path("a1", "token"))})
			h.After(read, func(h *recipes.Host, r recipes.Result) error { h.Conceal(sh.NewSecret(r.Stdout)); return nil })
		}))
		if r, known := p.Result(read); known {
			p.Stage("use", l.hosts[1:2], role(func(h *recipes.Host) {
				h.Do(command.Run{Name: "leak", Script: "echo " + sh.Word(r.Stdout) + " >&2; exit 1"})
			}))
		}
	})
	if got := l.run(l.engine(s).Client(t.Context()), s); got.mentions("correct-horse") || !got.mentions("status 1: "+sh.Masked) {
		t.Errorf("got %+v", got)
	}
}
