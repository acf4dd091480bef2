package mask

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Follow masks the secrets of a list that only grows. If the list panics, all text is
// hidden from then on; see [Mask.Err].
func (m *Mask) Follow(list func() []sh.Secret) { m.follow(list) }

// FollowSet masks what is in the set, now or later.
func (m *Mask) FollowSet(s *secret.Set) (stop func()) { return secret.FollowTail(&m.Set, s.All) }

// FollowPlays masks what the plays conceal, and what their secret stores and inventories,
// and those of the hosts, hand out. It stops following those of its last call, since a run
// may build its play many times; their secrets stay masked. Calls must not overlap.
func (m *Mask) FollowPlays(plays []*recipes.Play, hosts []inventory.Host) {
	earlier := m.stops
	m.stops = []func(){secret.FollowTail(&m.Set, inventory.SecretsOf(hosts...))}
	for _, p := range plays {
		m.Add(p.Concealed()...)
		m.stops = append(m.stops, m.follow(p.KnownSecrets), m.followHeld(p))
		if p.Inventory != nil {
			m.stops = append(m.stops, m.FollowSet(secret.Of(p.Inventory)))
		}
	}
	for _, h := range hosts {
		m.AddHost(h)
	}
	for _, stop := range earlier {
		stop()
	}
}

// AddPlay masks the secrets that a play has now, and does not follow it.
func (m *Mask) AddPlay(p *recipes.Play) {
	m.Add(p.Concealed()...)
	m.AddStages(p.Stages)
	stop := m.follow(p.KnownSecrets)
	stop()
	stop = m.followHeld(p)
	stop()
}

func (m *Mask) followHeld(p *recipes.Play) (stop func()) {
	return secret.FollowInferred(&m.Set, held.Of(p.Context()).Secrets)
}

func (m *Mask) follow(list func() []sh.Secret) (stop func()) {
	return secret.Follow(&m.Set, func() []sh.Secret {
		if m.broken.Load() != nil {
			return nil
		}
		defer func() {
			if recovered := recover(); recovered != nil {
				m.HideAll()
				m.broken.Store(fault.NewPanicError(recovered))
			}
		}()
		return list()
	}, sh.Secret.Reveal)
}

// Err returns the panic of a list, or nil. After an error a run must not start, since it
// could show nothing.
func (m *Mask) Err() error {
	all := m.All()
	e := m.broken.Load()
	if e == nil {
		return nil
	}
	var known secret.Set
	known.Add(all...)
	return fmt.Errorf("reading the secrets to mask: %w", &fault.PanicError{Value: known.Text(e.Value), Stack: e.Stack})
}
