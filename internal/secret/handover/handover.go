// Package handover lets the workers of a distributed run build a play with the secrets of
// its client, without storing any.
package handover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
)

// Ledger holds secrets by name: on a client those that recipes have got, and on a worker
// those that the client has sent. The zero Ledger is a client's, and a nil one does
// nothing. It is safe for concurrent use.
type Ledger struct {
	worker  bool
	applies bool // so a secret that a worker makes up would reach hosts

	frozen atomic.Bool

	mu     sync.Mutex
	values map[string][]byte
}

// Adopt returns a worker's ledger, for a run that applies changes or only checks.
func Adopt(values map[string][]byte, applies bool) *Ledger {
	return &Ledger{worker: true, applies: applies, values: maps.Clone(values)}
}

// Note records a secret that a recipe has got on a client.
func (l *Ledger) Note(name, value string) {
	if l == nil || l.worker || l.frozen.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.values == nil {
		l.values = map[string][]byte{}
	}
	l.values[name] = []byte(value)
}

// Freeze lets a client read secrets without handing them over, and keeps it from creating one, until it calls thaw.
func (l *Ledger) Freeze() (thaw func()) {
	l.frozen.Store(true)
	return func() { l.frozen.Store(false) }
}

// All returns the secrets so far.
func (l *Ledger) All() map[string][]byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.values)
}

// Given returns a secret that the client has sent, to a worker or to a client with a frozen ledger.
func (l *Ledger) Given(name string) (value string, ok bool) {
	if l == nil || !l.worker && !l.frozen.Load() {
		return "", false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	given, ok := l.values[name]
	return string(given), ok
}

// MayCreate returns an error if a new secret would reach hosts and then be lost, or if the ledger is frozen.
func (l *Ledger) MayCreate(name string) error {
	if l != nil && l.frozen.Load() {
		return fmt.Errorf("secret %q does not exist on the client", name)
	}
	if l != nil && l.applies {
		return fmt.Errorf("secret %q does not exist on this worker, and a worker cannot create one; the client has only sent the secrets that "+
			"the recipes ask for before any fact is known: ask for it before the first fact, or put the same value in the store of every worker", name)
	}
	return nil
}

// MayWrite returns an error on a worker, or if the ledger is frozen.
func (l *Ledger) MayWrite() error {
	if l != nil && (l.worker || l.frozen.Load()) {
		return errors.New("a worker of a distributed run cannot change its secret store")
	}
	return nil
}

// Hook gives a secret store that embeds it a ledger, without adding to its API.
type Hook struct{ ledger atomic.Pointer[Ledger] }

type hooked interface{ hook() *Hook }

func (h *Hook) hook() *Hook { return h }

// Attach replaces the ledger of a store.
func Attach(store hooked, l *Ledger) { store.hook().ledger.Store(l) }

// Of returns the ledger of a store, or nil.
func Of(store hooked) *Ledger { return store.hook().ledger.Load() }

type bypassKey struct{}

// Bypass returns a context in which a store reads without its ledger.
func Bypass(ctx context.Context) context.Context { return context.WithValue(ctx, bypassKey{}, true) }

// Bypassed reports whether the context is from [Bypass].
func Bypassed(ctx context.Context) bool { return ctx.Value(bypassKey{}) != nil }
