package hostrecord

import (
	"slices"
	"strings"
	"time"
)

// RestoredPrefix starts the file name of a [Restored], and has the version of its format.
const RestoredPrefix = "restored-1-"

// Restored is the marker of a path or a unit that an undo has restored, although other tasks may depend on its
// change. Each task that manages it reports a change once, as it might have without the undo.
//
// The markers lie beside those of pending handlers, since the next run may have the record off. The fields of the
// first line are written as in a log: ASPECT PATH NAME. Each further line is a [Report]. A marker expires [MaxAge]
// after the first of those.
type Restored struct {
	File       string
	Aspect     Aspect
	Path, Name string   // as in [Entry]; for a unit, Path is its name
	Reports    []string // the words of those lines
}

// Report returns the line which says that the task with some keys has reported a change.
func Report(at time.Time, keys []string) string { return seconds(at) + " " + strings.Join(keys, " ") }

// ReportedBy reports whether a task with one of the keys has reported the change.
func (r Restored) ReportedBy(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(r.Reports, key) })
}

// Aspect is the first of these that an undo has changed about a path.
type Aspect string

// The aspects of a path.
const (
	TypeAspect       Aspect = "type" // which includes its existence, and all below it
	AttributesAspect Aspect = "attributes"
	ContentAspect    Aspect = "content"
	UnitAspect       Aspect = "unit" // it is not a path
)

// Ignorer is a task that manages only some aspects of its paths.
type Ignorer interface{ Ignores(Aspect) bool }

// Line returns the first line of the marker's file.
func (r Restored) Line() string { return line(string(r.Aspect), r.Path, r.Name) }

// ParseRestored takes the name of a marker's file, a tab and its first line. A damaged marker affects nothing.
func ParseRestored(text string) (r Restored) {
	eachLine(text+"\n", func(file string, f *fields) {
		parsed := Restored{File: file, Aspect: Aspect(f.text()), Path: f.text(), Name: f.text()}
		if !f.damaged && parsed.Path != "" {
			r = parsed
		}
	})
	return r
}

// AffectsUnit reports whether the undo has changed the state of a unit.
func (r Restored) AffectsUnit(name string) bool {
	return r.Aspect == UnitAspect && strings.TrimSuffix(r.Path, ".service") == strings.TrimSuffix(name, ".service")
}

// Affects reports whether the undo has changed a path or, for a tree, anything below it.
func (r Restored) Affects(name string, tree bool) bool {
	matches := func(own string) bool {
		return own == name || tree && Below(own, name) || r.Aspect == TypeAspect && Below(name, own)
	}
	return matches(r.Path) || r.Name != "" && matches(r.Name)
}
