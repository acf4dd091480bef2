package databases

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// missing is the output of a probe that finds no client program.
const missing = "missing\n"

// lacks ends a probe if a client is not installed.
func lacks(client string) sh.Script {
	return module.If(client == "mysql", "command -v mariadb >/dev/null || ") + sh.Cmd("command", "-v", client) +
		" >/dev/null || { echo missing; exit; }\n"
}

type missingError string

func (e missingError) Error() string { return string(e) + " is not installed" }
func (missingError) MissingProgram() {}

// do is like [module.Host.Do]. Ansible needs a driver for Python and no client program, so a host
// that lacks the client is left to the bridge.
func do(c *module.Call, all ...tasks.Task) (module.Outcome, error) {
	o, err := c.Do(all...)
	if pkgcall.Failed(err) && errors.As(err, new(interface{ MissingProgram() })) {
		err = module.Unsupportedf("%v", err)
	}
	return o, err
}

// doEach is like do, but returns an outcome for each task. One that is not known yet does not keep
// the others from being probed.
func doEach(c *module.Call, all ...tasks.Task) (outcomes []module.Outcome, first error) {
	outcomes = make([]module.Outcome, len(all))
	for i, task := range all {
		o, err := do(c, task)
		outcomes[i] = o
		if pkgcall.Failed(err) {
			return outcomes, err
		}
		first = cmp.Or(first, err)
	}
	return outcomes, first
}

// changes reports whether a task has changed a field, or would.
func changes(o module.Outcome, field string) bool {
	return o.Changed && slices.ContainsFunc(o.Change.Steps, func(s tasks.Step) bool { return s.Field == field })
}

// original is a task whose plan another one amends. Embedded as an interface, it passes its effects on.
type original interface {
	tasks.Task
	tasks.Declarer
	tasks.Sampler
	tasks.Secretive
	Validate() error
}
