package services

import (
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Until is a [wait.Until] that is probed only when it is due. It has the same name and fields,
// because saved plans have digests of those.
type Until struct {
	Name          string
	Holds         sh.Script
	Within, Every time.Duration

	Path string `definition:"-"` // that it waits for; may be empty
}

func (u Until) task() wait.Until {
	return wait.Until{Name: u.Name, Holds: u.Holds, Within: u.Within, Every: u.Every}
}

func (u Until) String() string { return u.task().String() }

// Awaits implements [module.Wait].
func (Until) Awaits() {}

// Overlaps implements [module.Overlapping].
func (Until) Overlaps() ([]effect.Claim, bool) { return nil, true }

// Validate checks the name, the condition and the times.
func (u Until) Validate() error { return u.task().Validate() }

// sharesLogin lets the condition, which has a shell of its own, find the login directory.
const sharesLogin sh.Script = "export hrun_login\n"

// Probe prints whether the condition holds.
func (u Until) Probe() sh.Script { return sharesLogin + u.task().Probe() }

// Sample simulates a condition that does not hold yet.
func (u Until) Sample() (before, after string) { return u.task().Sample() }

// Plan has a step unless the condition holds.
func (u Until) Plan(got string) (tasks.Change, error) {
	c, err := u.task().Plan(got)
	for i := range c.Steps {
		c.Steps[i].Do = sharesLogin + c.Steps[i].Do
	}
	return c, err
}

// Effects implements [tasks.Declarer].
func (u Until) Effects(string) effect.Effects { return awaitedEffects(u.String(), u.Path) }

// awaitedEffects returns the effects of a wait. A path is different once the wait for it is over.
// Anything else may depend on other hosts, and so remains undeclared.
func awaitedEffects(task, path string) effect.Effects {
	if path == "" {
		return effect.With(effect.Manages(effect.Undeclared.Of(task)), effect.Confined)
	}
	return effect.Manages(login.Resources(effect.Path, path))
}
