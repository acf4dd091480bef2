package source

import (
	"context"
	"errors"
	"maps"
	"strings"
	"sync"
)

// cache holds the values that were read. All copies of a resolver share it.
type cache struct {
	mu      sync.Mutex
	answers map[string]*answer // by source

	vaults passwords // of ansible-vault
}

// answer is the result of reading a value.
type answer struct {
	over    chan struct{} // closed once the rest is set
	value   string
	err     error
	lasting bool // outlives the run
	aborted bool // the context of the run that read it has ended
}

func (a *answer) done() bool {
	select {
	case <-a.over:
		return true
	default:
		return false
	}
}

// passing reports whether a completed answer expires with the run.
func (a *answer) passing() bool { return !a.lasting || a.err != nil }

// once caches the result of read by key. Only callers with the same key wait for it.
// Errors are not cached, except for a failed prompt, which would otherwise repeat for
// each host.
func (r *Resolver) once(key string, lasting bool, read func() (string, error)) (string, error) {
	r.mu.Lock()
	a, asked := r.answers[key]
	if !asked {
		a = &answer{over: make(chan struct{}), lasting: lasting}
		r.answers[key] = a
	}
	r.mu.Unlock()
	if asked {
		if !a.done() {
			select {
			case <-a.over:
			case <-r.Context().Done():
				return "", context.Cause(r.Context())
			}
		}
		if a.aborted { // that is not this run's error
			return r.once(key, lasting, read)
		}
		return a.value, a.err
	}
	a.err = errors.New("panic while reading the value")
	defer func() {
		if a.err != nil && !strings.HasPrefix(key, "prompt\x00") {
			a.aborted = r.Context().Err() != nil
			r.mu.Lock()
			delete(r.answers, key)
			r.mu.Unlock()
		}
		close(a.over)
	}()
	a.value, a.err = read()
	r.Secrets.Add(a.value)
	return a.value, a.err
}

// Expire drops the values that are cached for one run.
func (r *Resolver) Expire() {
	r.mu.Lock()
	maps.DeleteFunc(r.answers, func(_ string, a *answer) bool { return a.done() && a.passing() })
	r.mu.Unlock()
	r.vaults.mu.Lock()
	r.vaults.read = r.vaults.read && r.vaults.err == nil
	r.vaults.mu.Unlock()
}

// Renewed returns a copy with its own cache, without the values that last for one run.
func (r *Resolver) Renewed() *Resolver {
	made := *r
	made.Loading, made.cache = false, &cache{}
	r.vaults.mu.Lock()
	made.vaults.all, made.vaults.read = r.vaults.all, r.vaults.read && r.vaults.err == nil
	r.vaults.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	made.answers = maps.Clone(r.answers)
	maps.DeleteFunc(made.answers, func(_ string, a *answer) bool { return !a.done() || a.passing() })
	return &made
}
