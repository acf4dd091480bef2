package recipes

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Delegated is a task that runs on another host on behalf of its owner, for
// example to take the owner out of a load balancer. It is probed, planned and
// applied on the other host when the owner reaches it. If it fails, the owner
// fails.
//
// If several hosts delegate to one, their tasks run one at a time. If that host has
// work of its own in the stage, they wait until all hosts have finished or are waiting,
// too. Like any host that the run changes, it stays locked for the rest of the run. It
// does not have to be within the run's host limit.
//
// Roles use [Step.On]. This type is for the lists of a [Rolling].
type Delegated struct {
	Host inventory.Host // runs the task
	Task tasks.Task
}

var _ tasks.Task = Delegated{}

// String names the other host: "-> lb01: server web01 drained".
func (d Delegated) String() string {
	if d.Task == nil { // Validate reports it
		return "-> " + d.Host.Name
	}
	return delegatedTitle(d.Host.Name, d.Task.String())
}

func delegatedTitle(host, task string) string { return "-> " + host + ": " + task }

var errAlreadyDelegated = errors.New("the task is already delegated")

// Probe returns the probe of the wrapped task.
func (d Delegated) Probe() sh.Script { return d.Task.Probe() }

// Plan returns the plan of the wrapped task.
func (d Delegated) Plan(got string) (tasks.Change, error) { return d.Task.Plan(got) }

// Effects returns the effects of the wrapped task, which concern the other host.
func (d Delegated) Effects(got string) tasks.Effects {
	e, _ := effect.Of(d.Task, got)
	return e
}

// Secrets returns the secrets of the wrapped task.
func (d Delegated) Secrets() []sh.Secret {
	if s, ok := d.Task.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// Validate returns an error if the task is nil, invalid, deferred or already
// delegated.
func (d Delegated) Validate() error {
	switch t := d.Task.(type) {
	case nil:
		return errors.New("no task to delegate")
	case Delegated:
		return errAlreadyDelegated
	case Deferred:
		return errors.New("a deferred task cannot be delegated this way: use Task and On")
	case validator:
		return t.Validate()
	}
	return nil
}
