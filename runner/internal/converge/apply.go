package converge

import "context"

// apply sends as many of the plans as it can in one chain, and returns how many are
// done. The others have been probed again, and so have the items beyond.
func apply(ctx context.Context, h *Host, plans []plan, beyond []*item) (done int, err error) {
	h.events.Progress(plans[0].item.stage, h.Name, "probing", "")
	defer reportIdle(h, plans)
	links, err := link(ctx, h, plans)
	if err == nil {
		err = armUndo(ctx, h, plans[:len(links)])
	}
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
	h.record.writeWith(&b, plans)
	if b.Record != nil {
		h.Lock.keep()
	}
	b.Printed = func(id int, line string) { h.items[id].progress(line) }
	b.Applying = func(id int) {
		h.applying.Store(h.items[id])
		h.items[id].progress("")
	}
	if h.SharesKernel() {
		h.fleet.local.reads.beforeChain(c.plans)
	}
	h.seen.touch() // now, because the results may never arrive
	err = h.session.Do(ctx, b, c.handle)
	if err != nil || c.failure != nil {
		c.leaveUnverified()
	}
	if err != nil {
		c.noteLostResults()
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
