// Package mask feeds the [secret.Set] of a run from its plays and hosts, and applies it to
// events and errors.
package mask

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mask is the secrets of a run. Host names are never masked, because they identify
// everything else. The zero Mask is empty; it is safe for concurrent use.
type Mask struct {
	secret.Set

	broken atomic.Pointer[fault.PanicError] // of a list that it follows
	stops  []func()                         // of the lists of [Mask.FollowPlays]

	mu      sync.RWMutex
	literal map[string]bool // see [Mask.NoteLiteral]
}

// Add masks the secrets from now on.
func (m *Mask) Add(values ...sh.Secret) { m.Set.Add(secret.Convert(values, sh.Secret.Reveal)...) }

// Known returns the secrets that are masked so far, sorted.
func (m *Mask) Known() []sh.Secret {
	return secret.Convert(slices.Sorted(slices.Values(m.All())), sh.NewSecret)
}

// Error returns err without secrets, see [fault.Masked].
func (m *Mask) Error(err error) error { return fault.Masked(err, m) }

// NoteLiteral notes the name of a task that a playbook spells out, so that no guess masks it.
func (m *Mask) NoteLiteral(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.literal == nil {
		m.literal = map[string]bool{}
	}
	m.literal[name] = true
}

// title masks the task of an event. The item of a loop is data.
func (m *Mask) title(e *report.Event) {
	name, item := redact.SplitTitle(e.Task)
	m.mu.RLock()
	e.LiteralName = m.literal[name]
	m.mu.RUnlock()
	if e.LiteralName {
		e.Task = m.Strict().Text(name) + m.Text(item)
	} else {
		e.Task = m.Text(e.Task)
	}
}

// Event masks every text of the event.
func (m *Mask) Event(e *report.Event) {
	for _, s := range []*string{&e.Stage, &e.Source, &e.Place, &e.Role} { // they identify a task, and hold no data
		*s = m.Certain().Text(*s)
	}
	m.title(e)
	if p := e.Printed; p != nil {
		e.Printed = &report.Printed{Found: m.Strict().Text(p.Found), YAML: m.Strict().Text(p.YAML)}
	}
	for _, s := range []*string{&e.Found, &e.Hint, &e.Stdout, &e.Stderr, &e.Line, &e.Warning} {
		*s = m.Text(*s)
	}
	if l := e.Leftover; l != nil {
		e.Leftover = &report.Leftover{Since: l.Since, Task: m.Text(l.Task), Source: m.Text(l.Source)}
	}
	e.Edits = slices.Clone(e.Edits)
	for i, edit := range e.Edits {
		e.Edits[i].Path = m.Text(edit.Path)
	}
	e.Err = m.Error(e.Err)
	reporttext.Censor(e, m.Text)
	e.Steps = slices.Clone(e.Steps)
	for i, s := range e.Steps {
		s.Was, s.Want = m.Sides(s.Was, s.Want)
		s.Field, s.Expect, s.Path = m.Text(s.Field), m.Text(s.Expect), m.Text(s.Path)
		s.Summary.Planned, s.Summary.Done = m.Text(s.Summary.Planned), m.Text(s.Summary.Done)
		e.Steps[i] = s
	}
}
