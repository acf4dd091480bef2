package session

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
)

// machine keeps apart the batches of hosts that have the same lock, and so are one machine. A change
// has it to itself from its guard on, so no edit of a file is lost.
type machine struct {
	mu      sync.Mutex
	left    sync.Cond
	running []*use
}

// use is what a batch needs of its machine.
type use struct {
	shared bool
	claims []effect.Claim
}

func newMachine() *machine {
	m := &machine{}
	m.left.L = &m.mu
	return m
}

// enter waits until no running batch is in the way.
func (m *machine) enter(u *use) (leave func()) {
	inTheWay := func(other *use) bool { return !u.shared || !other.shared || effect.Conflict(u.claims, other.claims) }
	m.mu.Lock()
	defer m.mu.Unlock()
	for slices.ContainsFunc(m.running, inTheWay) {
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
	u := &use{shared: len(b.Scripts) == 0}
	for i, p := range b.Probes {
		if !p.hasLogin() {
			return &use{}
		}
		if u.claims = append(u.claims, p.Step.Ordering().Claims...); i < len(b.Chain) && !b.Chain[i].Change.Empty() {
			u.shared = u.shared && p.Step.Ordering().Overlaps && len(b.Chain[i].Notify) == 0
		}
	}
	return u
}
