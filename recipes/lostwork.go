package recipes

import (
	"fmt"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
)

// A run takes its steps from the play before it starts. So a function of [Host.After] can only add work to its own
// host, and one that makes a [Deferred] task can add none. Anything else would be lost, and fails the function instead.

// lostWork has what was added to a play after its build. A program may do that before a run, so it only
// counts while such a function is being called.
type lostWork struct {
	mu    sync.Mutex
	count int
	last  error
}

func (l *lostWork) add(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.count++
	l.last = err
}

func (l *lostWork) state() (count int, last error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.count, l.last
}

// callDuringRun returns the error of a function, or else one for the work that was lost during the call.
func (p *Play) callDuringRun(function func() error) error {
	if p == nil {
		return function()
	}
	before, _ := p.lost.state()
	err := function()
	after, lost := p.lost.state()
	if err == nil && after > before {
		return lost
	}
	return err
}

// isClosed reports whether a run would not see more work of the host.
func (h *Host) isClosed() bool {
	return !h.building && !h.expanding && h.play != nil && program.Built(h.play.Context())
}

// noteLost takes a task, a handler or an option for a host that is closed.
func (h *Host) noteLost(what string) {
	h.play.lost.add(fmt.Errorf("%s: %s comes too late for %s; during a run, only a function of After can add work, "+
		"and only to the host that it is given; for another host, use Step.On or Play.Result", program.UserSite().Short(), what, h.Name))
}

// followsResult implements [stepid.Step.FollowsResult] for the work that the host is getting.
func (h *Host) followsResult() bool {
	return !h.building && !h.expanding && h.play != nil && h.play.gaveResult
}

// noteLostStage takes a stage for a play that is built.
func (p *Play) noteLostStage(name string) {
	p.lost.add(fmt.Errorf("%s: stage %s comes too late, since the run has started; add it in Build, after Play.Result", program.UserSite().Short(), name))
}
