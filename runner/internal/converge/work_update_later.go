package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/runner/report"
)

// Several stages may have the same rolling update, which has only one marker. If a later one has left a host drained
// and broken, the first would put it back into service, and fail at its gate before the correction.
//
// Invariant: a stage leaves such a host to the later one if it has no work for any host, and the host has none
// in between.

// belongsToLaterStage reports whether the stage that has begun the part's update comes later, and has work for the host.
func (p *Part) belongsToLaterStage() bool {
	if len(p.marker) == 0 || p.steps.Caller.InHrun() {
		return false
	}
	h, name := p.Host, p.marker[0].marker().Name
	origin := h.handlers.found[name].Origin
	hasWork := false
	for _, later := range h.parts[slices.Index(h.parts, p)+1:] {
		isOrigin := later.Stage != p.Stage && h.handlers.hide(later.Stage) == origin.Stage
		switch work := descendants(later.work); {
		case later.withdrawn:
		case isOrigin:
			hasWork = hasWork || slices.ContainsFunc(work, func(it *item) bool { return !it.isIdle() || it.leftBehind() != nil })
			if len(later.marker) > 0 && later.marker[0].handles(name) {
				return hasWork
			}
		case slices.ContainsFunc(work, func(it *item) bool { return !it.isIdle() }):
			return false
		}
	}
	return false
}

// Postpone leaves the host as it is, for an update with OfLaterStage.
func (u *Update) Postpone(ctx context.Context) {
	due := u.confirm(ctx) // another worker may have ranked it
	switch {
	case due && u.OfLaterStage:
		u.reportInSync()
		reportAll(u.part.marker, report.Skipped, nil)
	case due:
		u.Apply(ctx)
	}
}

// waitingHandlers returns those of a resumed update that stay pending for a later place.
func (u *Update) waitingHandlers() []*item {
	return slices.DeleteFunc(descendants(u.part.work), func(it *item) bool { return !u.Resumed || it.reported || !it.waitsForCause() })
}

// takeWaitingHandlers makes them run here, since the host is about to go back into service and may be down without them.
// It marks all work, since the markers may not be known yet after a takeover.
func (u *Update) takeWaitingHandlers() {
	for _, it := range descendants(u.part.work) {
		it.precedesUndrain = u.Resumed
	}
}

// refuseEarlyUndrain fails a host whose handler still waits for a script of a later stage, since it may be down.
func (u *Update) refuseEarlyUndrain(ctx context.Context) {
	for _, it := range descendants(u.part.work) {
		if len(u.part.after) > 0 && it.precedesUndrain && it.waitsForCause() && it.pendingWorkAhead() == pendingScript {
			first := u.part.after[0]
			u.host.attempt(ctx, first, func() error {
				return first.fail(fmt.Errorf("the host stays drained, since %s waits for a pending handler of a later stage; apply that stage alone first", it.step.Title))
			})
		}
	}
}

// reportWaitingHandlers is for a check, which does not know whether the update will be postponed.
func (u *Update) reportWaitingHandlers() {
	if waiting := u.waitingHandlers(); len(waiting) > 0 {
		reportAll(slices.Concat(u.part.before, waiting), report.Waiting, errIfOthersWork)
	}
}

var errIfOthersWork = errors.New("needed only if this stage has work for another host; otherwise the stage that has begun the update ends it")
