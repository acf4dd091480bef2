// Package secret recognizes secrets by name or type, collects them, and masks them in text.
//
// The subpackages encrypt, hash and pass on secrets. They import only the packages of diag and text.
// The store of secrets is recipes/secrets.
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
	strict   *matcher  // the same for [Set.Strict]
	lists    []*func() // each adds what is new in a list that the set follows
	blind    atomic.Bool
}

// group is the certain secrets, or the inferred ones.
type group struct {
	all, strict list            // the latter lacks those that are only printable
	isStrict    map[string]bool // has all as keys
	trimmed     Index           // for [Masker.replaced]
}

// add reports whether a secret was new, or has ceased to be printable.
func (g *group) add(secrets []string, strict bool) (grown bool) {
	if g.isStrict == nil {
		g.isStrict = map[string]bool{}
	}
	for _, secret := range secrets {
		wasStrict, known := g.isStrict[secret]
		if secret == "" || wasStrict || known && !strict {
			continue
		}
		g.isStrict[secret] = strict
		grown = true
		if strict {
			g.strict.values = append(g.strict.values, secret)
		}
		if !known {
			g.all.values = append(g.all.values, secret)
			g.trimmed.Add(strings.TrimSpace(secret))
		}
	}
	return grown
}

// selected returns all secrets, or only the strict ones. If those are the same, they share a matcher.
func (g *group) selected(strict bool) *list {
	if strict && len(g.strict.values) < len(g.all.values) {
		return &g.strict
	}
	return &g.all
}

// list is secrets in the order in which they were added.
type list struct {
	values  []string
	matcher *matcher // nil until the first use
	matched int      // how many of the values it finds
}

// current returns a matcher for all values, given the forms of one.
func (l *list) current(formsOf func(string) []string) *matcher {
	if l.matcher == nil {
		l.matcher = &matcher{}
	}
	var added []string
	for _, secret := range l.values[l.matched:] {
		added = append(added, formsOf(secret)...)
	}
	l.matcher, l.matched = l.matcher.with(added), len(l.values)
	return l.matcher
}

// Add adds secrets of the kind [Declared].
func (s *Set) Add(secrets ...string) { s.AddAs(Declared, secrets...) }

// Infer adds lines of the kind [NoLog]; see [Evidence.Secrets]. Which of them a run knows depends on its mode
// and on timing. So they are masked in what is shown, but [Set.Certain] and [Set.All] leave them out.
func (s *Set) Infer(lines ...string) { s.AddAs(NoLog, lines...) }

// AddAs adds secrets of a kind. It skips empty ones.
func (s *Set) AddAs(k Kind, secrets ...string) {
	if s.Outer != nil {
		s.Outer.AddAs(k, secrets...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	to := &s.inferred
	if k.Certain() {
		to = &s.certain
	}
	if to.add(secrets, !k.Printable()) {
		s.both = nil
		s.strict = nil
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
func FollowTail[S ~string](s *Set, list func() []S) (stop func()) { return followTail(s, list, s.Add) }

// FollowInferred is like [FollowTail] for secrets that digests must not depend on; see [Set.Infer].
func FollowInferred(s *Set, list func() []string) (stop func()) {
	return followTail(s, list, func(secrets ...string) {
		for _, secret := range secrets {
			s.Infer(secret)
			s.Infer(lines(secret)...)
		}
	})
}

func followTail[S ~string](s *Set, list func() []S, add func(...string)) (stop func()) {
	var seen atomic.Int64
	return s.poll(func() {
		from := seen.Load() // first, so that it is never beyond the list
		if added := list()[from:]; len(added) > 0 {
			add(Convert(added, func(secret S) string { return string(secret) })...)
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
	return slices.Clip(s.certain.all.values)
}

// HideAll makes [Set.Text] hide everything from now on, because some secrets are not known.
func (s *Set) HideAll() { s.blind.Store(true) }

// Text returns the text without the secrets: whole, line by line, escaped, and in the
// usual encodings.
func (s *Set) Text(text string) string { return Masker{set: s, inferred: true}.Text(text) }

// Sides masks both sides of a diff; see [Masker.Sides].
func (s *Set) Sides(was, want string) (shownWas, shownWant string) {
	return Masker{set: s, inferred: true}.Sides(was, want)
}

// Certain returns a masker that ignores the inferred secrets. It is for text that goes into a digest, or that
// a later task may read.
func (s *Set) Certain() Masker { return Masker{set: s} }

// Strict returns a masker that ignores the printable secrets. It is for what an author prints on purpose.
func (s *Set) Strict() Masker { return Masker{set: s, inferred: true, strict: true} }

// Masker masks the secrets of a set.
type Masker struct {
	set      *Set
	inferred bool // those count too
	strict   bool // the printable ones do not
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
	certain := s.certain.selected(m.strict).current(forms)
	inferred := s.inferred.selected(m.strict)
	if !m.inferred || len(inferred.values) == 0 {
		return certain
	}
	both := &s.both
	if m.strict {
		both = &s.strict
	}
	if *both == nil { // in one pass, since a secret may contain one of the other group
		*both = certain.union(inferred.current(inferredForms))
	}
	return *both
}
