package plan

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/runner/report"
)

// The directory of a release is named after its content. So one edit gives all its tasks other titles, and
// each is listed once as gone and once as new.

// movedEdits returns a line for each value that has changed in a task that has also moved to another directory.
func movedEdits(ds []Difference) (lines []string) {
	nameOf := func(t *Task) key { return key{t.Host, t.Stage, path.Base(t.Task)} }
	gone := map[key][]Task{}
	for _, d := range ds {
		if d.Now == nil {
			gone[nameOf(d.Then)] = append(gone[nameOf(d.Then)], d.Then.stored())
		}
	}
	for _, d := range ds {
		if d.Then != nil {
			continue
		}
		now := d.Now.stored()
		for _, then := range gone[nameOf(d.Now)] {
			for _, field := range editedFields(then, now) {
				lines = append(lines, printable.Text(report.Event{Task: now.Task}.Title()+": "+field+" differs from the plan"))
			}
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// editedFields returns those that the tasks set to different values, apart from the name of the directory.
// It returns nil unless their titles differ in just that name.
func editedFields(then, now Task) (fields []string) {
	from, to, moved := renamedDirectory(then.Task, now.Task)
	if !moved {
		return nil
	}
	wanted := map[string]string{}
	for _, s := range then.Steps {
		wanted[s.Field] = s.Want
	}
	for _, s := range now.Steps {
		was, known := wanted[s.Field]
		if known && !agree(was, s.Want) && !agree(strings.ReplaceAll(was, from, to), s.Want) {
			fields = append(fields, s.Field)
		}
	}
	return fields
}

// renamedDirectory reports whether two titles have paths that differ in one element, and returns its names.
func renamedDirectory(then, now string) (from, to string, ok bool) {
	a, b := strings.Split(then, "/"), strings.Split(now, "/")
	if len(a) != len(b) || a[0] != b[0] {
		return "", "", false
	}
	for i := range a {
		if a[i] != b[i] {
			return a[i], b[i], slices.Equal(a[i+1:], b[i+1:])
		}
	}
	return "", "", false
}
