package ship

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dropped ensures that a handler is not pending, without running it.
type dropped struct{ Handler string }

// marker has an action only because its probe needs one.
func (d dropped) marker() program.Marker {
	return program.Marker{Name: d.Handler, Action: command.Action{}}
}

func (d dropped) String() string               { return "drop pending " + d.Handler }
func (d dropped) Probe() sh.Script             { return d.marker().Probe() }
func (dropped) Sample() (before, after string) { return program.NotPending, program.NotPending }
func (dropped) Effects(string) tasks.Effects   { return tasks.Effects{} }

func (d dropped) Plan(got string) (c tasks.Change, err error) {
	if got != program.NotPending {
		c.Add(tasks.Step{Op: tasks.Remove, Field: "handler", Was: "pending", Want: "dropped", Do: d.marker().Remove()})
	}
	return c, nil
}
