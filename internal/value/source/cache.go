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
	table
	vaults passwords // of ansible-vault
}

// table holds answers by source.
type table struct {
	mu      sync.Mutex
	answers map[string]*answer
}

func (t *table) expire() {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.answers, func(_ string, a *answer) bool { return a.done() && a.passing() })
}

// answer is the result of reading a value.
type answer struct {
	over    chan struct{} // closed once the rest is set
	value   string
	err     error
	lasting bool // outlives the run
	aborted bool // the context of the run that read it has ended

	// fromRun marks an answer that a run has copied to the shared table, until the program reads it. Other
	// runs ignore such an answer. The table's mutex guards this field.
	fromRun bool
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
	if r.own == nil || lasting {
		return r.onceIn(&r.table, key, lasting, read)
	}
	return r.onceIn(r.own, key, false, func() (string, error) { return r.agreeWithProgram(key, read) })
}

// agreeWithProgram keeps a run and its program on one value: the run takes what the program has read from the
// inventory itself, and leaves its own answer there. It never takes that of another run, which may be outdated.
func (t *table) agreeWithProgram(key string, read func() (string, error)) (string, error) {
	t.mu.Lock()
	a := t.answers[key]
	fromProgram := a != nil && !a.fromRun
	t.mu.Unlock()
	if fromProgram && a.done() && a.err == nil {
		return a.value, nil
	}
	value, err := read()
	if err != nil {
		return value, err
	}
	left := &answer{over: make(chan struct{}), value: value, fromRun: true}
	close(left.over)
	t.mu.Lock()
	defer t.mu.Unlock()
	if a := t.answers[key]; a == nil || a.fromRun {
		t.answers[key] = left
	}
	return value, nil
}

func (r *Resolver) onceIn(t *table, key string, lasting bool, read func() (string, error)) (string, error) {
	t.mu.Lock()
	a, asked := t.answers[key]
	if !asked {
		a = &answer{over: make(chan struct{}), lasting: lasting}
		t.answers[key] = a
	}
	a.fromRun = false
	t.mu.Unlock()
	if asked {
		if !a.done() {
			select {
			case <-a.over:
			case <-r.Context().Done():
				return "", context.Cause(r.Context())
			}
		}
		if a.aborted { // that is not this run's error
			return r.onceIn(t, key, lasting, read)
		}
		return a.value, a.err
	}
	a.err = errors.New("panic while reading the value")
	defer func() {
		if a.err != nil && !strings.HasPrefix(key, "prompt\x00") {
			a.aborted = r.Context().Err() != nil
			t.mu.Lock()
			delete(t.answers, key)
			t.mu.Unlock()
		}
		close(a.over)
	}()
	a.value, a.err = read()
	r.Secrets.Add(a.value)
	return a.value, a.err
}

// Isolate gives the resolver and its later copies their own values for one run, so that other runs neither
// supply nor expire them. Lasting values stay shared. Call it before the resolver is in use.
func (r *Resolver) Isolate() { r.own = &table{answers: map[string]*answer{}} }

// Expire drops the values that are cached for one run. Those of the shared cache go too, since a program
// may read its parameters from there before each run.
func (r *Resolver) Expire() {
	r.expire()
	if r.own != nil {
		r.own.expire()
	}
	r.vaults.mu.Lock()
	r.vaults.read = r.vaults.read && r.vaults.err == nil
	r.vaults.mu.Unlock()
}

// Renewed returns a copy with its own cache, without the values that last for one run.
func (r *Resolver) Renewed() *Resolver {
	made := *r
	made.Loading, made.cache = false, &cache{}
	made.own = nil
	r.vaults.mu.Lock()
	made.vaults.all, made.vaults.read = r.vaults.all, r.vaults.read && r.vaults.err == nil
	r.vaults.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	made.answers = maps.Clone(r.answers)
	maps.DeleteFunc(made.answers, func(_ string, a *answer) bool { return !a.done() || a.passing() })
	return &made
}
