package converge

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// The delegated steps of flows queue at their delegate. A step waits only for earlier ones that
// it conflicts with, and then gets one of the delegate's shells (lanes.go). It waits for nothing
// but other delegated steps, which never delegate further, so there is no cycle.

// ticket is a step's place in a queue.
type ticket struct {
	delegate *Host
	step     *program.Step
	claims   []effect.Claim
	overlaps bool // see [program.Step.Claims]

	// These are set when it joins the queue of its delegate.
	pool *pool
	busy bool // the delegate has work of its own meanwhile, so the step needs a lane

	shell *Host // the delegate or a lane, once the step has one
	first bool  // no other shell of the pool was in use then
}

func newTicket(delegate *Host, s *program.Step) *ticket {
	t := &ticket{delegate: delegate, step: s}
	t.claims, t.overlaps = s.Claims()
	return t
}

func (t *ticket) conflicts(other *ticket) bool {
	return !t.overlaps && !other.overlaps || effect.Conflict(t.claims, other.claims)
}

// queue is the steps that are running or waiting, in the order of their arrival. The zero value is empty.
type queue struct {
	mu      sync.Mutex
	changed sync.Cond
	tickets []*ticket
}

// wait needs the mutex, and returns after the next change.
func (q *queue) wait() {
	if q.changed.L == nil {
		q.changed.L = &q.mu
	}
	q.changed.Wait()
}

// before needs the mutex, and returns the tickets that have arrived earlier.
func (q *queue) before(t *ticket) []*ticket { return q.tickets[:slices.Index(q.tickets, t)] }

// remove needs the mutex.
func (q *queue) remove(t *ticket) {
	q.tickets = slices.DeleteFunc(q.tickets, func(other *ticket) bool { return other == t })
	q.changed.Broadcast()
}

// awaitFiles waits until no other delegate may be writing the step's files: two delegates with the same
// boot ID can be names or accounts of one machine. That ID is only known once the step has been probed.
func (t *ticket) awaitFiles() (done func()) {
	if len(t.claims) == 0 {
		return func() {}
	}
	known, _ := t.delegate.fleet.kernels.LoadOrStore(t.shell.session.Status().BootID, &queue{})
	q := known.(*queue)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.tickets = append(q.tickets, t)
	for slices.ContainsFunc(q.before(t), func(other *ticket) bool { return effect.Conflict(t.claims, other.claims) }) {
		q.wait()
	}
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.remove(t)
	}
}

// wave puts the steps of hosts that are in step into their queues, in the order of the hosts, and
// returns those hosts.
func wave(waiting []*member) (due []*member) {
	owners := map[*Host]bool{}
	for _, k := range waiting {
		if k.paused.ticket != nil {
			owners[k.host] = true
			due = append(due, k)
		}
	}
	for _, k := range due {
		t := k.paused.ticket
		t.delegate.lanes.join(t, owners[t.delegate])
	}
	return due
}

// queues reports whether a delegated step of the host's flow goes through a queue. Otherwise it runs
// while all other hosts are paused.
func (h *Host) queues(s *program.Step) bool {
	return s.Exclusive && s.Ordering().Position != nil && h.member.concurrent
}

// pausesFor reports whether the host waits for all others before and after a delegated step.
func (h *Host) pausesFor(s *program.Step) bool {
	return s.Exclusive && !(h.queues(s) && s.Ordering().Free)
}

// leads reports whether the ticket's shell has to take the lock by itself. A further lane copies that.
func (t *ticket) leads() bool { return t.first || !t.shell.isLane }

// account returns how the step's shell connects.
func (t *ticket) account() inventory.Host { return *t.step.On }
