package converge

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// probeKey finds the items that hold the observations of a probe. A state has one. A value has a
// queue with one for each step that is expected, so that they still share a round trip.
type probeKey struct {
	user  string
	login program.Login
	probe sh.Script
	value bool
}

func (it *item) probeKey() probeKey {
	if it.key == nil {
		it.key = &probeKey{user: it.step.User, probe: it.task.Probe(), value: it.step.Probing.Value}
		if login := it.step.Login; login != nil {
			it.key.login = *login
		}
	}
	return *it.key
}

// probeIndex finds the observations of a host's flows by their probe. The lookahead and the real
// flow make different items for the same step, so the ID of an item cannot serve for that.
type probeIndex struct {
	host *Host
	ids  map[probeKey][]int // of the items that hold the observations, in the order in which they are due
}

// holder returns the listed item that has the same probe, or nil. Index is its place in the queue.
func (x *probeIndex) holder(it *item, index int) *item {
	if ids := x.ids[it.probeKey()]; index < len(ids) {
		return x.host.items[ids[index]]
	}
	return nil
}

// hold lists the item. It takes the place and the observation of one with the same probe.
func (x *probeIndex) hold(it *item) {
	old := x.holder(it, 0)
	if old == nil {
		x.enqueue(it)
		return
	}
	it.id = old.id
	it.seen = old.seen
	it.seenAt = old.seenAt
	x.host.items[old.id] = it
	it.resume(old)
}

// enqueueAhead lists an item that only the lookahead has reached. It just holds an observation, so it
// counts as reported.
func (x *probeIndex) enqueueAhead(it *item) {
	x.host.events.Mask.AddTask(it.task)
	it.reported = true
	x.enqueue(it)
}

func (x *probeIndex) enqueue(it *item) {
	x.host.list(it)
	x.ids[it.probeKey()] = append(x.ids[it.probeKey()], it.id)
}

// invalidateValue moves a value that has been used to the end of its queue. The same probe may be held
// as a state too, as that of facts is, which must not give a later step an earlier answer.
func (x *probeIndex) invalidateValue(it *item) {
	h := x.host
	key := it.probeKey()
	h.seen.outdate(it)
	x.ids[key] = append(x.ids[key][1:], it.id)
	key.value = false
	for _, id := range x.ids[key] {
		h.seen.outdate(h.items[id])
	}
}
