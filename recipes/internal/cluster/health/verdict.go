package health

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Verdict is a task that reports an already computed result. See [Together].
type Verdict struct {
	Name    string
	Found   string
	Warning string
	Faults  Faults
}

var (
	_ tasks.Task    = Verdict{}
	_ tasks.Sampler = Verdict{}
)

func (v Verdict) String() string { return v.Name }

// Probe does nothing, because the result is already known.
func (Verdict) Probe() sh.Script { return "" }

// Plan returns what was found, the warning and the faults.
func (v Verdict) Plan(string) (tasks.Change, error) {
	return tasks.Change{Found: v.Found, Warning: v.Warning}, v.Faults.Err()
}

// Sample prints nothing, as the probe does.
func (Verdict) Sample() (before, after string) { return "", "" }
