package interp

import (
	"cmp"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/lockstep"
)

// batch is what the hosts share that run a play together. Without serial, a play has one batch.
// [Play.batchOf] sets the first group of fields. Any of its hosts may write the others, under their locks.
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

	orders lockstep.Orders[roleLine] // see [call.warnOfTaskOrder]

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

// members is what the lists of a play's hosts are made from, besides the failures. As in Ansible, it
// is reset for each batch.
type members struct {
	matched  []string        // the hosts of the play's pattern, whatever its order says; nil for a role in a Go recipe
	added    []string        // the hosts of add_host, even if they do not match
	left     map[string]bool // the hosts that end_host has taken out, or whose failure has been cleared
	mayLeave string          // check mode: the title of an end_host that waits
	followed int             // how many of the engine's failed hosts [batch.follow] has seen

	hostLists *hostLists // caches [batch.lists]; nil after a change
}

// hostLists are the values of ansible_play_hosts_all, ansible_play_hosts and ansible_play_batch.
type hostLists struct {
	all            []any
	healthy, batch any // lists, or unknown
}

func (b *batch) lists() hostLists {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hostLists != nil {
		return *b.hostLists
	}
	hosts := b.matched
	if hosts == nil {
		hosts = b.Hosts
	}
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return !b.selected(host) })
	all := []any{}
	healthy := []any{}
	batch := []any{}
	seen := map[string]bool{}
	for _, host := range append(hosts, b.added...) {
		if seen[host] {
			continue
		}
		all = append(all, host)
		seen[host] = true
		b.play.run.with(host, func(h *hostState) {
			if !h.failed && !b.left[host] {
				healthy = append(healthy, host)
			}
		})
	}
	for _, host := range b.Hosts {
		if !b.failed[host] && !b.left[host] {
			batch = append(batch, host)
		}
	}
	b.hostLists = &hostLists{all, healthy, batch}
	if b.mayLeave != "" {
		b.hostLists.healthy = jinja.Unknown{Cause: b.mayLeave}
		b.hostLists.batch = jinja.Unknown{Cause: b.mayLeave}
	}
	return *b.hostLists
}

func (b *batch) changeMembers(change func(*members)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.members)
	b.hostLists = nil
}

// follow brings the lists up to date in the stage of a Go recipe, where other tasks can fail too.
func (b *batch) follow(stage []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.matched == nil {
		b.matched = stage
		b.hostLists = nil
	}
	for _, host := range b.Failed[b.followed:] {
		b.play.run.with(host, func(h *hostState) { h.failed = true })
		b.failed[host] = true
		b.hostLists = nil
	}
	b.followed = len(b.Failed)
}

// leave takes a host out of the lists. Unless doubt is empty, a check only knows that it may leave.
func (b *batch) leave(host, doubt string) {
	b.changeMembers(func(m *members) {
		m.left[host] = m.left[host] || doubt == ""
		m.mayLeave = cmp.Or(m.mayLeave, doubt)
	})
}

// leavesOneByOne reports whether a task is an end_host whose condition may depend on who has left.
// Ansible decides that for one host after the other.
func (w *walker) leavesOneByOne(t *project.Task, sc *scope) bool {
	if t.Module != "meta" || w.free || metaAction(t) != "end_host" {
		return false
	}
	names := map[string]bool{}
	view := w.quietVariables(sc, nil)
	for _, n := range sc.keywords.When {
		view.Mention(names, n, true)
	}
	return names["ansible_play_hosts"] || names["ansible_play_batch"] || names["play_hosts"]
}

// add makes an addition to the inventory.
func (b *batch) add(a *addition) {
	a.apply(b.play.run.vars)
	b.play.outdated.Store(true)
	if a.changed && a.variables != nil {
		b.changeMembers(func(m *members) { m.added = append(m.added, a.host) })
	}
}

// refresh reads the inventory again.
func (b *batch) refresh() error {
	p := b.play
	if err := p.run.vars.RefreshInventory(); err != nil {
		return err
	}
	p.outdated.Store(true)
	p.mu.Lock()
	matched := p.matchAgain()
	p.mu.Unlock()
	b.changeMembers(func(m *members) {
		m.matched = matched
		m.added = nil
	})
	return nil
}

// matchAgain returns the hosts of the play's pattern as the inventory is now. The caller holds p.mu.
func (p *Play) matchAgain() []string {
	if p.outdated.Swap(false) && p.matched != nil {
		if names, _, err := p.run.vars.MatchQuietly(p.pattern); err == nil {
			p.matched = append([]string{}, names...)
		}
	}
	return p.matched
}
