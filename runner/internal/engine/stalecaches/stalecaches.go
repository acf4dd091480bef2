// Package stalecaches remembers the runs that have failed because a recipe's cache had an old local file.
//
// A cache outlives a run. A retry then sends the same content, but it changes no file, so it has nothing to
// compare its steps with.
package stalecaches

import (
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Steps has the digests of some steps, by their lines. It ignores their hosts, since a retry may have fewer.
type Steps map[string]map[string]bool

// Add takes further steps.
func (s Steps) Add(steps []stepid.Step) {
	for _, step := range steps {
		if s[step.Line] == nil {
			s[step.Line] = map[string]bool{}
		}
		s[step.Line][step.Timeless().Sum()] = true
	}
}

// compare reports whether a later run has any of these steps, and whether it has another in place of one. A further
// step on a line is not enough for that, since a loop or another host may add it.
func (s Steps) compare(later Steps) (repeats, replaces bool) {
	for line, sums := range s {
		shared := 0
		for sum := range later[line] {
			if sums[sum] {
				shared++
			}
		}
		repeats = repeats || shared > 0
		replaces = replaces || shared < len(sums) && shared < len(later[line])
	}
	return repeats, replaces
}

// Refusal is why a run has failed.
type Refusal struct {
	File  cachedfile.Original
	Steps Steps // that have the old content
}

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
	m.byPath[r.File.Path()] = r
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

// Repeated takes the steps of a run, and returns the sorted paths whose refusal still holds for those. It forgets
// a refusal once one of its steps has other content, or its file has the old content again.
func (m *Memory) Repeated(ran Steps) (paths []string) {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, path := range slices.Sorted(maps.Keys(m.byPath)) {
		r := m.byPath[path]
		repeats, replaces := r.Steps.compare(ran)
		switch {
		case replaces, repeats && r.File.IsCurrent():
			delete(m.byPath, path)
		case repeats:
			paths = append(paths, path)
		}
	}
	return paths
}
