package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lister is a secret source that tracks the secrets it has returned.
type lister interface{ Known() []sh.Secret }

// KnownSecrets returns the secrets that recipes have received so far, so that the
// runner can mask them: those in parameters, in variables decoded with
// [Host.Decode], and those read from the play's Secrets. To track the latter,
// [BuildKnowing] wraps a source that has no method Known() []sh.Secret.
func (p *Play) KnownSecrets() []sh.Secret {
	given := secret.Convert(p.given.All(), sh.NewSecret)
	if l, ok := p.Secrets.(lister); ok {
		return slices.Concat(l.Known(), given)
	}
	return given
}

// HandedOut is the same as [Play.KnownSecrets].
//
// Deprecated: Use [Play.KnownSecrets].
func (p *Play) HandedOut() []sh.Secret { return p.KnownSecrets() }

// remembered returns the source as a [lister].
func remembered(source Secrets) Secrets {
	if _, lists := source.(lister); lists || source == nil {
		return source
	}
	return &memory{Secrets: source}
}

// memory wraps a secret source and records the secrets that it returns.
type memory struct {
	Secrets
	known secret.Set
}

func (m *memory) Secret(name string, size int) (sh.Secret, error) {
	value, err := m.Secrets.Secret(name, size)
	if err == nil {
		m.known.Add(value.Reveal())
	}
	return value, err
}

func (m *memory) Known() []sh.Secret { return secret.Convert(m.known.All(), sh.NewSecret) }
