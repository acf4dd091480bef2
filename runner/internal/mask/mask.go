// Package mask hides secrets, by value, in everything that a run shows.
package mask

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mask is a growing set of secrets. Host names are never masked, because they
// identify everything else. The zero Mask is empty; it is safe for concurrent use.
type Mask struct {
	mu      sync.Mutex
	known   secrets
	matcher *matcher // nil if known has grown since it was built

	sources atomic.Pointer[[]Source]
	broken  atomic.Pointer[fault.PanicError] // of a source
}

// Add masks the secrets from now on.
func (m *Mask) Add(values ...sh.Secret) { m.learn(func(s secrets) { s.values(values) }) }

// AddHost masks the host's credentials from now on.
func (m *Mask) AddHost(h inventory.Host) { m.learn(func(s secrets) { s.host(h) }) }

// AddTask masks the task's secrets from now on.
func (m *Mask) AddTask(t tasks.Task) { m.learn(func(s secrets) { s.work(t) }) }

// AddStages masks the secrets of all hosts and tasks of the stages from now on.
func (m *Mask) AddStages(stages []*recipes.Stage) { m.learn(func(s secrets) { s.stages(stages) }) }

func (m *Mask) learn(add func(secrets)) {
	found := secrets{}
	add(found)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.known == nil {
		m.known = secrets{}
	}
	for secret := range found {
		if !m.known[secret] {
			m.known[secret], m.matcher = true, nil
		}
	}
}

// Known returns the secrets that are masked so far.
func (m *Mask) Known() []sh.Secret {
	m.poll()
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []sh.Secret
	for _, secret := range slices.Sorted(maps.Keys(m.known)) {
		if secret != "" {
			all = append(all, sh.NewSecret(secret))
		}
	}
	return all
}

// Text returns s without secrets. Once a [Source] has panicked, the secrets are not
// all known, so it hides all of s.
func (m *Mask) Text(s string) string {
	if m.poll(); m.broken.Load() != nil && s != "" {
		return sh.Masked
	}
	return m.current().replace(s)
}

func (m *Mask) current() *matcher {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.matcher == nil {
		m.matcher = m.known.matcher()
	}
	return m.matcher
}

// Error returns err without secrets, see [fault.Masked].
func (m *Mask) Error(err error) error { return fault.Masked(err, m) }

// Event masks every text of the event.
func (m *Mask) Event(e *report.Event) {
	for _, s := range []*string{&e.Stage, &e.Task, &e.Found, &e.Hint, &e.Stdout, &e.Stderr, &e.Line, &e.Warning} {
		*s = m.Text(*s)
	}
	e.Err = m.Error(e.Err)
	e.Steps = slices.Clone(e.Steps)
	for i, s := range e.Steps {
		s.Was, s.Want = m.Sides(s.Was, s.Want)
		s.Field, s.Expect = m.Text(s.Field), m.Text(s.Expect)
		e.Steps[i] = s
	}
}
