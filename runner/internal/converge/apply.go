package converge

import (
	"context"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// apply sends as many of the plans as it can in one chain, and returns how many are
// done. The others have been probed again, and so have the items beyond.
func apply(ctx context.Context, h *Host, plans []plan, beyond []*item) (done int, err error) {
	h.events.Progress(plans[0].item.stage, h.Name, "probing", "")
	defer reportIdle(h, plans)
	links, err := link(ctx, h, plans)
	if err == nil {
		err = recordIntents(ctx, plans, links)
	}
	if err != nil {
		return 0, err
	}
	c := chain{host: h, plans: plans[:len(links)], links: links, position: map[int]int{}}
	var items []*item
	for i, p := range plans {
		items = append(items, p.item)
		c.position[p.item.id] = i
	}
	b := newBatch(append(items, beyond...))
	if items[0].held != nil { // a flow may go on after a failure
		b.Then = b.Probes[len(items):]
		b.Probes = b.Probes[:len(items)]
		c.then = true
	}
	b.Chain = links
	b.Printed = func(id int, line string) { h.items[id].progress(line) }
	b.Applying = func(id int) {
		h.applying.Store(h.items[id])
		h.items[id].progress("")
	}
	h.seen.touch() // now, because the results may never arrive
	if err = h.session.Do(ctx, b, c.handle); err != nil || c.failure != nil {
		c.leaveUnverified()
	}
	if err != nil {
		return 0, c.interrupted(ctx, err)
	}
	if c.failure != nil {
		return 0, c.failure
	}
	c.reportUpTo(c.done)
	c.noteDeclined()
	return c.done, nil
}

// reportIdle reports that the host, and any host that delegated one of the plans to it, has
// stopped working.
func reportIdle(h *Host, plans []plan) {
	h.events.Progress("", h.Name, "", "")
	for _, p := range plans {
		if owner := p.item.owner.Name; owner != h.Name {
			h.events.Progress("", owner, "", "")
		}
	}
}

// link turns the leading plans into a chain. It ends after a reboot, and before
// anything that may turn out differently once the links before it are applied: a task
// that cannot be planned even from the output that it expects, a change that is refused,
// or a second write to a file. It also ends before an upload, which may take long.
//
// The host cannot tell that a change has had the wrong effect, so it would go on after it.
// Where that matters (see [plan.needsOrder]), such a change is the last one of its chain. The edits
// of a flow say how the host can tell.
func link(ctx context.Context, h *Host, plans []plan) (links []session.Link, err error) {
	var handlers markerForecast
	var unverified *plan // the last change that only hrun can verify
	var written map[string]bool
	timed := false // the chain has a command, which may take long
	for i := range plans {
		p := &plans[i]
		it := plans[i].item
		if p.skipped && it.due(&handlers) {
			*p = it.planTask()
		}
		seen := handlers.output(it)
		if p.fixable() && p.change.Expected != "" {
			seen = p.change.Expected
		} else if p.err != nil {
			break
		}
		if seen != it.seen.Stdout {
			*p = it.planFrom(seen)
		}
		if p.err != nil || i > 0 && (p.change.Upload() != nil || p.inDoubt()) {
			break
		}
		if unverified != nil && !p.change.Empty() && (p.needsOrder() || unverified.needsOrder()) {
			break
		}
		l := session.Link{ID: it.id, Seen: seen, Change: p.change, User: it.step.User}
		if it.early && timed {
			l.Absence = it.absenceOfSources()
		}
		timed = timed || !p.change.Empty() && (it.edit == nil || it.edit.Wide)
		l.Early = it.early && timed
		l.Speculative = it.speculative
		if i+1 < len(plans) {
			l.Reply = it.reply
		}
		l.FollowUp = p.recordRemoval()
		if len(plans) > 1 || it.fromOutdated {
			l.Edit = it.edit
		}
		l.Login = it.step.Login
		l.Notify = it.notify
		if !p.mayCount() {
			l.Notify = nil
		} else if !p.change.Empty() {
			l.Notify = it.markersToWrite()
		}
		if w := p.change.Write; w != nil {
			if written[w.Path] {
				break
			}
			set(&written, w.Path, true)
			if l.Edit == nil && !it.early && !it.fromOutdated || l.Edit != nil && l.Edit.Status != "" && !l.Edit.Wide {
				l.Writer = it.writer()
			}
		}
		if err = p.approve(seen, i == 0); err == nil {
			err = h.session.Prepare(ctx, &l, it.progress)
		}
		if err != nil && i == 0 {
			return nil, linkError(ctx, *p, err)
		} else if err != nil {
			break
		}
		links = append(links, l)
		if !p.change.Empty() {
			if p.counts() {
				handlers.add(it)
			}
			if !p.change.Always && (l.Edit == nil || l.Edit.Status == "") {
				unverified = p
			}
		}
		if p.change.Reboots > 0 {
			break
		}
	}
	return links, nil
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
