package recipes

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Delegated is a task that runs on another host on behalf of its owner, for
// example to take the owner out of a load balancer. It is probed, planned and
// applied on the other host when the owner reaches it. If it fails, the owner
// fails.
//
// The other host must not have its own tasks in the same stage. If several
// hosts delegate to it, their tasks run one at a time. Like any host that the
// run changes, it stays locked for the rest of the run. It does not have to be
// within the run's host limit.
type Delegated struct {
	Host inventory.Host // runs the task
	Task tasks.Task
}

var _ tasks.Task = Delegated{}

// DoOn appends a task that runs on another host; see [Delegated]. A change
// notifies handlers of h, which are marked as pending before the task is
// applied.
func (h *Host) DoOn(other inventory.Host, t tasks.Task, notify ...*Handler) {
	h.DoThen(Delegated{other, t}, notify...)
}

// String names the other host: "-> lb01: server web01 drained".
func (d Delegated) String() string {
	if d.Task == nil { // Validate reports it
		return "-> " + d.Host.Name
	}
	return "-> " + d.Host.Name + ": " + d.Task.String()
}

// Probe returns the probe of the wrapped task.
func (d Delegated) Probe() sh.Script { return d.Task.Probe() }

// Plan returns the plan of the wrapped task.
func (d Delegated) Plan(got string) (tasks.Change, error) { return d.Task.Plan(got) }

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
		return errors.New("the task is already delegated")
	case Late:
		return errors.New("a deferred task cannot be delegated")
	case validator:
		return t.Validate()
	}
	return nil
}

// delegated returns the host's delegated tasks, including those in rolling
// updates.
func (h *Host) delegated() []Delegated {
	var ds []Delegated
	add := func(t tasks.Task) {
		if d, ok := t.(Delegated); ok {
			ds = append(ds, d)
		}
	}
	for _, w := range h.Work {
		add(w.Task)
	}
	for _, r := range h.rollings() {
		for _, t := range r.enclosing() {
			add(t)
		}
	}
	return ds
}

// checkDelegated returns an error if a task is delegated to a host of the
// stage.
func (s *Stage) checkDelegated() error {
	works := map[string]bool{}
	for _, h := range s.Hosts {
		works[h.Name] = true
	}
	for _, h := range s.Hosts {
		for _, d := range h.delegated() {
			if works[d.Host.Name] {
				return fmt.Errorf("host %s: %s: cannot delegate to %s, which has its own tasks in this stage", h.Name, d, d.Host.Name)
			}
		}
	}
	return nil
}
