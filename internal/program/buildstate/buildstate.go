// Package buildstate finds a recipe whose Build depends on its earlier calls, as when it appends to a field, or notes
// in a map which hosts it has seen. Only a later build runs, so hosts would get repeated values, or miss work.
//
// It compares two builds that have the same facts and results. Those may also differ by the clock, by chance or by the
// order of a map. But such a value replaces another, whereas state only adds, only removes, or counts.
package buildstate

import (
	"cmp"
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
