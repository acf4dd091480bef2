package hostrecord

import "strings"

// RestoredPrefix starts the file name of a [Restored], and has the version of its format.
const RestoredPrefix = "restored-1-"

// Restored is the marker of a path that an undo has restored, although other tasks may depend on its change. The
// next run reports that path as changed, as it would have without the undo.
//
// The markers lie beside those of pending handlers, since that run may have the record off. Each has one line,
// whose fields are written as in a log: ASPECT PATH NAME.
type Restored struct {
	File       string
	Aspect     Aspect
	Path, Name string // as in [Entry]
}

// Aspect is the first of these that an undo has changed about a path.
type Aspect string

// The aspects of a path.
const (
	TypeAspect       Aspect = "type" // which includes its existence, and all below it
	AttributesAspect Aspect = "attributes"
	ContentAspect    Aspect = "content"
)

// Ignorer is a task that manages only some aspects of its paths.
type Ignorer interface{ Ignores(Aspect) bool }

// Line returns the content of the marker's file.
func (r Restored) Line() string { return line(string(r.Aspect), r.Path, r.Name) }

// ParseRestored takes the name of a marker's file, a tab and its line. It returns false if that is damaged.
func ParseRestored(text string) (r Restored, ok bool) {
	eachLine(text+"\n", func(file string, f *fields) {
		r = Restored{File: file, Aspect: Aspect(f.text()), Path: f.path(), Name: f.text()}
		ok = !f.damaged
	})
	return r, ok
}

// Affects reports whether the undo has changed a path or, for a tree, anything below it.
func (r Restored) Affects(name string, tree bool) bool {
	matches := func(own string) bool {
		return own == name || tree && strings.HasPrefix(own, name+"/") || r.Aspect == TypeAspect && strings.HasPrefix(name, own+"/")
	}
	return matches(r.Path) || r.Name != "" && matches(r.Name)
}
