package converge

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// Hosts often delegate to the same host at once. Running their steps one by one is slow, but two edits of
// one file must not overlap:
//
//	- command: drain {{ inventory_hostname }}      # may overlap with those of other hosts
//	  delegate_to: lb1
//	- lineinfile: {path: /etc/pool, line: "{{ inventory_hostname }}"}   # must not
//	  delegate_to: lb1
//
// So the delegated steps of flows queue at their delegate, and then get one of its shells (delegate_shells.go).
//
// Invariant: a step waits only for earlier ones that it conflicts with. Those never delegate further, so
// there is no cycle. See TestDelegatedEditsLoseNoUpdate.

// queueEntry is a delegated step's place in a queue.
type queueEntry struct {
	delegate *Host
	step     *program.Step
	claims   []effect.Claim
	overlaps bool // see [program.Step.Claims]

	// These are set when it joins the queue of its delegate.
	pool         *shellPool
	delegateBusy bool // the delegate has work of its own meanwhile, so the step needs an extra shell

	shell *Host // the delegate or an extra shell; nil until the step has one
	first bool  // no other shell of the pool was in use when the step got its own
}

func newQueueEntry(delegate *Host, s *program.Step) *queueEntry {
	entry := &queueEntry{delegate: delegate, step: s}
	entry.claims, entry.overlaps = s.Claims()
	return entry
}

func (entry *queueEntry) conflicts(other *queueEntry) bool {
	return !entry.overlaps && !other.overlaps || effect.Conflict(entry.claims, other.claims)
}

// queue is the steps that are running or waiting, in the order of their arrival. The zero value is empty.
type queue struct {
	mu      sync.Mutex
	changed sync.Cond
	entries []*queueEntry
}

// wait returns after the next change of the queue. The caller holds the mutex.
func (q *queue) wait() {
	if q.changed.L == nil {
		q.changed.L = &q.mu
	}
	q.changed.Wait()
}

// before returns the entries that have arrived earlier. The caller holds the mutex.
func (q *queue) before(entry *queueEntry) []*queueEntry {
	return q.entries[:slices.Index(q.entries, entry)]
}

// remove takes an entry out of the queue. The caller holds the mutex.
func (q *queue) remove(entry *queueEntry) {
	q.entries = slices.DeleteFunc(q.entries, func(other *queueEntry) bool { return other == entry })
	q.changed.Broadcast()
}

// awaitFiles waits until no other delegate may be writing the step's files: two delegates with the same
// boot ID can be names or accounts of one machine. That ID is only known once the step has been probed.
func (entry *queueEntry) awaitFiles() (done func()) {
	if len(entry.claims) == 0 {
		return func() {}
	}
	known, _ := entry.delegate.fleet.kernels.LoadOrStore(entry.shell.session.Status().BootID, &queue{})
	q := known.(*queue)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entries = append(q.entries, entry)
	for slices.ContainsFunc(q.before(entry), func(other *queueEntry) bool { return effect.Conflict(entry.claims, other.claims) }) {
		q.wait()
	}
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.remove(entry)
	}
}

// enqueueAll puts the steps of hosts that are in step into their queues, in the order of the hosts, and
// returns those hosts.
func enqueueAll(waiting []*member) (due []*member) {
	owners := map[*Host]bool{}
	for _, k := range waiting {
		if k.paused.entry != nil {
			owners[k.host] = true
			due = append(due, k)
		}
	}
	for _, k := range due {
		entry := k.paused.entry
		entry.delegate.delegations.shells.join(entry, owners[entry.delegate])
	}
	return due
}

// queues reports whether a delegated step of the host's flow goes through a queue. Otherwise it runs
// while all other hosts are paused.
func (k *member) queues(s *program.Step) bool {
	return s.Exclusive && s.Ordering().Position != nil && k.concurrent
}

// pausesFor reports whether the host waits for all others before and after a delegated step.
func (k *member) pausesFor(s *program.Step) bool {
	return s.Exclusive && !(k.queues(s) && s.Ordering().Free)
}

// takesLock reports whether the entry's shell has to take the delegate's lock. Later extra shells share it.
func (entry *queueEntry) takesLock() bool {
	return entry.first || !entry.shell.delegations.isExtraShell
}

// account returns how the step's shell connects.
func (entry *queueEntry) account() inventory.Host { return *entry.step.On }
