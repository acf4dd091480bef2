package converge

import (
	"errors"
	"iter"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
)

// A job runs many hosts with few forks, although hosts may have to wait for each other. For example, with
// the linear strategy, no host starts task 2 before all have finished task 1. If a waiting host kept its
// fork, the others could never catch up.
//
// So a host's work is a coroutine, and the job runs in rounds. In each, the hosts that are due work until
// they pause or finish. Then [Fleet.release] picks the next ones.
//
// Invariant: between rounds no host is at work, so the job may read and change the state of any.

// member is a host's share of one job. If the host may have to wait for others, the work is a
// coroutine, so that it waits without holding a fork.
type member struct {
	host  *Host
	work  func()
	batch *program.Batch

	resume func() (pause, bool)
	yield  func(pause) bool
	paused pause // the zero value if it has finished

	// Set when it is released from a pause:
	err  error // why the barrier has failed
	stop error // why the host must not go on

	failed         bool // it has failed in this job; only set if the caller watches for that
	concurrent     bool // its delegated steps may run at the same time as those of others
	askedToReserve bool // see [grantReservations]

	// In the current round of a distributed run:
	mirrored bool            // its work is not done here
	recorded *journal.Status // what an earlier worker has published for its work; may be nil
	latest   *journal.Status // the host's last status from an earlier worker, perhaps as a delegate

	passed map[string]error // the barriers that it has left with an earlier worker, and its stop there
}

// pause is why a host has stopped in the middle of its work.
type pause struct {
	why reason

	barrier string   // the title of the barrier that it waits at
	ahead   []string // the titles of its later barriers

	position    []int        // where its flow waits for the other hosts
	reservation *reservation // what it asks to run ahead with; may be nil

	entry *queueEntry // the step that it delegates; nil if that has to run alone
}

type reason int

const (
	finished   reason = iota
	delegating        // it needs a host that may be at work
	delegated         // it has used that host, and must not go on before the others that need one
	inStep            // its flow waits for the hosts that are at an earlier position
	atBarrier
)

// Each is one job: it calls work for every host, and waits. A panic fails only that host. In a
// distributed run, every worker must start the same jobs. Work is then called only for the
// worker's own hosts, so it must leave its result in the host, or in [Results].
func (f *Fleet) Each(w Width, hosts []*Host, work func(*Host)) { f.Watch(w, hosts, work, nil) }

// Watch is like Each, and calls failed, from any goroutine, for each host that fails in the job.
func (f *Fleet) Watch(w Width, hosts []*Host, work func(*Host), failed func(h *Host, unreached bool)) {
	if f.peers == nil || w != 1 {
		f.job(w, hosts, work, failed, f.peers)
		return
	}
	for _, hosts := range inQueues(hosts) {
		f.job(w, hosts, work, failed, f.peers)
	}
}

// Locally is like Each for housekeeping that the other workers need not know of. It calls work for
// their hosts, too, which have no connection here.
func (f *Fleet) Locally(w Width, hosts []*Host, work func(*Host)) { f.job(w, hosts, work, nil, nil) }

// InOrder is like Each for work that neither pauses nor takes long. Each worker does its hosts
// in order.
func (f *Fleet) InOrder(hosts []*Host, work func(*Host), failed func(h *Host, unreached bool)) {
	run := func(members []*member) {
		for _, k := range members {
			k.work()
			k.publish()
		}
	}
	if members := newMembers(hosts, work, failed); f.peers == nil {
		run(members)
	} else if len(members) > 0 {
		f.peers.job++
		f.peers.exchange("", members, failed, run)
	}
}

func newMembers(hosts []*Host, work func(*Host), failed func(*Host, bool)) []*member {
	members := make([]*member, len(hosts))
	batch := &program.Batch{Size: len(hosts)}
	for i, h := range hosts {
		if h.hasFlow() && !h.Failed() {
			batch.Hosts = append(batch.Hosts, h.Name)
		}
		k := &member{host: h, batch: batch}
		k.work = func() {
			if failed != nil {
				before := h.Outcome.Problems()
				defer func() {
					k.failed = h.Outcome.Problems() > before
					if k.failed && k.recorded == nil {
						failed(h, h.Outcome.unreached)
					}
				}()
			}
			defer h.failOnPanic()
			work(h)
		}
		members[i] = k
	}
	return members
}

