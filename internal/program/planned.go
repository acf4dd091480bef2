package program

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Planned is what a check knows about a task that is planned, waiting or in sync. Unlike an event, it
// has the task itself and the result of its change, and its secrets are not masked.
type Planned struct {
	Host    string
	Step    *Step
	Task    tasks.Task
	Steps   []tasks.Step
	Waiting bool
	InSync  bool
	Account string // that the task runs as; may be empty

	Provisional bool // it is in sync, unless an earlier change reaches it

	Reads  []effect.Resource
	Alters []effect.Resource
	Exact  bool          // the forecast has the whole result
	Files  []PlannedFile // if so, those that the task changes

	Mask func(string) string // hides the secrets that the run knows by then
}

// PlannedFile is what will be at a path.
type PlannedFile struct {
	effect.File
	Content effect.Content // of a regular file; zero if it cannot be read
}
