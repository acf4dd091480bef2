package pacemaker

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// HoldsOf returns the condition that [Resources] waits for.
func HoldsOf(t tasks.Task) sh.Script { return t.(ready).Holds }
