package vm

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Hypervisor crashes and restarts an inventory's machines, for recipes that
// test failover. The zero value stands for pre-existing machines, which it
// cannot crash.
type Hypervisor struct {
	Host inventory.Host // runs the returned tasks and scripts

	lab      lab.Lab
	provider lab.Provider // nil if there is no lab
}

// NotMadeError reports that hrun did not create a machine, or cannot crash and
// restart it.
type NotMadeError struct{ Machine string }

func (e *NotMadeError) Error() string {
	return fmt.Sprintf("vm: cannot crash and restart %s: hrun did not create this machine", e.Machine)
}

// Of returns the hypervisor of the lab that the inventory's vm parameters
// describe. It only touches machines that the hypervisor reports as part of
// that lab. Until the hypervisor has been queried, known is false; the recipe
// should then return, and is built again later.
func Of(play *recipes.Play) (h Hypervisor, known bool, err error) {
	r := Recipe{}.WithDefaults()
	if err := play.Inventory.Parameters("vm", &r); err != nil {
		return h, false, err
	}
	p := r.withDefaults()
	machines, err := play.Inventory.Group("machines")
	if none(err) || p.Provider == isExisting {
		return h, true, nil
	}
	if err != nil {
		return h, false, err
	}
	if _, err := play.Inventory.Group("hypervisors"); none(err) {
		return h, true, nil
	}
	return p.hypervisor(play, machines)
}

// none reports whether err means that a group is missing or empty.
func none(err error) bool {
	var empty *inventory.EmptyGroupError
	return errors.As(err, &empty)
}

// hypervisor describes the lab as [Recipe] does, for the provider that made it.
func (p Parameters) hypervisor(play *recipes.Play, machines []inventory.Host) (h Hypervisor, known bool, err error) {
	if err := p.check(); err != nil {
		return h, false, err
	}
	particular, err := p.particulars(machines)
	if err != nil {
		return h, false, err
	}
	host, err := hypervisorOf(play.Inventory)
	if err != nil {
		return h, false, err
	}
	if err := p.checkMachines(machines, particular, host); err != nil {
		return h, false, err
	}
	name, known := p.made().On(play, host)
	if !known {
		return h, false, nil
	}
	provider, ok := providers()[name]
	if !ok {
		return h, true, nil
	}
	keys, err := p.access(play, machines, particular)
	if err != nil {
		return h, false, err
	}
	s := seeder{Parameters: p, machines: machines, particular: particular, access: keys, from: play.Inventory, vlans: provider.OwnKernel()}
	l, err := p.describe(machines, particular, host.Name, s, name)
	if err != nil {
		return h, false, err
	}
	return Hypervisor{Host: host, lab: l, provider: provider}, true, nil
}

// crasher returns the machine's provider and description, if it can be crashed.
func (h Hypervisor) crasher(machine string) (lab.Crasher, lab.Machine, error) {
	crasher, can := h.provider.(lab.Crasher)
	for _, m := range h.lab.Machines {
		if can && m.Name == machine {
			return crasher, m, nil
		}
	}
	return nil, lab.Machine{}, &NotMadeError{machine}
}

// CanCrash reports whether the machine can be crashed and restarted.
func (h Hypervisor) CanCrash(machine string) bool {
	_, _, err := h.crasher(machine)
	return err == nil
}

// Crash returns a hypervisor task that stops the machine as a power failure
// would. The error is a [*NotMadeError].
func (h Hypervisor) Crash(machine string) (tasks.Task, error) {
	crasher, m, err := h.crasher(machine)
	if err != nil {
		return nil, err
	}
	return crasher.Crash(h.lab, m), nil
}

// Start returns the hypervisor tasks that start the machine if it is off, and
// wait until it has booted and its port is forwarded. They are the tasks of
// [Recipe], so they also detect drift from the inventory: in a read-only stage
// before a crash, they show whether the machine could be restarted. A stage
// that applies them should list the machine in [recipes.Stage.Creates]. The
// error is a [*NotMadeError].
func (h Hypervisor) Start(machine string) ([]tasks.Task, error) {
	_, m, err := h.crasher(machine)
	if err != nil {
		return nil, err
	}
	return append(h.provider.Machine(h.lab, m), h.provider.Ready(h.lab, m)...), nil
}

// StartScript returns a hypervisor script that starts the machine if it is off,
// without waiting. Use it for recovery that must happen even if the run has
// ended. The error is a [*NotMadeError].
func (h Hypervisor) StartScript(machine string) (sh.Script, error) {
	crasher, m, err := h.crasher(machine)
	if err != nil {
		return "", err
	}
	return crasher.Start(h.lab, m), nil
}
