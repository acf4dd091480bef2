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
)

// Tally is the work of a build, by the lines that have added it.
type Tally []Line

// Line is what one line of Go code has added, or the facts that the build has asked for.
type Line struct {
	Place   string // may be empty
	Title   string // of its first step
	BuiltIn bool
	Steps   int // on all hosts

	Texts map[string][]string // the values in its steps, by host

	Kind func() Kind // that the tasks of its first host have in common; may be nil
}

// Kind says what a repetition does to a host.
type Kind int

// The kinds.
const (
	Other  Kind = iota // it may be harmless, as for a list of packages
	File               // a repeated value is in the file
	Script             // a repeated step runs twice
)

func (l Line) key() string { return cmp.Or(l.Place, l.Title) }

// find returns the zero value if the build has no such line.
func (t Tally) find(l Line) Line {
	i := slices.IndexFunc(t, func(other Line) bool { return other.key() == l.key() })
	if i < 0 {
		return Line{}
	}
	return t[i]
}

// Same reports whether two builds have the same lines, with the same words.
func Same(a, b Tally) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(l Line) bool { return !changeOf(l, b.find(l)).isNone() })
}

// Difference is a line whose work depends on earlier builds.
type Difference struct {
	Line
	Grows   bool // otherwise work is missing
	Certain bool // the hosts would get a wrong result
}

// String describes it, with a hint.
func (d Difference) String() string {
	what := "is missing or incomplete after the first call of Build"
	if d.Grows {
		what = "gets more tasks or values with each call of Build"
	}
	if d.BuiltIn || d.Place == "" {
		return fmt.Sprintf("%s %s; %s", d.Title, what, Hint)
	}
	return fmt.Sprintf("%s: the work of this line, such as %s, %s; %s", d.Place, d.Title, what, Hint)
}

// Hint says how to fix such a recipe.
const Hint = "Build runs several times, so keep its state in local variables"

// Comparison has the first two builds of a job.
type Comparison struct {
	First, Second Tally

	// MayBeEdited says that the program has had control in between, so it may have removed work on purpose.
	MayBeEdited bool

	Build func() (Tally, error) // makes one more
}

// Difference returns the worst, or nil. It only builds to confirm one that may do harm, since each build adds more.
func (c Comparison) Difference() (*Difference, error) {
	if changeOf(c.First.total(), c.Second.total()).isNone() { // in another order, a task that two lines add is from the other
		return nil, nil
	}
	var grown, harmful, lost []Line
	for _, l := range c.First {
		now := c.Second.find(l)
		switch change := changeOf(l, now); {
		case change.isLoss():
			lost = append(lost, l)
		case change.onlyGains() && now.isHarmedBy(change):
			harmful = append(harmful, now)
		case change.onlyGains():
			grown = append(grown, now)
		}
	}
	found, err := c.confirmGrowth(harmful)
	if found != nil || err != nil {
		return found, err
	}
	if len(lost) > 0 {
		return c.confirmLoss(lost)
	}
	if len(grown) == 0 || c.MayBeEdited {
		return nil, nil
	}
	return &Difference{Line: grown[0], Grows: true}, nil
}

// total returns all work as one line.
func (t Tally) total() Line {
	all := Line{Texts: map[string][]string{}}
	for _, l := range t {
		all.Steps += l.Steps
		for host, texts := range l.Texts {
			all.Texts[host] = append(all.Texts[host], texts...)
		}
	}
	return all
}

// isHarmedBy reports whether a gain, if it repeats the line's work, gives a host a wrong result.
func (l Line) isHarmedBy(gain change) bool {
	if l.Kind == nil {
		return false
	}
	if gain.steps > 0 {
		return l.Kind() == Script
	}
	return l.Kind() == File
}

// confirmGrowth builds only a few times, since a list may double each time.
func (c Comparison) confirmGrowth(suspects []Line) (*Difference, error) {
	before, now := c.Second, c.Second
	for i := 0; i < 3 && len(suspects) > 0; i++ {
		next, err := c.Build()
		if err != nil {
			return nil, err
		}
		before, now = now, next
		suspects = slices.DeleteFunc(suspects, func(l Line) bool { return !changeOf(before.find(l), now.find(l)).onlyGains() })
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	l := suspects[0]
	last := changeOf(before.find(l), now.find(l))
	return &Difference{Line: l, Grows: true, Certain: last.steps > 0 || !last.hasNewWords}, nil
}

// confirmLoss expects all later builds to be like the second.
func (c Comparison) confirmLoss(suspects []Line) (*Difference, error) {
	hasOtherWork := slices.ContainsFunc(c.Second, func(l Line) bool { return l.Steps > c.First.find(l).Steps })
	certain := !c.MayBeEdited && !hasOtherWork
	tries := 5
	if certain {
		tries = 100 // a map of two keys keeps its usual order for that long once in 600,000 times
	}
	for i := 0; i < tries && len(suspects) > 0; i++ {
		next, err := c.Build()
		if err != nil {
			return nil, err
		}
		suspects = slices.DeleteFunc(suspects, func(l Line) bool { return !changeOf(c.Second.find(l), next.find(l)).isNone() })
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	return &Difference{Line: suspects[0], Certain: certain}, nil
}
