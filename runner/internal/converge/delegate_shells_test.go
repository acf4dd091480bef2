package converge

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// idleSession is a shell that has nothing to do but to respond, or not.
type idleSession struct {
	Session
	err    error
	closed bool
}

func (s *idleSession) Connect(context.Context, int) error { return s.err }
func (s *idleSession) Status() session.Status             { return session.Status{Open: !s.closed, Trips: 1} }
func (s *idleSession) Close()                             { s.closed = true }
func (*idleSession) Recover()                             {}

func (*idleSession) Do(context.Context, session.Batch, func(session.Result)) error { return nil }

// delegatedSteps arrive at a delegate together, and each takes the same time.
type delegatedSteps struct {
	files     []string // that each one writes; "" for a command
	each      time.Duration
	exclusive bool  // they are not known to tolerate each other
	silent    bool  // the first shell never responds
	refusal   error // of extra shells
}

// serve returns when each step has got a shell, and how many extra shells were opened.
func (c delegatedSteps) serve(t *testing.T) (starts []time.Duration, opened int) {
	f := NewFleet(Config{Open: func(inventory.Host) Session { return &idleSession{} }})
	delegate := f.Host(inventory.Host{Name: "lb"})
	l := &delegate.delegations.shells
	var extra []*idleSession
	shareLogin := func(p *shellPool) { // which needs a real session
		l.mu.Lock()
		defer l.mu.Unlock()
		p.progress = time.Now()
		p.newShell = func() *Host {
			extra = append(extra, &idleSession{err: c.refusal})
			return newExtraShell(f, delegate.inventory, extra[len(extra)-1])
		}
		l.changed.Broadcast()
	}
	began := time.Now()
	starts = make([]time.Duration, len(c.files))
	var running sync.WaitGroup
	for i, file := range c.files {
		entry := &queueEntry{delegate: delegate, step: &program.Step{On: &delegate.inventory}, overlaps: !c.exclusive}
		for _, r := range effect.Path.Of(file) {
			entry.claims = append(entry.claims, effect.Claim{Resource: r})
		}
		l.join(entry, false)
		running.Go(func() {
			defer l.leave(entry)
			l.take(t.Context(), entry)
			starts[i] = time.Since(began)
			if entry.takesLock() && !c.silent {
				shareLogin(entry.pool)
			}
			time.Sleep(c.each)
		})
	}
	running.Wait()
	l.close()
	if slices.ContainsFunc(extra, func(s *idleSession) bool { return !s.closed }) || l.trips() != len(extra) {
		t.Error("an extra shell is still open, or its round trip is not counted")
	}
	return starts, len(extra)
}

func TestDelegatedStepsGetExtraShellsOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	commands := []string{"", "", ""}
	for rule, c := range map[string]struct {
		delegatedSteps
		starts string
		opened int
	}{
		"quick commands take turns":         {delegatedSteps{files: commands, each: 30 * time.Millisecond}, "[0s 30ms 60ms]", 0},
		"slow ones run together":            {delegatedSteps{files: commands, each: time.Second}, "[0s 40ms 40ms]", 2},
		"edits of one file never do":        {delegatedSteps{files: []string{"/a", "/a", "/b"}, each: time.Second}, "[0s 1s 40ms]", 1},
		"an idle shell is used again":       {delegatedSteps{files: []string{"/a", "/b", "/a", "/b"}, each: time.Second}, "[0s 40ms 1s 1.04s]", 1},
		"other tasks run one at a time":     {delegatedSteps{files: commands, each: time.Second, exclusive: true}, "[0s 1s 2s]", 0},
		"a silent host gets no more logins": {delegatedSteps{files: commands, each: time.Second, silent: true}, "[0s 1s 2s]", 0},
		"nor does one that has refused one": {delegatedSteps{files: commands[:2], each: time.Second, refusal: io.EOF}, "[0s 1s]", 1},
	} {
		t.Run(rule, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				starts, opened := c.serve(t)
				if fmt.Sprint(starts) != c.starts || opened != c.opened {
					t.Errorf("got %v with %d extra shells, want %s with %d", starts, opened, c.starts, c.opened)
				}
			})
		})
	}
}