// job runs the hosts in rounds, between which all of them are paused. Others may be nil.
func (f *Fleet) job(w Width, hosts []*Host, work func(*Host), failed func(*Host, bool), others *peers) {
	members := newMembers(hosts, work, failed)
	for _, k := range members {
		k.concurrent = !f.cfg.Check && f.width(w) != 1
		k.host.delegations.shells.close()
		k.host.delegations.inJob = true
	}
	defer func() {
		for _, h := range hosts {
			h.delegations.inJob = false
		}
	}()
	round := func(due []*member) {
		for ; len(due) > 0; due = dueForDelegation(members) {
			began := f.changes.Load()
			f.parallel(w, len(due), func(i int) {
				since := began
				if f.width(w) == 1 {
					since = f.changes.Load()
				}
				due[i].host.seen.resume(since)
				due[i].run()
				if others != nil {
					due[i].publish()
				}
			})
			f.machines.commit()
		}
	}
	if others != nil && len(members) > 0 {
		others.job++
	}
	for due := members; len(due) > 0; due = f.release(members) {
		if others == nil {
			round(due)
		} else {
			others.exchange("", due, failed, round)
		}
		members = slices.DeleteFunc(members, func(k *member) bool {
			if k.paused.why == finished && k.host.hasFlow() && k.host.Failed() {
				k.batch.Failed = append(k.batch.Failed, k.host.Name)
			}
			return k.paused.why == finished
		})
	}
}

// run continues the work until it pauses or ends.
func (k *member) run() {
	if !k.host.pauses {
		k.work()
		return
	}
	if k.resume == nil {
		k.resume, _ = iter.Pull(func(yield func(pause) bool) { // Each runs it to its end, so it needs no stop
			k.yield = yield
			k.work()
		})
	}
	k.host.member = k
	k.paused, _ = k.resume()
}

func paused(members []*member, match func(pause) bool) (due []*member) {
	for _, k := range members {
		if match(k.paused) {
			due = append(due, k)
		}
	}
	return due
}

// dueForDelegation returns the members that go on next because of a delegated task, if any.
func dueForDelegation(members []*member) []*member {
	switch i := slices.IndexFunc(members, func(k *member) bool { return k.paused.why == delegating }); {
	case i < 0:
		return paused(members, func(p pause) bool { return p.why == delegated })
	case members[i].paused.entry != nil:
		return enqueueAll(paused(members[i:], func(p pause) bool { return p.why == delegating }))
	default: // one at a time, so that no edit of a file is lost
		return []*member{members[i]}
	}
}

// release returns the members that go on next. All of them wait for others.
func (f *Fleet) release(members []*member) []*member {
	if len(members) == 0 {
		return nil
	}
	if due := earliest(members); len(due) > 0 {
		grantReservations(members, due)
		return due
	}
	f.snapshot()
	awaited := map[string]bool{}
	failing := 0
	for _, k := range members {
		if k.host.Outcome.counts.Failed > 0 { // it is in a rollback, and has not been counted yet
			failing++
		}
	}
	for _, k := range members {
		k.host.pending = k.host.pending || f.planned.Load()
		k.stop = k.host.stopped(failing)
		for _, barrier := range k.paused.ahead {
			awaited[barrier] = true
		}
	}
	if due := paused(members, func(p pause) bool { return !awaited[p.barrier] }); len(due) > 0 {
		return due
	}
	for _, k := range members {
		k.err = errBarrierOrder
	}
	return slices.Clone(members)
}

// earliest returns the members whose flows are least advanced.
func earliest(members []*member) (due []*member) {
	for _, k := range members {
		if k.paused.why != inStep {
			continue
		}
		k.host.pending = k.host.pending || k.host.fleet.planned.Load()
		k.stop = k.host.stopped(0)
		switch {
		case len(due) == 0 || slices.Compare(k.paused.position, due[0].paused.position) < 0:
			due = append(due[:0], k)
		case slices.Equal(k.paused.position, due[0].paused.position):
			due = append(due, k)
		}
	}
	return due
}

var errBarrierOrder = errors.New("the hosts wait for each other, because they have their barriers in different orders")

// pause returns when [Fleet.release] lets the host go on.
func (k *member) pause(p pause) error {
	k.yield(p)
	err := k.err
	k.err = nil
	return err
}

// waitAtBarrier waits at a barrier, which is one of the items.
func (k *member) waitAtBarrier(barrier *item, items []*item) error {
	p := pause{why: atBarrier, barrier: barrier.step.Title}
	for _, it := range leaves(items) {
		if it.step.Kind == program.Barrier && !it.reported && it.step.Title != p.barrier {
			p.ahead = append(p.ahead, it.step.Title)
		}
	}
	if stop, passed := k.passed[p.barrier]; passed {
		k.stop = stop
	} else if err := k.pause(p); err != nil {
		return barrier.fail(err)
	}
	barrier.reported = true
	if !barrier.cleansUp {
		barrier.result.Err = k.stop
	}
	return nil
}
