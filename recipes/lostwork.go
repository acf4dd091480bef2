package recipes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
)

// A run takes its steps from the play before it starts. So a function of [Host.After] can only add work to its own
// host, and one that makes a [Deferred] task can add none. Anything else would be lost, and fails the function instead.

// runningCalls has the calls of such functions that are under way, by their hosts. Work that is added outside
// them is allowed, since a program may extend a play before it runs it.
type runningCalls struct {
	mu     sync.Mutex
	byHost map[*Host]*runningCall
}

type runningCall struct {
	isAfter bool
	lost    error
}

// call returns the error of a function, or else one for the work that was lost during the call.
func (r *runningCalls) call(h *Host, isAfter bool, function func() error) (err error) {
	c := &runningCall{isAfter: isAfter}
	r.mu.Lock()
	if r.byHost == nil {
		r.byHost = map[*Host]*runningCall{}
	}
	r.byHost[h] = c
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.byHost[h] == c {
			delete(r.byHost, h)
		}
		err = cmp.Or(err, c.lost)
	}()
	return function()
}

// fail takes the host that work was meant for, or nil. Deferred tasks are made concurrently, so unless one is that
// host's, any of the calls may be at fault.
func (r *runningCalls) fail(target *Host, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := r.byHost[target]; c != nil {
		c.lost = cmp.Or(c.lost, err)
		return
	}
	for _, c := range r.byHost {
		c.lost = cmp.Or(c.lost, err)
	}
}

// hasAfter reports whether a function of After is among the calls.
func (r *runningCalls) hasAfter() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.byHost {
		if c.isAfter {
			return true
		}
	}
	return false
}

// isClosed reports whether a run would not see more work of the host.
func (h *Host) isClosed() bool {
	return !h.building && !h.expanding && h.play != nil && program.Built(h.play.Context())
}

// noteLost takes work for a host that is closed.
func (h *Host) noteLost(what string) {
	h.play.running.fail(h, fmt.Errorf("%s: %s comes too late for %s; a function of After can only add work to the host that it is given, "+
		"and that of a deferred task must return its task", program.UserSite().Short(), what, h.Name))
}

// noteLostStage takes a stage for a play that is built.
func (p *Play) noteLostStage(name string) {
	p.running.fail(nil, fmt.Errorf("%s: stage %s comes too late, since the run has started; add it in Build, after Play.Result", program.UserSite().Short(), name))
}

// optionsText implements [stepid.Step.Options] for work that has options.
func (w Work) optionsText() string {
	var all []string
	o := w.options
	if o.user != "" {
		all = append(all, "as "+o.user)
	}
	if o.on != nil {
		all = append(all, "on "+o.on.Name)
	}
	for _, cause := range o.causes {
		all = append(all, "if "+cause.title)
	}
	for _, hd := range w.Notify {
		all = append(all, "notify "+hd.Name)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "\n")
}

// followsResult implements [stepid.Step.FollowsResult] for the work that the host is getting.
func (h *Host) followsResult() bool {
	return !h.building && !h.expanding && h.play != nil && h.play.gaveResult
}
