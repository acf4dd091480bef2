package recipes

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// teller is a secret source that tracks the secrets it has returned.
type teller interface{ Known() []sh.Secret }

// HandedOut returns the secrets that recipes have received so far, so that the
// runner can mask them: those in parameters, in variables decoded with
// [Host.Decode], and those read from the play's Secrets. To track the latter,
// [BuildKnowing] wraps a source that has no method Known() []sh.Secret.
func (p *Play) HandedOut() []sh.Secret {
	given := p.given.Known()
	if t, ok := p.Secrets.(teller); ok {
		return slices.Concat(t.Known(), given)
	}
	return given
}

// remembered returns the source as a [teller].
func remembered(source Secrets) Secrets {
	if _, tells := source.(teller); tells || source == nil {
		return source
	}
	return &memory{Secrets: source}
}

// memory wraps a secret source and records the secrets that it returns.
type memory struct {
	Secrets
	handed
}

func (m *memory) Secret(name string, size int) (sh.Secret, error) {
	secret, err := m.Secrets.Secret(name, size)
	if err == nil {
		m.keep(secret)
	}
	return secret, err
}

// handed is a list of secrets that is safe for concurrent use.
type handed struct {
	mu    sync.Mutex
	known []sh.Secret
}

func (h *handed) keep(secret sh.Secret) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.known = append(h.known, secret)
}

// Known returns a copy of the list.
func (h *handed) Known() []sh.Secret {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.known)
}
