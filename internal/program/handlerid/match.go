package handlerid

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Each has its version, and is followed by the file of another marker.
const (
	besidePrefix = "beside 1 "
	valuesPrefix = "beside-values 1 " // and then by one of its [Values]
	thenPrefix   = "then 1 "
)

// Changes are what a run does to the markers of a host before a stage starts.
type Changes struct {
	SetAside []program.Record // the copies to write
	Restored []program.Record // the markers to write for the copies that are taken back
	Taken    []program.Record // those copies, which are removed last
}

// Match takes the markers of earlier runs, and the IDs of a stage's handlers and rolling updates by their names.
func Match(left []program.Record, declared map[string]ID) (c Changes) {
	isDeclared := func(name string) bool { return !declared[name].IsZero() }
	for _, r := range left {
		c.SetAside = append(c.SetAside, declared[r.Name].SetAside(r, left, isDeclared)...)
		name, _ := Original(r)
		restored := declared[name].Restore(r, isDeclared)
		if restored == nil {
			continue
		}
		c.Taken = append(c.Taken, r)
		for _, r := range restored {
			i := indexOf(c.Restored, r.Name)
			if i < 0 {
				c.Restored = append(c.Restored, r)
			} else {
				c.Restored[i].Notes = union(c.Restored[i].Notes, r.Notes)
			}
		}
	}
	return c
}

// SetAside returns the copies that have to be written before a handler completes one of the markers that are left.
//
// A handler may need those that follow it, as a stop needs a start. So a copy lists the other pending
// markers that the run has a handler for, and restores them too.
func (id ID) SetAside(r program.Record, left []program.Record, isDeclared func(string) bool) (copies []program.Record) {
	for _, note := range r.Notes {
		name := nameOfCopy(r.Name, note)
		if !id.Disowns(note) || indexOf(copies, name) >= 0 {
			continue
		}
		var copied []string
		if i := indexOf(left, name); i >= 0 { // its own handler may have been notified again since
			copied = left[i].Notes
		}
		notes := union(copied, slices.Concat([]string{note}, valuesFor(r, func(other string) bool { return other == note }), besideNotes(r, left, isDeclared)))
		if len(notes) > len(copied) {
			copies = append(copies, program.Record{Name: name, Notes: notes, Origin: originOf(r)})
		}
	}
	return copies
}

// Restore returns the markers that a copy stands for, the handler's own first. It returns nil for any other record.
func (id ID) Restore(r program.Record, isDeclared func(string) bool) []program.Record {
	name, isCopy := Original(r)
	if !isCopy || !slices.ContainsFunc(r.Notes, id.Owns) {
		return nil
	}
	restored := []program.Record{{Name: name, Notes: Values(r), Origin: r.Origin}}
	for _, file := range after(besidePrefix, r.Notes) {
		m, valid := program.MarkerOf(file)
		if valid && isDeclared(m.Name) {
			restored = append(restored, program.Record{Name: m.Name, Notes: after(valuesPrefix+file+" ", r.Notes), Origin: r.Origin})
		}
	}
	return restored
}

// Then returns the note by which the marker of a task or a script says that a handler has to follow that work.
func Then(handler program.Marker) string { return thenPrefix + handler.File() }

// IsThen reports whether a line of a marker is from [Then].
func IsThen(line string) bool { return strings.HasPrefix(line, thenPrefix) }

// Values returns the notes that are not from this package, such as the variables of a playbook's handler.
func Values(r program.Record) []string {
	return slices.DeleteFunc(slices.Clone(r.Notes), func(note string) bool {
		return IsNote(note) || IsThen(note) || strings.HasPrefix(note, besidePrefix) || strings.HasPrefix(note, valuesPrefix)
	})
}

// valuesFor leaves out the [Values] that quote the note of another handler that shares the marker.
func valuesFor(r program.Record, owns func(note string) bool) []string {
	return slices.DeleteFunc(Values(r), func(line string) bool {
		return slices.ContainsFunc(r.Notes, func(note string) bool { return IsNote(note) && !owns(note) && strings.Contains(line, note) })
	})
}

// Foreign returns [program.Record.Foreign].
func (id ID) Foreign(r program.Record) []string {
	switch {
	case !slices.ContainsFunc(r.Notes, id.Disowns):
		return nil
	case !slices.ContainsFunc(r.Notes, id.Owns):
		return append(Values(r), "")
	}
	own := valuesFor(r, id.Owns)
	return slices.DeleteFunc(Values(r), func(line string) bool { return slices.Contains(own, line) })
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

func indexOf(records []program.Record, name string) int {
	return slices.IndexFunc(records, func(r program.Record) bool { return r.Name == name })
}

func besideNotes(r program.Record, left []program.Record, isDeclared func(string) bool) (notes []string) {
	for _, other := range left {
		_, isCopy := Original(other)
		if other.Name == r.Name || isCopy || !isDeclared(other.Name) {
			continue
		}
		file := other.Marker().File()
		notes = append(notes, besidePrefix+file)
		for _, line := range Values(other) {
			notes = append(notes, valuesPrefix+file+" "+line)
		}
	}
	return notes
}

// after returns the rest of each note that has a prefix.
func after(prefix string, notes []string) (rests []string) {
	for _, note := range notes {
		if rest, found := strings.CutPrefix(note, prefix); found {
			rests = append(rests, rest)
		}
	}
	return rests
}
