// Package pyregexp implements the regular expressions of Python's re module, which
// playbooks are written for: unlike Go's, they have lookaround and backreferences.
//
// The engine backtracks, so every search has a time limit. Errors never quote the pattern
// or the text, because either may be secret.
package pyregexp

import (
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dlclark/regexp2/v2"
)

// Flags change the meaning of a pattern. Combine them with |.
type Flags int

// The flags, with the letters that set them inside a pattern.
const (
	IgnoreCase Flags = 1 << iota // i
	Multiline                    // m
	DotAll                       // s
	Verbose                      // x
	ASCII                        // a
)

const (
	timeLimit = 10 * time.Second
	maxStack  = 16 << 20 // words; (.|\n)* needs several for each character
	maxResult = 1 << 30  // bytes
)

// ErrTooSlow is the error of a search that exceeds its limit of time or memory.
var ErrTooSlow = errors.New("the regular expression is too slow for this text")

// Regexp is a compiled pattern. It is safe for concurrent use.
type Regexp struct {
	source string
	groups int
	names  map[string]int
	limit  time.Duration
	needle string // see [needle]

	anywhere, atStart, whole, nonEmpty engine
}

type engine func() (*regexp2.Regexp, error)

// Compile parses a pattern.
func Compile(pattern string, flags Flags) (*Regexp, error) {
	return compile(pattern, flags, timeLimit)
}

func compile(pattern string, flags Flags, limit time.Duration) (*Regexp, error) {
	t := translator{rest: pattern, global: flags, names: map[string]int{}}
	translated, err := t.translate()
	if err != nil {
		return nil, err
	}
	between := func(prefix, suffix string) engine {
		return sync.OnceValues(func() (*regexp2.Regexp, error) {
			re, err := regexp2.Compile(prefix+translated+suffix, regexp2.OptionMaxBacktrackingStackSize(maxStack))
			if err != nil {
				return nil, invalid("check its repetitions, ranges and groups")
			}
			re.MatchTimeout = limit
			return re, nil
		})
	}
	re := &Regexp{
		source: pattern, groups: t.groups, names: t.names, limit: limit, needle: needle(pattern, t.global),
		anywhere: between("", ""), atStart: between(`\A`, ""), whole: between(`\A`, `\z`), nonEmpty: between(`\G`, `(?!\G)`),
	}
	if _, err := re.anywhere(); err != nil {
		return nil, err
	}
	return re, nil
}

// String returns the pattern.
func (re *Regexp) String() string { return re.source }

// Groups returns the number of capturing groups.
func (re *Regexp) Groups() int { return re.groups }

// GroupIndex returns the number of a named group, and whether it exists.
func (re *Regexp) GroupIndex(name string) (int, bool) {
	i, ok := re.names[name]
	return i, ok
}

// Names returns the names of the groups that have one, in the pattern's order.
func (re *Regexp) Names() []string {
	return slices.SortedFunc(maps.Keys(re.names), func(a, b string) int { return re.names[a] - re.names[b] })
}

// Search returns the first match in s, or nil.
func (re *Regexp) Search(s string) (*Match, error) {
	if !strings.Contains(s, re.needle) {
		return nil, nil
	}
	return re.find(re.anywhere, newSubject(s), 0)
}

// Match returns the match at the start of s, or nil.
func (re *Regexp) Match(s string) (*Match, error) { return re.find(re.atStart, newSubject(s), 0) }

// FullMatch returns the match that covers all of s, or nil.
func (re *Regexp) FullMatch(s string) (*Match, error) { return re.find(re.whole, newSubject(s), 0) }

// All yields the matches that do not overlap, or an error as its last item. Unlike in Go,
// an empty match may directly follow another match.
func (re *Regexp) All(s string) iter.Seq2[*Match, error] {
	return func(yield func(*Match, error) bool) {
		text, deadline := newSubject(s), time.Now().Add(re.limit)
		m, err := re.find(re.anywhere, text, 0)
		for m != nil {
			if !yield(m, nil) {
				return
			}
			if m, err = re.after(m); m != nil && time.Now().After(deadline) {
				m, err = nil, ErrTooSlow
			}
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

func (re *Regexp) after(m *Match) (*Match, error) {
	at := m.spans[1]
	if m.spans[0] == at {
		if longer, err := re.find(re.nonEmpty, m.text, at); longer != nil || err != nil || at == len(m.text.runes) {
			return longer, err
		}
		at++
	}
	return re.find(re.anywhere, m.text, at)
}

func (re *Regexp) find(e engine, text *subject, at int) (m *Match, err error) {
	compiled, err := e()
	if err != nil {
		return nil, err
	}
	err = compiled.FindRunesMatches(text.runes, at, func(view regexp2.MatchView) bool {
		m = &Match{re: re, text: text, spans: make([]int, 0, 2*re.groups+2)}
		for i := range re.groups + 1 {
			start, length, ok := view.GroupRange(i)
			if !ok {
				start = -1
			}
			m.spans = append(m.spans, start, start+length)
		}
		return false
	})
	if err != nil {
		return nil, ErrTooSlow
	}
	return m, nil
}

// FindAll returns the matches that do not overlap.
func (re *Regexp) FindAll(s string) (all []*Match, err error) {
	for m, err := range re.All(s) {
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// Sub replaces the first count matches, or all if count is 0, and returns how many it
// replaced. The replacement may have escapes such as \n, \1 and \g<name>.
func (re *Regexp) Sub(replacement, s string, count int) (result string, replaced int, err error) {
	template, err := re.Template(replacement)
	if err != nil {
		return "", 0, err
	}
	return re.SubFunc(template.Expand, s, count)
}

// SubFunc is like [Regexp.Sub], but a function computes each replacement.
func (re *Regexp) SubFunc(replace func(*Match) string, s string, count int) (result string, replaced int, err error) {
	var out strings.Builder
	done := 0
	for m, err := range re.All(s) {
		if err != nil {
			return "", 0, err
		}
		if count < 0 {
			break
		}
		start, end := m.Span(0)
		out.WriteString(s[done:start])
		out.WriteString(replace(m))
		if out.Len() > maxResult {
			return "", 0, errors.New("the result of the replacement is too large")
		}
		done, replaced = end, replaced+1
		if replaced == count {
			break
		}
	}
	return out.String() + s[done:], replaced, nil
}

// Split cuts s at the first count matches, or at all if count is 0. The text of the
// pattern's groups stands between the pieces.
func (re *Regexp) Split(s string, count int) (pieces []string, err error) {
	done, cuts := 0, 0
	for m, err := range re.All(s) {
		if err != nil {
			return nil, err
		}
		start, end := m.Span(0)
		pieces = append(pieces, s[done:start])
		for i := range re.groups {
			pieces = append(pieces, m.Group(i+1))
		}
		done, cuts = end, cuts+1
		if cuts == count {
			break
		}
	}
	return append(pieces, s[done:]), nil
}

// Escape returns a pattern that matches s literally.
func Escape(s string) string {
	var out strings.Builder
	for i := range len(s) {
		if strings.IndexByte("()[]{}?*+-|^$\\.&~# \t\n\r\v\f", s[i]) >= 0 {
			out.WriteByte('\\')
		}
		out.WriteByte(s[i])
	}
	return out.String()
}
