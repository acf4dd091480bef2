package interp

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
)

// batch is what the hosts share that run a play together. Without serial, a play has one batch.
type batch struct {
	*program.Batch
	play     *Play
	selected func(host string) bool // by --limit
	rank     map[string]int         // each host's index in Hosts
	spans    bool                   // other workers have some of its hosts

	mu        sync.Mutex // for the fields of this group
	failed    map[string]bool
	ended     bool  // by end_batch or end_play
	endedAt   []int // see [batch.end]
	exceeded  bool  // more hosts have failed than max_fail_percentage allows
	clearings int   // how often clear_host_errors has had an effect
	members
	onceTasks map[string]*onceTask  // by [walker.taskKey]
	failures  map[string]error      // see [batch.firstFailure]
	items     map[string]*itemLists // see [alignItems]
	loaded    []*loadedHandlers

	moments moments
	rivals  *rivals

	deciding  sync.Mutex      // for decisions
	decisions map[string]bool // the answers to --step; see [batch.decide]

	adding    sync.Mutex             // for additions
	additions map[string][]*addition // by the ID of their call; see [call.addInOrder]
}

// batchOf returns the state of the driver's batch. The first host to ask creates it.
func (p *Play) batchOf(d program.Driver) *batch {
	p.mu.Lock()
	defer p.mu.Unlock()
	b := p.batches[d.Batch()]
	if b == nil {
		b = &batch{
			Batch: d.Batch(), play: p, selected: d.Selected, rivals: newRivals(),
			rank: map[string]int{}, failed: map[string]bool{}, onceTasks: map[string]*onceTask{}, decisions: map[string]bool{},
			failures: map[string]error{}, items: map[string]*itemLists{}, members: members{matched: p.matchAgain(), left: map[string]bool{}},
		}
		for i, host := range b.Hosts {
			b.rank[host] = i
		}
		b.spans = d.Shared() && slices.ContainsFunc(b.Hosts, d.Elsewhere)
		p.observeBatch()
		b.ended = p.ended
		p.batches[d.Batch()] = b
	}
	return b
}

// countFailure records that the host has failed for good, and stops the run if that is one
// too many. As in Ansible, a batch in which all hosts fail always is.
func (w *walker) countFailure(err error) {
	if err != w.stopped {
		w.others.fail(w)
	}
}

func (local) fail(w *walker) {
	b := w.batch
	b.mu.Lock()
	defer b.mu.Unlock()
	w.run.with(w.host, func(h *hostState) { h.failed = true })
	w.driver.ClearFailures(w.host, false)
	b.failed[w.host] = true
	b.hostLists = nil
	n := len(b.failed)
	b.exceeded = w.maxFailPercentage != nil && float64(n)*100 > *w.maxFailPercentage*float64(b.Size)
	if b.exceeded {
		observeHalt(w, true)
	}
	if w.tree.Hosts != nil && (n == b.Size || b.exceeded) {
		w.driver.Stop()
	}
}

// clearErrors forgets the failures of the play's hosts, unless they are too many. Those that
// are in an always section go on after it, and the others with the next play.
func (local) clearErrors(w *walker) {
	b := w.batch
	hosts := b.lists().all
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.exceeded {
		return
	}
	for _, host := range hosts {
		w.run.with(host.(string), func(h *hostState) {
			if h.failed {
				b.left[host.(string)] = true
				w.driver.ClearFailures(host.(string), !h.unmet)
			}
			h.failed = h.unmet
		})
	}
	clear(b.failed)
	b.hostLists = nil
	b.clearings++
	w.driver.Resume()
}

// cleared returns how often [local.clearErrors] has had an effect.
func (b *batch) cleared() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.clearings
}

// end ends the batch, or the whole play. The hosts at the given position run alongside the
// caller, so they notice only at their next one. With nil, all hosts notice at once.
func (b *batch) end(play bool, at []int) {
	b.mu.Lock()
	b.ended = true
	b.endedAt = at
	b.mu.Unlock()
	b.play.mu.Lock()
	b.play.ended = b.play.ended || play
	b.play.mu.Unlock()
}

// hasEnded reports whether the batch has ended for the host. A worker that takes over must get
// the same answer, whichever host is faster then.
func (w *walker) hasEnded() (bool, error) {
	ended := func() bool {
		b := w.batch
		b.mu.Lock()
		defer b.mu.Unlock()
		return b.ended && (b.endedAt == nil || !slices.Equal(b.endedAt, w.at))
	}
	if !w.free {
		return ended(), nil
	}
	// Under the free strategy, only timing decides.
	recorded, _, err := w.driver.Record(idOf(w.at)+" end", true, func() []byte {
		if !ended() {
			return nil
		}
		return w.run.message(sentValue).Bytes()
	})
	return recorded != nil, err
}

// firstFailure returns the first error of a task on any host, including err, which may be nil.
func (b *batch) firstFailure(key string, err error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failures[key] == nil && err != nil {
		b.failures[key] = err
	}
	return b.failures[key]
}

// decide returns what f has returned for the first host that has asked.
func (b *batch) decide(key string, f func() (bool, error)) (yes bool, err error) {
	b.deciding.Lock()
	defer b.deciding.Unlock()
	yes, decided := b.decisions[key]
	if !decided {
		yes, err = f()
		b.decisions[key] = yes
	}
	return yes, err
}
