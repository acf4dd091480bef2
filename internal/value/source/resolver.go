// Package source reads what a variable refers to on the control node: environment
// variables, files, commands, prompts, stored secrets and ansible-vault data.
package source

import (
	"cmp"
	"context"
	"errors"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/secret"
)

// ErrConfined is the error of a confined [Resolver].
var ErrConfined = errors.New("this inventory has no access to the control node")

// Options are what a [Resolver] reads from. With the zero value, it reads only the
// environment, files and commands.
type Options struct {
	Context        context.Context // cancels commands and reads; may be nil
	Prompt         func(question string) (string, error)
	Secret         func(name string) (string, error)
	VaultPasswords func() ([]string, error) // called once, on first use
	PlayDirs       []string                 // where lookups start, weakest first; empty means the working directory
	TrustDynamic   bool                     // see [Resolver.Distrusts]
}

// Resolver reads value sources, and adds what it has read to its secrets. Its methods are
// safe for concurrent use. A copy shares the cache and the secrets.
//
// Environment variables and files are read on every use, since they may be rotated.
// Command output and stored secrets are cached for one run. Prompted, piped and
// ansible-vault values are cached permanently.
type Resolver struct {
	Options Options

	MaxFile   int // size limit for [Resolver.ReadFile], in bytes
	Secrets   *secret.Set
	Loading   bool                              // an ended context interrupts computation; see [Resolver.Lifetime]
	Confined  bool                              // reads nothing on the control node
	RunSecret func(name string) (string, error) // replaces Options.Secret, and is not cached

	*cache
	own *table // nil unless it is isolated; see [Resolver.Isolate]
}

// NewResolver returns a resolver with an empty cache and no secrets.
func NewResolver(o Options) *Resolver {
	return &Resolver{Options: o, MaxFile: input.Inventory, Secrets: &secret.Set{}, cache: &cache{table: table{answers: map[string]*answer{}}}}
}

// Context returns the run's context.
func (r *Resolver) Context() context.Context { return cmp.Or(r.Options.Context, context.Background()) }

// Lifetime returns the context that interrupts computation. One that has already ended
// does not: an inventory may outlive the context in which it was loaded.
func (r *Resolver) Lifetime() context.Context {
	if ctx := r.Context(); ctx.Err() == nil || r.Loading {
		return ctx
	}
	return context.Background()
}

// ReadFile reads an inventory or variables file.
func (r *Resolver) ReadFile(path string) ([]byte, error) {
	if r.Confined {
		return nil, ErrConfined
	}
	data, err := input.File(r.Context(), path, r.MaxFile)
	return input.Text(data), err
}
