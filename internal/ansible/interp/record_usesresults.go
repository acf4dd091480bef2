package interp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
)

// A run that starts over gets other results, because the work of its first tasks is already done:
//
//	- {name: Drain, file: {path: /srv/drained, state: touch}, register: drain}
//	- {name: Configure, template: {src: app.j2, dest: /etc/app}}
//	- {name: Undrain, file: {path: /srv/drained, state: absent}, when: drain is changed}
//
// If a saved plan stops at Configure, a new run may skip Undrain. So a check notes which tasks go by a
// result, and hrun never claims that a new run will do those. It errs on the side of naming too many.

// usesResults reports whether an earlier task's result may decide if the call runs, or what it does.
// A call that only reads or prints does not count, and neither does a handler, which stays pending.
func usesResults(c *call) bool {
	if c.check == nil || c.scope.handler || onlyObserves(c) {
		return false
	}
	return readsResults(c) || c.scope.byResult || c.run.mayEndByResult.Load()
}

// readsResults reports whether the call's conditions, loop or arguments have read a result.
func readsResults(c *call) bool { return (c.itemMarks | c.view.Marks()).Has(vars.Result) }

// onlyObserves goes by the module, since a command with "changed_when: false" may well do work.
func onlyObserves(c *call) bool {
	plain := *c.task
	plain.ChangedWhen = nil
	return plain.Module != "uri" && !c.run.actions[plain.Module].includes && c.run.neverChanges(&plain)
}

// noteSkipByResult accounts for a call that a result has skipped or kept waiting, and that a new run may make.
func noteSkipByResult(c *call) {
	if !readsResults(c) {
		return
	}
	switch c.task.Module {
	case "meta":
		if strings.HasPrefix(metaAction(c.task), "end_") {
			c.run.mayEndByResult.Store(true)
		}
	case "set_fact":
		for _, args := range c.task.Args {
			for _, pair := range args.Pairs {
				c.run.vars.Mark(pair.Key, vars.Result)
			}
		}
	}
}

// factsAreResults reports whether the facts that a call returns may reflect the work of the run, as a list of
// packages does. Those of setup describe the machine.
func factsAreResults(c *call) bool {
	return c.run.actions[c.task.Module].run == nil && !slices.Contains([]string{"setup", "gather_facts"}, c.task.Module)
}
