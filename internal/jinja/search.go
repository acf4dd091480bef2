package jinja

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"
)

// metered is a regular expression whose searches count against a budget. Go's engine is
// linear in both the text and the expression, but their product can take hours.
type metered struct {
	*regexp.Regexp
	size   int // instructions
	budget *Budget
}

func (b *Budget) meter(re *regexp.Regexp) metered {
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	check(err)
	program, err := syntax.Compile(tree.Simplify())
	check(err)
	return metered{re, len(program.Inst), b}
}

// within returns the expression between a prefix and a suffix.
func (m metered) within(prefix, suffix string) metered {
	var err error
	if m.Regexp, err = regexp.Compile(prefix + m.String() + suffix); err != nil {
		panic(failf("the regular expression is not supported"))
	}
	return m
}

// meteredText charges for each character that a search reads.
type meteredText struct {
	text *strings.Reader
	re   metered
}

func (t meteredText) ReadRune() (rune, int, error) {
	t.re.budget.step(t.re.size)
	return t.text.ReadRune()
}

// find returns the positions of the first match and its groups, or nil.
func (m metered) find(s string) []int {
	return m.FindReaderSubmatchIndex(meteredText{strings.NewReader(s), m})
}

// searcher returns a function that finds a match from an offset on. With exact, it is the
// longest one that starts there.
func (m metered) searcher(s string, exact bool) func(int) []int {
	anchor := ""
	if exact {
		anchor = `\A`
	}
	first, later := m.within(anchor+`(`, `)`), m.within(anchor+`(?s:.)(`, `)`) // ^ and \b look at the previous character
	if exact {
		first.Longest()
		later.Longest()
	}
	return func(at int) []int {
		re, start := first, 0
		if at > 0 {
			_, size := utf8.DecodeLastRuneInString(s[:at])
			re, start = later, at-size
		}
		found := re.find(s[start:])
		if found == nil {
			return nil
		}
		for i := range found {
			if found[i] >= 0 {
				found[i] += start
			}
		}
		return found[2:]
	}
}

// matches returns the positions of all matches and their groups. Unlike Go, Python also
// finds an empty match right after another match.
func (m metered) matches(s string) (all [][]int) {
	reserve(int64(len(s)), valueBytes*(1+m.NumSubexp()))
	next, longest := m.searcher(s, false), m.searcher(s, true)
	for at := 0; at <= len(s); {
		found := next(at)
		if found == nil {
			break
		}
		if all, at = append(all, found), found[1]; found[0] < at {
			continue
		}
		if longest(at)[1] > at {
			panic(failf("a regular expression that prefers an empty match to a longer one is not supported"))
		}
		_, size := utf8.DecodeRuneInString(s[at:])
		at += max(1, size)
	}
	return all
}
