package upgrade

import (
	"time"

	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// software is [packages.Upgraded] for a node in standby. On failure, it explains
// what state the node is left in.
type software struct {
	Upgraded packages.Upgraded
	Node     string
}

var (
	_ tasks.Task    = software{}
	_ tasks.Sampler = software{}
)

// newSoftware builds the task from the parameters. Package lists are refreshed
// earlier, so that stale lists alone never drain a node.
func newSoftware(u hapx.Upgrade, node string) software {
	s := software{packages.Upgraded{CacheAge: u.Lists + 24*time.Hour}, node}
	if !u.All {
		s.Upgraded.Sources = u.Sources
	}
	return s
}

func (s software) String() string {
	if len(s.Upgraded.Sources) > 0 {
		return "packages of the cluster upgraded"
	}
	return s.Upgraded.String()
}

// Validate delegates to the wrapped task.
func (s software) Validate() error { return s.Upgraded.Validate() }

// Probe delegates to the wrapped task.
func (s software) Probe() sh.Script { return s.Upgraded.Probe() }

// Effects delegates to the wrapped task.
func (s software) Effects(got string) tasks.Effects { return s.Upgraded.Effects(got) }

// Plan delegates to the wrapped task.
func (s software) Plan(got string) (tasks.Change, error) {
	c, err := s.Upgraded.Plan(got)
	if err == nil && c.Empty() {
		c.Found = "no newer packages are available"
	}
	for i, step := range c.Steps {
		c.Steps[i].Do = sh.Subshell(step.Do) + ` || {
	status=$?
	` + sh.Cmd("echo", s.Node+" stays in standby until its packages can be upgraded, by a later run; the nodes after it are as they were") + ` >&2
	exit "$status"
}`
	}
	return c, err
}

// Sample delegates to the wrapped task.
func (s software) Sample() (before, after string) { return s.Upgraded.Sample() }
