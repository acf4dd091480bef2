// Package localuse says what a task may have to do with the local files that a recipe has read. That decides
// whether a run can succeed when the recipe cannot be built again to compare its tasks.
package localuse

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// MayWrite reports whether a file may have other content once a task has made its change. A removal does
// not count. It is true for nil.
func MayWrite(t tasks.Task) bool {
	switch t := t.(type) {
	case file.Absent, file.Directory:
		return false
	case command.Run:
		return footprint.MayWrite(string(t.Script))
	case command.Command:
		return footprint.MayWrite(string(t.Script))
	case command.Exec:
		if len(t.Args) > 0 {
			return footprint.MayWrite(string(sh.Cmd(t.Args[0], t.Args[1:]...)))
		}
		return footprint.MayWrite(t.Line)
	}
	return true
}

// MaySend reports whether a task may leave the old content of a local file on its host. An upload
// that knows its local path does not count, since the run tests that path.
func MaySend(t tasks.Task) bool {
	switch t := t.(type) {
	case file.Upload:
		return OriginOf(t).Path == ""
	case wait.Until:
		return false
	}
	e, _ := effect.Of(t, "")
	return MayWrite(t) && slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind != effect.Unit })
}

// SendsFile is like MaySend, but only counts the tasks that write whole files.
func SendsFile(t tasks.Task) bool {
	switch t.(type) {
	case file.Content, file.Secret, file.Tree, file.Upload:
		return MaySend(t)
	}
	return false
}

// OriginOf returns the local file that an upload was read from, or the zero value.
func OriginOf(u file.Upload) localfile.Origin {
	if large := u.Source.File; large.Path != "" {
		return localfile.Origin{Path: large.Path, SHA256: large.SHA256}
	}
	return localfile.OriginOf(u.Source)
}
