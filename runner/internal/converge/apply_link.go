package converge

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// link turns the leading plans into a chain. It ends after a reboot, after a change that leaves a handler for a later
// place, and before anything that may turn out differently once the earlier links are applied: a task that cannot be
// planned even from the output that it expects, a change that is refused, or a second write to a file. It also ends
// before an upload, which may take long.
//
// The host cannot run Plan, so it would go on after a change that has had the wrong effect. Where that matters
// (see [plan.needsOrder]), such a change is the last one of its chain. The edits of a flow are an exception: they
// tell the host which status to verify.
func link(ctx context.Context, h *Host, plans []plan) (links []session.Link, err error) {
	b := chainBuilder{size: len(plans)}
	for i := range plans {
		p := &plans[i]
		seen, ok := b.replan(p)
		if !ok || i > 0 && (!b.mayFollow(p) || p.mayBeStaleAfter(plans[:i])) {
			break
		}
		l := b.newLink(p, seen, i)
		err = p.approve(i == 0)
		if err == nil {
			err = h.session.Prepare(ctx, &l, p.item.progress)
		}
		if err != nil && i == 0 {
			return nil, linkError(ctx, *p, err)
		} else if err != nil { // it comes up again once the task is first
			break
		}
		links = append(links, l)
		b.add(p, &l)
		if p.change.Reboots > 0 || p.leavesHandlerForLater() {
			break
		}
	}
	return links, nil
}

// chainBuilder tracks what the links so far mean for the next one.
type chainBuilder struct {
	size       int             // how many plans there are to link
	markers    markerForecast  // the handlers that the links notify or run
	unverified *plan           // the last change that only hrun can verify; may be nil
	written    map[string]bool // the files that the links write
	hasCommand bool            // a link runs a command, which may take long
}

// replan updates a plan to the state that the earlier links will leave. It returns what the task's
// probe will print then, and false if the task cannot be planned from that.
func (b *chainBuilder) replan(p *plan) (seen string, ok bool) {
	it := p.item
	if p.skipped && it.due(&b.markers) {
		*p = it.planTask()
	}
	if it.waitsForCause() && b.markers.pending[it.marker().Name] {
		it.precedesCause = new(false)
		*p = it.planTask()
	}
	seen = b.markers.output(it)
	if p.hasExpected() {
		seen = p.change.Expected
	} else if p.err != nil {
		return "", false
	}
	if seen != it.seen.Stdout {
		*p = it.planFrom(seen).withoutSecondRun()
	}
	return seen, p.err == nil
}

// mayFollow reports whether a plan may come after the links so far.
func (b *chainBuilder) mayFollow(p *plan) bool {
	if p.change.Upload() != nil || p.inDoubt() {
		return false
	}
	if b.unverified != nil && !p.change.Empty() && (p.needsOrder() || b.unverified.needsOrder()) {
		return false
	}
	w := p.change.Write
	return w == nil || !b.written[w.Path]
}

// newLink returns the link for the plan at an index, whose guard expects the output seen.
func (b *chainBuilder) newLink(p *plan, seen string, index int) session.Link {
	it := p.item
	l := session.Link{
		ID: it.id, Seen: seen, Change: p.changeToSend(), User: it.step.User, Login: it.step.Login,
		Speculative: it.speculative, FollowUp: it.host.handlers.removalAfter(*p),
	}
	if it.early && b.hasCommand {
		l.Absence = it.absenceOfSources()
	}
	l.Early = it.early && (b.hasCommand || p.runsCommand())
	if index+1 < b.size {
		l.Reply = it.reply
	}
	if b.size > 1 || it.fromOutdated {
		l.Edit = it.edit
	}
	switch {
	case !p.mayCount():
	case p.change.Empty():
		l.Notify = it.notify
	default:
		l.Notify = it.markersToWrite()
	}
	if p.change.Write != nil && mayJoinSeries(it, l.Edit) {
		l.Writer = it.writer()
	}
	if b.size == 1 && p.runsAsJob() {
		l.JobLimit = it.timeout()
	}
	reportRestored(*p, &l)
	return l
}

// add accounts for a plan that has become a link.
func (b *chainBuilder) add(p *plan, l *session.Link) {
	b.hasCommand = b.hasCommand || p.runsCommand()
	if w := p.change.Write; w != nil {
		set(&b.written, w.Path, true)
	}
	if p.change.Empty() {
		return
	}
	if p.counts() {
		b.markers.add(p.item)
	}
	hostVerifies := p.change.Always || l.Edit != nil && l.Edit.Status != ""
	if !hostVerifies {
		b.unverified = p
	}
}

// leavesHandlerForLater reports whether the next places of a handler may have to wait once the change has a result.
func (p plan) leavesHandlerForLater() bool {
	it := p.item
	return p.changes() && (it.workAhead != noWork || slices.ContainsFunc(it.notify, it.leavesToUpdate))
}

// runsAsJob reports whether the change goes on if the connection is lost. One that needs the control node
// cannot, and a reboot or a wait deals with that loss itself.
func (p plan) runsAsJob() bool {
	s := p.item.step
	needsControlNode := s.Probing.Paired || p.change.Upload() != nil
	return s.Ordering().Job && !needsControlNode && p.change.Reboots == 0 && !p.change.Waits
}

// runsCommand reports whether the plan has a change that is more than an edit of one path.
func (p plan) runsCommand() bool {
	return !p.change.Empty() && (p.item.edit == nil || p.item.edit.Wide)
}

// mayJoinSeries reports whether a link's file may be written together with those of its neighbors.
// Edit is that of the link, and may be nil.
func mayJoinSeries(it *item, edit *program.Edit) bool {
	if edit == nil {
		return !it.early && !it.fromOutdated
	}
	return edit.Status != "" && !edit.Wide
}

// needsOrder reports whether the change must neither follow nor precede one that has failed: it
// cannot be undone or repeated, or the recipe reacts to failures here.
func (p plan) needsOrder() bool {
	it := p.item
	return p.change.Always || it.contained() || it.when != nil
}

// linkError returns the error for a plan that was refused, or whose upload failed.
func linkError(ctx context.Context, p plan, err error) error {
	if fault.Is[*fault.RefusedError](err) {
		return p.fail(err)
	}
	if _, lost := p.item.host.run(ctx); lost != nil { // the connection failed, not the task
		return lost
	}
	return &failedTry{plan: p, err: err}
}
