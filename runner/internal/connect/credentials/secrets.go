// Package credentials gives one run what it needs from the control node: its secrets, the keys
// of SSH CAs, and the passwords of its logins.
package credentials

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var errNoSource = errors.New("the inventory has no directory for a secret store, and Options.Secrets is not set")

// Secrets is one run's view of a source. It reads each secret once, and lists all of them
// for masking. It is safe for concurrent use.
type Secrets struct {
	source secrets.Source // may be nil
	dryRun bool
	ledger *handover.Ledger

	asking  sync.Mutex // held while the source is asked, so that it is asked once
	stored  map[string]sh.Secret
	created map[string]sh.Secret // kept apart: the source may be a dry run itself

	known secret.Set
}

// NewSecrets returns a view that knows the given secrets from the start, and adds all
// that it knows to masked. In a dry run, a missing secret gets a random value that is not stored.
func NewSecrets(source secrets.Source, dryRun bool, known []sh.Secret, masked *secret.Set) *Secrets {
	s := &Secrets{source: source, dryRun: dryRun, ledger: &handover.Ledger{}, stored: map[string]sh.Secret{}, created: map[string]sh.Secret{}}
	s.known.Outer = masked
	s.learn(known...)
	if store, ok := source.(*secrets.Store); ok {
		s.learn(store.Known()...) // which includes its identity
		handover.Attach(store, s.ledger)
	}
	return s
}

// Known returns the secrets to mask.
func (s *Secrets) Known() *secret.Set { return &s.known }

func (s *Secrets) learn(values ...sh.Secret) {
	s.known.Add(secret.Convert(values, sh.Secret.Reveal)...)
}

// once returns the cached secret of that name, or asks for it. Errors are not cached.
func (s *Secrets) once(cache map[string]sh.Secret, name string, ask func() (sh.Secret, error)) (sh.Secret, error) {
	s.asking.Lock()
	defer s.asking.Unlock()
	if secret, ok := cache[name]; ok {
		return secret, nil
	}
	secret, err := ask()
	if err == nil {
		cache[name] = secret
		s.learn(secret)
	}
	return secret, err
}

// Read returns a secret that exists.
func (s *Secrets) Read(ctx context.Context, name string) (sh.Secret, error) {
	if given, ok := s.ledger.Given(name); ok {
		return sh.NewSecret(given), nil
	}
	secret, err := s.own(ctx, name)
	if err == nil {
		s.ledger.Note(name, secret.Reveal())
	}
	return secret, err
}

// own reads a secret for this machine alone: a client does not hand it to its workers.
func (s *Secrets) own(ctx context.Context, name string) (sh.Secret, error) {
	if s.source == nil {
		return sh.Secret{}, fmt.Errorf("secret %q: %w", name, errNoSource)
	}
	return s.once(s.stored, name, func() (sh.Secret, error) { return s.source.Read(handover.Bypass(ctx), name) })
}

// ReadAll learns every secret of a store, because a command may print a file that a recipe
// has written. It skips those that need a passphrase or a hardware key.
func (s *Secrets) ReadAll(ctx context.Context) {
	store, ok := s.source.(*secrets.Store)
	if !ok {
		return
	}
	locked := store.Locked()
	entries, _ := store.List()
	for _, e := range entries {
		if !e.Encrypted || !locked {
			_, _ = s.own(ctx, e.Name) // what cannot be read cannot be masked
		}
	}
}

// ForRecipes returns the secrets as a play gets them: missing ones are created.
func (s *Secrets) ForRecipes(ctx context.Context) recipes.Secrets {
	return playSecrets{s, ctx}
}

// ensure returns a secret, and creates it if it is missing.
func (s *Secrets) ensure(ctx context.Context, name string, create func() (sh.Secret, error)) (sh.Secret, error) {
	if secret, err := s.Read(ctx, name); !errors.Is(err, fs.ErrNotExist) {
		return secret, err
	}
	secret, err := s.once(s.created, name, create)
	if err == nil {
		s.ledger.Note(name, secret.Reveal())
	}
	return secret, err
}

func (s *Secrets) create(ctx context.Context, name string, size int) (sh.Secret, error) {
	refusal := s.ledger.MayCreate(name)
	switch {
	case size <= 0:
		return sh.Secret{}, fmt.Errorf("secret %q does not exist, and cannot be created with %d bytes", name, size)
	case refusal != nil:
		return sh.Secret{}, refusal
	case !s.dryRun:
		return s.source.Create(ctx, name, size)
	}
	value := make([]byte, size)
	_, _ = rand.Read(value) // never fails
	return sh.NewSecret(string(value)), nil
}

type playSecrets struct {
	all *Secrets
	ctx context.Context
}

func (p playSecrets) Secret(name string, size int) (sh.Secret, error) {
	return p.all.ensure(p.ctx, name, func() (sh.Secret, error) { return p.all.create(p.ctx, name, size) })
}

// Password stores text if the source can. Otherwise the play derives it from random bytes.
func (p playSecrets) Password(name string) (sh.Secret, error) {
	store, ok := p.all.source.(*secrets.Store)
	if !ok || p.all.dryRun || p.all.ledger.MayCreate(name) != nil { // the store may have the ledger of another job
		return p.Secret(name, secret.PasswordLength)
	}
	return p.all.ensure(p.ctx, name, func() (sh.Secret, error) { return store.Password(name) })
}
