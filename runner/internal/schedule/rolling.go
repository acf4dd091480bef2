package schedule

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// roll applies a rolling update. Hosts that serve no clients go first and all at once,
// because a new cluster needs all its nodes. The others follow in batches.
func (st *stage) roll(ctx context.Context, seg segment, hosts []*converge.Host) {
	updates, idle, serving := st.rank(ctx, seg, hosts)
	due := slices.Concat(idle, serving)
	if !slices.ContainsFunc(due, func(h *converge.Host) bool { return !updates[h].OfLaterStage }) {
		st.each(1, due, func(h *converge.Host) { updates[h].Postpone(ctx) })
		return
	}
	if st.stopped() {
		st.holdBack(ctx, seg, idle...)
		idle = nil
	}
	st.each(converge.All, idle, func(h *converge.Host) { updates[h].StartIdle(ctx) })
	finish := func(h *converge.Host) { updates[h].FinishIdle(ctx) }
	st.fleet.InOrder(filter(idle, func(h *converge.Host) bool { return !updates[h].Resumed }), finish, st.countFailure)
	st.each(1, filter(idle, func(h *converge.Host) bool { return updates[h].Resumed }), finish)
	for _, batch := range st.splitUpdates(seg, serving, updates) {
		st.stopIfDegraded(seg, hosts)
		if st.stopped() {
			st.each(converge.Forks, batch, func(h *converge.Host) { updates[h].Undrain(ctx) })
			st.holdBack(ctx, seg, batch...)
		} else {
			st.each(converge.Forks, batch, func(h *converge.Host) { updates[h].Apply(ctx) })
			st.disarm(ctx, batch)
		}
	}
	if len(idle)+len(serving) > 0 {
		st.stopIfDegraded(seg, hosts)
	}
}

// splitUpdates returns the hosts in batches. One that is interrupted, down or unfinished may be out of service, so no
// other starts before it has passed its gate. The others then begin with the first size, which is often a trial of the
// new work. The exception is an update of all hosts at once, whose hosts may need each other.
func (st *stage) splitUpdates(seg segment, serving []*converge.Host, updates map[*converge.Host]*converge.Update) [][]*converge.Host {
	if seg.batches.Size(0, len(st.hosts)) >= len(st.hosts) {
		return st.split(seg.batches, serving)
	}
	var resumed, down, unfinishedAndDown, unfinished, others []*converge.Host
	for _, h := range serving {
		switch u := updates[h]; {
		case u.Unfinished && u.Down:
			unfinishedAndDown = append(unfinishedAndDown, h)
		case u.Unfinished:
			unfinished = append(unfinished, h)
		case u.Resumed:
			resumed = append(resumed, h)
		case u.Down:
			down = append(down, h)
		default:
			others = append(others, h)
		}
	}
	return slices.Concat(
		st.split(seg.batches, resumed),
		st.split(seg.batches, down),
		st.splitUnfinished(seg, append(unfinishedAndDown, unfinished...), updates),
		st.split(seg.batches, others),
	)
}

// splitUnfinished keeps the hosts together if they only repeat their work, and fit into the last size. They may all have
// a bad release, and the rollback of one would stop the run before the others.
func (st *stage) splitUnfinished(seg segment, hosts []*converge.Host, updates map[*converge.Host]*converge.Update) [][]*converge.Host {
	hasNewWork := slices.ContainsFunc(hosts, func(h *converge.Host) bool { return !updates[h].Repeats })
	if len(hosts) > 0 && !hasNewWork && len(hosts) <= seg.batches.Size(len(st.hosts), len(st.hosts)) {
		return [][]*converge.Host{hosts}
	}
	return st.split(seg.batches, hosts)
}

// rank returns the hosts that have something to do, those in service in the order of
// their updates.
func (st *stage) rank(ctx context.Context, seg segment, hosts []*converge.Host) (updates map[*converge.Host]*converge.Update, idle, serving []*converge.Host) {
	var found converge.Results[*converge.Update]
	st.each(converge.Forks, hosts, func(h *converge.Host) { found.Set(h, seg.parts[h].Update(ctx)) })
	updates = map[*converge.Host]*converge.Update{}
	for _, h := range hosts {
		u := found.Of(h)
		if u == nil {
			continue
		}
		updates[h] = u.Of(seg.parts[h])
		if u.Idle {
			idle = append(idle, h)
		} else {
			serving = append(serving, h)
		}
	}
	slices.SortStableFunc(serving, func(a, b *converge.Host) int {
		return cmp.Or(cmp.Compare(priority(updates[b]), priority(updates[a])), cmp.Compare(updates[a].Rank, updates[b].Rank))
	})
	return updates, idle, serving
}

// priority outranks rank: an interrupted update may have left its host drained or
// unhealthy, and one whose work is done is the quickest to finish.
func priority(u *converge.Update) int {
	switch {
	case u.Resumed && !u.Changes:
		return 2
	case u.Resumed:
		return 1
	}
	return 0
}

// stopIfDegraded stops the run if more hosts have failed, in this stage or an earlier
// one, than the rolling update tolerates.
func (st *stage) stopIfDegraded(seg segment, hosts []*converge.Host) {
	if !st.spec.Once {
		hosts = st.hosts
	}
	broken := filter(hosts, func(h *converge.Host) bool { return h.Outcome.Broken() })
	if seg.maxFail.ExceededBy(len(broken), len(hosts)) {
		st.scheduler.stopped = true
	}
}
