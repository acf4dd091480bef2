package secret

import (
	"slices"
	"sort"
	"strings"
)

// matcher finds the forms of secrets in text, however their characters are escaped.
type matcher struct {
	// Each run is sorted, so that forms with a common prefix are adjacent. Each has at least twice as
	// many as the next, so there are few, and a new secret seldom moves the forms of earlier ones.
	runs [][]string

	// starts has a bit for each pair of bytes that a match can begin with. It rules out
	// most positions without a search.
	starts [256][4]uint64
}

// with returns a matcher that also finds these forms. The receiver, which may be in use, stays as it is.
func (old *matcher) with(forms []string) *matcher {
	if len(forms) == 0 {
		return old
	}
	m := &matcher{starts: old.starts}
	allow := func(first, second byte) { m.starts[first][second/64] |= 1 << (second % 64) }
	all := [4]uint64{^uint64(0), ^uint64(0), ^uint64(0), ^uint64(0)}
	for _, form := range forms {
		if form[0] == ' ' {
			m.starts['+'] = all
		}
		allow(form[0], form[1])
		for _, lead := range []byte(leads) {
			allow(form[0], lead)
		}
	}
	for _, lead := range []byte(`\&%`) { // these escapes may stand for any character
		m.starts[lead] = all
	}
	kept := old.runs
	for ; len(kept) > 0 && len(kept[len(kept)-1]) < 2*len(forms); kept = kept[:len(kept)-1] {
		forms = append(forms, kept[len(kept)-1]...)
	}
	slices.Sort(forms)
	m.runs = append(slices.Clip(kept), slices.Compact(forms))
	return m
}

// union returns a matcher that finds the forms of both. It cannot be extended.
func (m *matcher) union(other *matcher) *matcher {
	both := &matcher{runs: slices.Concat(m.runs, other.runs)}
	for first := range both.starts {
		for i := range both.starts[first] {
			both.starts[first][i] = m.starts[first][i] | other.starts[first][i]
		}
	}
	return both
}

// replace masks the leftmost matches, and of those the longest: one secret may be a
// prefix of another. Masking twice changes nothing, even if a secret is "secret".
func (m *matcher) replace(text string) string {
	if len(m.runs) == 0 {
		return text
	}
	var out strings.Builder
	s := search{text: text}
	copied := 0
	for at := 0; at+1 < len(text); {
		end := at
		if second := text[at+1]; m.starts[text[at]][second/64]&(1<<(second%64)) != 0 {
			for _, forms := range m.runs {
				end = max(end, s.longest(forms, at))
			}
		}
		switch kept := placeholder(text[at:]); {
		case end <= at+kept:
			at += max(kept, 1)
		default:
			out.WriteString(text[copied:at] + Placeholder)
			at, copied = end, end
		}
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// placeholder returns the length of the placeholder that the text begins with, or 0.
func placeholder(text string) int {
	if text[0] == '(' {
		for _, p := range []string{Placeholder, former} {
			if strings.HasPrefix(text, p) {
				return len(p)
			}
		}
	}
	return 0
}

// search is the state of one replace.
type search struct {
	text string
	todo []attempt

	// readings are cached by the next few bytes, because text with many escapes repeats them.
	readings map[string][]reading
}

// attempt is a partial match: the text up to at reads as the first matched bytes of
// all the forms.
type attempt struct {
	forms       []string
	matched, at int
}

// longest returns the end of the longest match that begins at from, or from.
func (s *search) longest(forms []string, from int) (end int) {
	type state struct {
		form        *string
		matched, at int
	}
	var tried map[state]bool // a run of backslashes can be read in very many ways
	end, s.todo = from, append(s.todo[:0], attempt{forms, 0, from})
	for len(s.todo) > 0 {
		a := s.todo[len(s.todo)-1]
		s.todo = s.todo[:len(s.todo)-1]
		if len(a.forms[0]) == a.matched {
			end = max(end, a.at)
		}
		if a.at == len(s.text) {
			continue
		}
		if !mayEscape(s.text[a.at]) {
			s.advance(a, reading{s.text[a.at : a.at+1], 1})
			continue
		}
		if a.matched > 0 {
			here := state{&a.forms[0], a.matched, a.at}
			if tried[here] {
				continue
			} else if tried == nil {
				tried = map[state]bool{}
			}
			tried[here] = true
		}
		for _, r := range s.readingsAt(a.at) {
			s.advance(a, r)
		}
	}
	return end
}

// advance continues an attempt with the forms that have this character next.
func (s *search) advance(a attempt, r reading) {
	next := func(i int) string { form := a.forms[i]; return form[a.matched:min(len(form), a.matched+len(r.char))] }
	from := sort.Search(len(a.forms), func(i int) bool { return next(i) >= r.char })
	n := sort.Search(len(a.forms)-from, func(i int) bool { return next(from+i) != r.char })
	if n > 0 {
		s.todo = append(s.todo, attempt{a.forms[from : from+n], a.matched + len(r.char), a.at + r.size})
	}
}

func (s *search) readingsAt(at int) []reading {
	const longestEscape, mostCached = 128, 1 << 10
	window := s.text[at:min(len(s.text), at+longestEscape)]
	all, ok := s.readings[window]
	if !ok {
		if s.readings == nil || len(s.readings) == mostCached {
			s.readings = map[string][]reading{}
		}
		all = readings(window, layers)
		s.readings[window] = all
	}
	return all
}
