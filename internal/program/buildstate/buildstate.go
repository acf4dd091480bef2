// Package buildstate finds a recipe whose Build depends on its earlier calls, as when it appends to a field, or notes
// in a map which hosts it has seen. Only a later build runs, so hosts would get repeated values, or miss work.
//
// It compares the first two builds of a job, which have the same input. Those may also differ by the clock, by chance or by
// the order of a map. But such a value replaces another, whereas state only adds or only removes.
package buildstate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Tally is the work of a build, by the lines that have added it.
type Tally []Line

// Line is what one line of Go code has added, or a fact that the build has asked for.
type Line struct {
	Place   string // may be empty
	Title   string // of its first step
	BuiltIn bool
	Steps   int // on all hosts

	// Content is that of the steps of its first host. The others are left out, since they would slow down every run.
	Content stepid.Content
	Host    string
}

// Add takes a step of the line's first host.
func (l *Line) Add(title string, content stepid.Content) {
	l.Title = cmp.Or(l.Title, title)
	l.Content.Texts = append(l.Content.Texts, content.Texts...)
}

func (l Line) key() string { return cmp.Or(l.Place, l.Title) }

// Difference is a line that has other work in a later build.
type Difference struct {
	Line
	Repeats bool // otherwise work is missing
}

// String describes it, with a hint.
func (d Difference) String() string {
	what := "is missing or incomplete when Build is called again, so an earlier call seems to have used it up"
	if d.Repeats {
		what = "gets more of the same with each call of Build"
	}
	text := fmt.Sprintf("%s %s; %s", d.Title, what, Hint)
	if d.BuiltIn || d.Place == "" {
		return text
	}
	return d.Place + ": " + text
}

// Hint says how to fix such a recipe.
const Hint = "Build runs several times, so keep its state in local variables"

// Compare returns the first line whose work is repeated in the later build, or else the first that lacks some.
func Compare(earlier, later Tally) (Difference, bool) {
	for _, l := range earlier {
		if now := later.find(l); repeats(l, now) {
			return Difference{l, true}, true
		}
	}
	gains := func(l Line) bool { return l.Steps > earlier.find(l).Steps }
	if slices.ContainsFunc(later, gains) { // the work may have moved there
		return Difference{}, false
	}
	for _, l := range earlier {
		if now := later.find(l); !l.BuiltIn && lacks(l, now) {
			return Difference{l, false}, true
		}
	}
	return Difference{}, false
}

// Same reports whether two builds have the same lines, with the same words.
func Same(a, b Tally) bool {
	differs := func(l Line) bool {
		other := b.find(l)
		gained, lost := changedWords(l, other)
		return l.Steps != other.Steps || len(gained)+len(lost) > 0
	}
	return len(a) == len(b) && !slices.ContainsFunc(a, differs)
}

// Lasts reports whether more builds show the difference too, and so whether it comes from state. The order of a
// map may also drop or repeat a word, but not each time.
func (d Difference) Lasts(first, second Tally, build func() (Tally, error)) (bool, error) {
	tries := 40 // a map of two keys has its other order once in eight loops
	if d.Repeats {
		first = second
		tries = 2 // a list may double each time
	}
	for range tries {
		next, err := build()
		if err != nil {
			return false, err
		}
		then, now := first.find(d.Line), next.find(d.Line)
		if d.Repeats && !repeats(then, now) || !d.Repeats && !lacks(then, now) {
			return false, nil
		}
		if d.Repeats {
			first = next
		}
	}
	return true, nil
}

// find returns the zero value if the build has no such line.
func (t Tally) find(l Line) Line {
	i := slices.IndexFunc(t, func(other Line) bool { return other.key() == l.key() })
	if i < 0 {
		return Line{}
	}
	return t[i]
}

// repeats reports whether a line has more words than before, but no new ones.
func repeats(then, now Line) bool {
	gained, lost := changedWords(then, now)
	if len(gained) == 0 || len(lost) > 0 {
		return false
	}
	had := then.Content.ChangedWords(stepid.Content{})
	return !slices.ContainsFunc(gained, func(word string) bool { return had[word] == 0 })
}

func lacks(then, now Line) bool {
	gained, lost := changedWords(then, now)
	return now.Steps < then.Steps || len(lost) > 0 && len(gained) == 0
}

func changedWords(then, now Line) (gained, lost []string) {
	if then.Host != now.Host || slices.Equal(then.Content.Texts, now.Content.Texts) {
		return nil, nil
	}
	for word, change := range now.Content.ChangedWords(then.Content) {
		if change > 0 {
			gained = append(gained, word)
		} else if change < 0 {
			lost = append(lost, word)
		}
	}
	return gained, lost
}
