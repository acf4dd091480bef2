// Package stalecaches remembers the runs that have failed because a recipe's cache had an old local file.
//
// A cache outlives a run. A retry then sends the same content, but it changes no file, so it has nothing to
// compare its steps with.
package stalecaches

import (
	"maps"
	"slices"
	"sync"
)

// Memory keeps the latest refusal for each path. The zero value is ready, and a nil one keeps nothing. It is safe
// for concurrent use.
type Memory struct {
	mu     sync.Mutex
	byPath map[string]Refusal
}

// Add takes a refusal, which the caller must not change afterwards.
func (m *Memory) Add(r Refusal) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byPath == nil {
		m.byPath = map[string]Refusal{}
	}
	m.byPath[r.file.Path()] = r
}

// Forget removes the refusal for a real path, if there is one.
func (m *Memory) Forget(path string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.byPath, path)
}

// IsEmpty reports whether it has no refusal.
func (m *Memory) IsEmpty() bool {
	if m == nil {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.byPath) == 0
}

// Repeated returns the sorted paths whose old content a run has sent again, and those for which it may have.
// It leaves out a file that has that content again, and forgets a refusal once its steps have new content.
func (m *Memory) Repeated(later Run) (certain, possible []string) {
	if m == nil {
		return nil, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, path := range slices.Sorted(maps.Keys(m.byPath)) {
		r := m.byPath[path]
		r.file = r.file.Refreshed()
		m.byPath[path] = r
		switch v := r.judge(later); {
		case v == replaced:
			delete(m.byPath, path)
		case r.file.IsUndone():
		case v == repeated:
			certain = append(certain, path)
		case v == maybeRepeated:
			possible = append(possible, path)
		}
	}
	return certain, possible
}
