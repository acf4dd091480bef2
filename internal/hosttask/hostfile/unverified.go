package hostfile

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Unverified returns a change for work that a second run would repeat, such as touching a
// file, and that the engine therefore cannot verify. The steps must not print anything: the
// probe runs after them, so the change prints its output.
func Unverified(c tasks.Change, probe sh.Script) tasks.Change {
	for i, s := range c.Steps {
		verb := "update"
		if s.Op == tasks.Create {
			verb = "create"
		}
		c.Steps[i].Op, c.Steps[i].Summary = tasks.Run, tasks.Summary{Planned: "would " + verb + " " + s.Field, Done: verb + "d " + s.Field}
	}
	if !c.Empty() {
		last := &c.Steps[len(c.Steps)-1]
		c.Always, last.Do = true, sh.Lines(sh.Subshell(last.Do), sh.Subshell(probe))
	}
	return c
}
