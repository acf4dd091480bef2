// Package filebatch builds the script that writes several files of one directory together.
//
// The script stages all files in one private directory, syncs them, and checks both them and
// the files that they replace. Only then does it record the pending handlers and rename the
// files, one by one and in order. Each step but the rename is one process for all files.
//
// It handles only the usual case. If anything else is the matter, it exits with [Declined],
// and the tasks' own scripts do the work or explain why they cannot.
package filebatch

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Declined is the exit status of a script that has stopped without an error. The file that
// it announced last, if any, is unchanged, and those before it are written.
const Declined = 75

// These limits keep both command lines and the time between a check and its rename short.
const (
	MaxFiles = 200
	maxBytes = 1 << 20 // of all bodies
)

// File is the change of one task.
type File struct {
	*tasks.Write
	Notify   []program.Marker // recorded as pending before any file is renamed
	Edit     *program.Edit    // if not nil, its umask still has to hold, and the staged file needs its status
	Announce sh.Script        // runs before its rename
}

func (f File) name() string { return path.Base(f.Path) }
func (f File) isNew() bool  { return f.Old == tasks.OldFile{} }

// Accepts reports whether a series can stand in for the change of a task.
func Accepts(t tasks.Task, c tasks.Change) bool {
	w := c.Write
	return w != nil && len(w.Body) < maxBytes && !strings.ContainsAny(path.Base(w.Path), "\\\r\n") && // sha256sum escapes these
		!c.Always && c.Reboots == 0 && c.Upload() == nil && w.Probe == t.Probe() &&
		slices.EqualFunc(w.Steps, c.Steps, func(a, b tasks.Step) bool { return a.Do == b.Do })
}

// Len returns how many of the leading files make one series. They have different names in
// one directory, so none can affect another, and they notify the same handlers.
func Len(files []File) int {
	names, size := map[string]bool{}, 0
	for i, f := range files {
		size += len(f.Body)
		if i == MaxFiles || size > maxBytes || names[f.name()] || path.Dir(f.Path) != path.Dir(files[0].Path) ||
			!slices.EqualFunc(f.Notify, files[0].Notify, func(a, b program.Marker) bool { return a.Name == b.Name }) {
			return i
		}
		names[f.name()] = true
	}
	return len(files)
}
