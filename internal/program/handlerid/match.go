package handlerid

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

const besidePrefix = "beside 1 " // with its version; the file of another marker follows

// Changes are what a run does to the markers of a host before a stage starts.
type Changes struct {
	SetAside []program.Record // the copies to write
	Restored []program.Record // the markers to write for the copies that are taken back
	Taken    []program.Record // those copies, which are removed last
}

// Match takes the markers of earlier runs, and the IDs of a stage's handlers and rolling updates by their names.
//
// A handler may need those that follow it, as a stop needs a start. So a copy lists the stage's other
// markers that were pending, and restores them too.
func Match(left []program.Record, declared map[string]ID) (c Changes) {
	for _, r := range left {
		if id := declared[r.Name]; id != nil {
			for _, note := range r.Notes {
				name := nameOfCopy(r.Name, note)
				if id.Disowns(note) && !has(left, name) && !has(c.SetAside, name) {
					notes := append([]string{note}, besideNotes(r, left, declared)...)
					c.SetAside = append(c.SetAside, program.Record{Name: name, Notes: notes, Origin: originOf(r)})
				}
			}
			continue
		}
		name, isCopy := Original(r)
		if !isCopy || !slices.ContainsFunc(r.Notes, declared[name].Owns) {
			continue
		}
		c.Taken = append(c.Taken, r)
		for _, name := range append([]string{name}, namesBeside(r)...) {
			if declared[name] != nil && !has(c.Restored, name) {
				c.Restored = append(c.Restored, program.Record{Name: name, Origin: r.Origin})
			}
		}
	}
	return c
}

func nameOfCopy(name, note string) string { return name + " [" + stepid.Short(note) + "]" }

// Original returns the name of the marker that a record is a copy of.
func Original(r program.Record) (name string, isCopy bool) {
	if len(r.Notes) == 0 || !IsNote(r.Notes[0]) {
		return "", false
	}
	return strings.CutSuffix(r.Name, nameOfCopy("", r.Notes[0]))
}

// originOf leaves out the task if several handlers share the marker, since it has notified only one of them.
func originOf(r program.Record) program.Origin {
	first := slices.IndexFunc(r.Notes, IsNote)
	if slices.ContainsFunc(r.Notes, func(note string) bool { return IsNote(note) && note != r.Notes[first] }) {
		return program.Origin{Time: r.Origin.Time}
	}
	return r.Origin
}

func has(records []program.Record, name string) bool {
	return slices.ContainsFunc(records, func(r program.Record) bool { return r.Name == name })
}

func besideNotes(r program.Record, left []program.Record, declared map[string]ID) (notes []string) {
	for _, other := range left {
		if other.Name != r.Name && declared[other.Name] != nil {
			notes = append(notes, besidePrefix+other.Marker().File())
		}
	}
	return notes
}

func namesBeside(r program.Record) (names []string) {
	for _, note := range r.Notes {
		file, isBeside := strings.CutPrefix(note, besidePrefix)
		m, valid := program.MarkerOf(file)
		if isBeside && valid {
			names = append(names, m.Name)
		}
	}
	return names
}
