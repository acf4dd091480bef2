package failover

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// crash crashes the active machine, and restarts it after the failover. hrun
// notices the lost connection only on its next use, when the machine is back up.
func (b build) crash() error {
	const what = "crash"
	hypervisor := []inventory.Host{b.machines.Host}
	var start []tasks.Task
	for _, n := range b.Nodes {
		ts, err := b.machines.Start(n.Name)
		if err != nil {
			return err
		}
		start = append(start, ts...)
	}
	b.stage(what+": can be started again", hypervisor, do(start...)).SetReadOnly(true)
	b.watch(what)
	b.stage(what, hypervisor, do(b.guarded(), b.crashed()))
	b.stage(what+": moved", b.asks(), do(b.answered(what)))
	b.stage(what+": started again", hypervisor, do(append([]tasks.Task{b.started()}, start...)...))
	back := b.stage(what+": back", b.Nodes, do(b.holding(true)), b.back())
	back.Unreachable = recipes.AwaitUnreachable(b.Return)
	b.stage(what+": answers still", b.asks(), do(b.answered("the machine was started")))
	b.measure(what, b.Crash)
	b.unwatch(what)
	return nil
}

func (b build) machineGuard() string { return b.Name + "-crash" }

// started triggers the guard that restarts a crashed machine.
func (b build) started() guard.Undone {
	return guard.Undone{Name: b.machineGuard(), Title: "a machine that was crashed is started", Within: b.Return}
}

// guarded installs the guard that restarts the machine even if the run dies.
func (b build) guarded() recipes.Deferred {
	return b.ofActive("guard of the active machine", func(machine string, h vm.Hypervisor) (tasks.Task, error) {
		start, err := h.StartScript(machine)
		return guard.Guarded{
			Guard: guard.Guard{Name: b.machineGuard(), Undo: start, Within: b.within()},
			Was:   "none", Want: "starts " + machine,
		}, err
	})
}

func (b build) crashed() recipes.Deferred {
	return b.ofActive("crash of the active machine", func(machine string, h vm.Hypervisor) (tasks.Task, error) {
		return h.Crash(machine)
	})
}

// ofActive builds a hypervisor task for the machine that was active when
// monitoring began.
func (b build) ofActive(name string, task func(machine string, h vm.Hypervisor) (tasks.Task, error)) recipes.Deferred {
	return recipes.Deferred{
		Name: name, From: b.Nodes,
		Source: sh.Subshell(b.holding(false).First()) + `
case $? in 0) echo active ;; 1) echo passive ;; *) exit 2 ;; esac`,
		Make: func(answers []recipes.Answer) (made recipes.Resolved, err error) {
			machine, err := active(answers)
			if err != nil {
				return made, err
			}
			made.Task, err = task(machine, *b.machines)
			return made, err
		},
	}
}

// active returns the one node that reports being active.
func active(answers []recipes.Answer) (name string, err error) {
	var all []string
	for _, a := range answers {
		if a.Err != nil {
			err = errors.Join(err, a.Err)
		}
		if strings.TrimSpace(a.Printed) == "active" {
			all = append(all, a.Host)
		}
	}
	if err == nil && len(all) != 1 {
		err = fmt.Errorf("want exactly one active node, found %q", all)
	}
	if err != nil {
		return "", err
	}
	return all[0], nil
}
