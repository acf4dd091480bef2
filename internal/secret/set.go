// Package secret recognizes secrets by name or type, collects them, and masks them in text.
package secret

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Set is a growing set of secrets. The zero value is empty. It is safe for concurrent use.
type Set struct {
	// Outer, if not nil, gets every secret that is added: it is the set of something that
	// outlives this one, as a job outlives its runs. Set it before the first use.
	Outer *Set

	mu       sync.Mutex
	certain  group
	inferred group     // see [Set.Infer]
	both     *matcher  // nil until it is needed, and after either group has grown
	lists    []*func() // each adds what is new in a list that the set follows
	blind    atomic.Bool
}

// group is the secrets of one kind.
type group struct {
	values  []string
	has     map[string]bool
	trimmed Index    // for [Masker.replaced]
	matcher *matcher // nil until the first use
	matched int      // how many of the values it finds
}

// add reports whether a secret was new.
func (g *group) add(secrets []string) (grown bool) {
	if g.has == nil {
		g.has = map[string]bool{}
	}
	for _, secret := range secrets {
		if secret != "" && !g.has[secret] {
			g.has[secret] = true
			g.values = append(g.values, secret)
			g.trimmed.Add(strings.TrimSpace(secret))
			grown = true
		}
	}
	return grown
}

// current returns a matcher for all values, given the forms of one.
func (g *group) current(formsOf func(string) []string) *matcher {
	if g.matcher == nil {
		g.matcher = &matcher{}
	}
	var added []string
	for _, secret := range g.values[g.matched:] {
		added = append(added, formsOf(secret)...)
	}
	g.matcher, g.matched = g.matcher.with(added), len(g.values)
	return g.matcher
}

// Add adds secrets. It skips empty ones.
func (s *Set) Add(secrets ...string) {
	if s.Outer != nil {
		s.Outer.Add(secrets...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.certain.add(secrets) {
		s.both = nil
	}
}

// Infer adds lines that are only taken for secrets, because of a variable's name or no_log; see
// [Evidence.Secrets]. Which of them a run knows depends on its mode and on timing. So they are masked in
// what is shown, but [Set.Certain] and [Set.All] leave them out.
func (s *Set) Infer(lines ...string) {
	if s.Outer != nil {
		s.Outer.Infer(lines...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inferred.add(lines) {
		s.both = nil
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
	return slices.Clip(s.certain.values)
}

// HideAll makes [Set.Text] hide everything from now on, because some secrets are not known.
func (s *Set) HideAll() { s.blind.Store(true) }

// Text returns the text without the secrets: whole, line by line, escaped, and in the
// usual encodings.
func (s *Set) Text(text string) string { return Masker{s, true}.Text(text) }

// Sides masks both sides of a diff; see [Masker.Sides].
func (s *Set) Sides(was, want string) (shownWas, shownWant string) {
	return Masker{s, true}.Sides(was, want)
}

// Certain returns a masker that ignores the inferred secrets. It is for text that goes into a digest, or that
// a later task may read.
func (s *Set) Certain() Masker { return Masker{set: s} }

// Masker masks the secrets of a set.
type Masker struct {
	set      *Set
	inferred bool // those count too
}

// Text is like [Set.Text].
func (m Masker) Text(text string) string {
	if text == "" {
		return ""
	}
	m.set.Refresh()
	if m.set.blind.Load() {
		return Placeholder
	}
	return m.matcher().replace(text)
}

func (m Masker) matcher() *matcher {
	s := m.set
	s.mu.Lock()
	defer s.mu.Unlock()
	certain := s.certain.current(forms)
	if !m.inferred || len(s.inferred.values) == 0 {
		return certain
	}
	if s.both == nil { // in one pass, since a secret may contain one of the other group
		s.both = certain.union(s.inferred.current(inferredForms))
	}
	return s.both
}
