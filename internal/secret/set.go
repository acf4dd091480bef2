// Package secret recognizes secrets by name or type, collects them, and masks them in text.
package secret

import (
	"slices"
	"sync"
	"sync/atomic"
)

// Set is a growing set of secrets. The zero value is empty. It is safe for concurrent use.
type Set struct {
	// Outer, if not nil, gets every secret that is added: it is the set of something that
	// outlives this one, as a job outlives its runs. Set it before the first use.
	Outer *Set

	mu      sync.Mutex
	values  []string
	has     map[string]bool
	matcher *matcher  // nil until the first use
	matched int       // how many of the values it finds
	lists   []*func() // each adds what is new in a list that the set follows
	blind   atomic.Bool
}

// Add adds secrets. It skips empty ones.
func (s *Set) Add(secrets ...string) {
	if s.Outer != nil {
		s.Outer.Add(secrets...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.has == nil {
		s.has = map[string]bool{}
	}
	for _, secret := range secrets {
		if secret != "" && !s.has[secret] {
			s.has[secret], s.values = true, append(s.values, secret)
		}
	}
}

// Follow adds the secrets of a list that only grows, before each use of the set. It is for
// what outlives a run, such as a store. Stop reads the list a last time.
func Follow[S any](s *Set, list func() []S, reveal func(S) string) (stop func()) {
	var seen atomic.Int64
	return s.poll(func() {
		if all := list(); int64(len(all)) != seen.Load() {
			s.Add(Convert(all, reveal)...)
			seen.Store(int64(len(all)))
		}
	})
}

// FollowTail is like [Follow] for a list that only grows at its end. It reads each secret once, so
// the length of the list does not slow down masking unless the list is copied for each call.
func FollowTail[S ~string](s *Set, list func() []S) (stop func()) {
	var seen atomic.Int64
	return s.poll(func() {
		from := seen.Load() // first, so that it is never beyond the list
		if added := list()[from:]; len(added) > 0 {
			s.Add(Convert(added, func(secret S) string { return string(secret) })...)
			seen.Store(from + int64(len(added)))
		}
	})
}

// poll calls add before each use of the set, and a last time when it is stopped.
func (s *Set) poll(add func()) (stop func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lists = append(s.lists, &add)
	return func() {
		add()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.lists = slices.DeleteFunc(slices.Clone(s.lists), func(f *func()) bool { return f == &add }) // Refresh may be reading it
	}
}

// Convert converts secrets from one representation to another.
func Convert[From, To any](secrets []From, convert func(From) To) (all []To) {
	for _, secret := range secrets {
		all = append(all, convert(secret))
	}
	return all
}

// Refresh adds what is new in the lists that the set follows.
func (s *Set) Refresh() {
	s.mu.Lock()
	lists := s.lists
	s.mu.Unlock()
	for _, add := range lists {
		(*add)()
	}
}

// All returns the secrets in the order in which they were added. Callers must not modify it.
func (s *Set) All() []string {
	s.Refresh()
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clip(s.values)
}

// HideAll makes [Set.Text] hide everything from now on, because some secrets are not known.
func (s *Set) HideAll() { s.blind.Store(true) }

// Text returns the text without the secrets: whole, line by line, escaped, and in the
// usual encodings.
func (s *Set) Text(text string) string {
	if text == "" {
		return ""
	}
	s.Refresh()
	if s.blind.Load() {
		return Placeholder
	}
	return s.current().replace(text)
}

func (s *Set) current() *matcher {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.matcher == nil {
		s.matcher = &matcher{}
	}
	var added []string
	for _, secret := range s.values[s.matched:] {
		added = append(added, forms(secret)...)
	}
	s.matcher, s.matched = s.matcher.with(added), len(s.values)
	return s.matcher
}
