package file

import (
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
)

// created sums up a new file or directory with its mode and owner, and the length of its
// content if that is shown.
func (b body) created(shown string) tasks.Summary {
	details := "mode " + octal(b.mode) + ", " + runas.DefaultOwner
	if b.owner != "" {
		details = "mode " + octal(b.mode) + ", owner " + b.owner
	}
	planned, done := newfile.Summary(shown, details)
	return tasks.Summary{Planned: planned, Done: done}
}
