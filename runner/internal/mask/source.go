package mask

import (
	"fmt"
	"sync/atomic"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Source adds secrets that become known during a run. It is polled before any text
// is masked.
type Source func(*Mask)

// List is the source for a list that only grows.
func List(list func() []sh.Secret) Source { return growing(list, sh.Secret.Reveal) }

// Inventories is the source for the inventories that the hosts belong to.
func Inventories(hosts []inventory.Host) Source {
	return growing(inventory.SecretsOf(hosts...), password)
}

// Play returns the sources for what a play conceals, and for what its secret store
// and its inventory have handed out.
func Play(p *recipes.Play) []Source {
	concealed := p.Concealed()
	sources := []Source{List(func() []sh.Secret { return concealed }), List(p.HandedOut)}
	if p.Inventory != nil {
		sources = append(sources, growing(p.Inventory.Secrets, password))
	}
	return sources
}

func password(p inventory.Password) string { return string(p) }

func growing[S any](list func() []S, reveal func(S) string) Source {
	var seen atomic.Int64
	return func(m *Mask) {
		all := list()
		if int64(len(all)) == seen.Load() {
			return
		}
		m.learn(func(s secrets) {
			for _, secret := range all {
				s[reveal(secret)] = true
			}
		})
		seen.Store(int64(len(all)))
	}
}

// Follow replaces the sources; secrets from earlier ones stay masked. It returns
// [Mask.Err]. After an error a run must not start, since it could show nothing.
func (m *Mask) Follow(sources ...Source) error {
	m.sources.Store(&sources)
	m.poll()
	return m.Err()
}

func (m *Mask) poll() {
	sources := m.sources.Load()
	if sources == nil || m.broken.Load() != nil {
		return
	}
	defer func() {
		if recovered := recover(); recovered != nil {
			m.broken.Store(fault.NewPanicError(recovered))
		}
	}()
	for _, source := range *sources {
		source(m)
	}
}

// Err returns the panic of a source, or nil.
func (m *Mask) Err() error {
	e := m.broken.Load()
	if e == nil {
		return nil
	}
	return fmt.Errorf("reading the secrets to mask: %w", &fault.PanicError{Value: m.current().replace(e.Value), Stack: e.Stack})
}
