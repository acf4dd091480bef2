package program

import "github.com/hrun-dev/hrun/internal/effect"

// StatusFormat is the format of stat(1) that [Edit.Status] describes.
const StatusFormat = "%f:%u:%g:%U:%G"

// Edit describes a step of a flow that manages one path, as of one output of its probe.
type Edit struct {
	Path  string   // absolute, and without links
	Names []string // Path, and the other absolute paths by which the step gets there

	// What is at Path before the step.
	Was   effect.Type
	Size  int64 // in bytes; -1 if it is not known
	Links int

	// Status is a shell pattern for [StatusFormat]. If the change has succeeded and Path matches it, the
	// step is in sync, so the host can tell whether a chain may go on. It is empty if there is no such
	// pattern, and [Gone] if nothing is left.
	Status string

	Directory bool   // Path is one afterwards
	Umask     uint32 // that the plan assumes
	Wide      bool   // the change may reach further: it runs a command, or decides what an owner's name means
}

// Gone is the [Edit.Status] of a path that does not exist.
const Gone = "''"
