package session

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
)

// machine keeps apart the batches of sessions that have the same lock, and so are on one machine. From
// its guard on, an edit excludes all other work that may concern its files, so no edit is lost.
type machine struct {
	mu      sync.Mutex
	left    sync.Cond
	running []*use
	visits  []visit
}

// access says what may run at the same time as a batch, provided that their claims do not conflict.
type access int

const (
	overlapping access = iota // anything; such a batch may take long, and even wait for another
	probing                   // anything but an exclusive batch
	exclusive                 // only overlapping batches
)

// use is what a batch needs of its machine.
type use struct {
	access access
	claims func() []effect.Claim // most batches are alone, so these are found on demand
}

func (u *use) excludes(other *use) bool {
	if min(u.access, other.access) >= probing && max(u.access, other.access) == exclusive {
		return true
	}
	return effect.Conflict(u.claims(), other.claims())
}

func newMachine() *machine {
	m := &machine{}
	m.left.L = &m.mu
	return m
}

// enter waits until no running batch is in the way.
func (m *machine) enter(u *use) (leave func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for slices.ContainsFunc(m.running, u.excludes) {
		m.left.Wait()
	}
	m.running = append(m.running, u)
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.running = slices.DeleteFunc(m.running, func(other *use) bool { return other == u })
		m.left.Broadcast()
	}
}

// use lets the probes of a playbook share the machine, and those of its changes that may overlap. The
// record of a pending handler is a file that all the machine's names edit.
func (b *Batch) use() *use {
	probes, chain := b.Probes, b.Chain
	changes := func(i int) bool { return i < len(chain) && !chain[i].Change.Empty() }
	u := &use{}
	switch {
	case len(b.Scripts) > 0 && len(probes) == 0: // those that go along with probes only read
		u.access = exclusive
	case b.onlyAhead():
		u.access = probing
	}
	for i, p := range probes {
		overlaps := p.hasLogin() && p.Step.Ordering().Overlaps
		switch {
		case !p.hasLogin(), changes(i) && (!overlaps || len(chain[i].Notify) > 0):
			u.access = exclusive
		case !p.Ahead && !overlaps:
			u.access = max(u.access, probing)
		}
	}
	u.claims = sync.OnceValue(func() (all []effect.Claim) {
		for i, p := range probes {
			switch {
			case !p.hasLogin() && changes(i):
				return effect.AnyFile()
			case changes(i):
				claims, _ := p.Step.Claims()
				all = append(all, claims...)
			case p.hasLogin() && !p.Ahead:
				all = append(all, p.Step.Ordering().Claims...)
			}
		}
		return all
	})
	return u
}
