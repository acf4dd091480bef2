// Package oldcontent remembers the steps that have run with the old content of a local file.
//
// A program's cache outlives a run. The next run then sends the same content, but changes no file, so it has
// nothing to compare the steps with.
package oldcontent

import (
	"maps"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

// Use is the old content of a file in a step.
type Use struct {
	Line    string // that has added the step
	File    cachedfile.Original
	Refused bool // it has failed a run
}

// Uses has those of several steps, by a digest of each step.
type Uses map[string]Use

// DropRestored removes the uses whose file has that content again.
func (u Uses) DropRestored() {
	restored := map[cachedfile.Original]bool{} // many hosts may share a large file
	for key, use := range u {
		if _, known := restored[use.File]; !known {
			restored[use.File] = use.File.IsCurrent()
		}
		if restored[use.File] {
			delete(u, key)
		}
	}
}

// Memory keeps the uses of earlier runs. The zero value is ready, and a nil one keeps nothing. It is safe for
// concurrent use.
type Memory struct {
	mu   sync.Mutex
	uses Uses
}

// Add takes the uses of a run. A step that was refused stays so.
func (m *Memory) Add(uses Uses) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.uses == nil {
		m.uses = Uses{}
	}
	for key, use := range uses {
		if !m.uses[key].Refused {
			m.uses[key] = use
		}
	}
}

// Recall forgets the uses whose file has been restored, and returns a copy of the others.
func (m *Memory) Recall() Uses {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.uses.DropRestored()
	return maps.Clone(m.uses)
}
