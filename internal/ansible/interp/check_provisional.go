package interp

import (
	"errors"
	"strings"

	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// A result is provisional if an earlier planned change could alter it:
//
//	- {command: ./install}
//	- {stat: {path: /opt/app}, register: app}
//	- {assert: {that: app.stat.exists}}
//
// The check goes on with what it sees now. But a failure that may rest on such a result, like that of
// this assert, may not happen in a run, so the task waits instead.

// reliesOnProvisional reports whether a check has come this far by a provisional result.
func (c *call) reliesOnProvisional() bool {
	return c.check != nil && c.driver.ProvisionalCause() != ""
}

// noteSkip records that a skipped task could still set variables, because its condition may have used a provisional result.
func (c *call) noteSkip() {
	if a := c.run.actions[c.task.Module]; (a.defines || a.includes) && c.reliesOnProvisional() {
		c.run.mayDefine.Store(c.host, true)
	}
}

// failureIsProvisional reports whether a failure of the playbook's own making, such as that of assert, may
// rest on a provisional result. One for a misspelled variable does not.
func (c *call) failureIsProvisional(err error) bool {
	if err == nil || c.failedStep || !c.reliesOnProvisional() {
		return false
	}
	undefined, ok := errors.AsType[jinja.Undefined](err)
	if !ok {
		return !errors.As(err, new(invalidError))
	}
	_, mayDefine := c.run.mayDefine.Load(c.host)
	return mayDefine || undefined.Variable() == "" || strings.HasPrefix(undefined.Variable(), "ansible_")
}

// inventoryKind is the hosts and groups of the run. It counts as a resource of the control node, because
// all hosts share it.
const inventoryKind effects.Kind = "inventory"

// mayRegroup accounts for a waiting call that may add hosts or groups. A group may bring variables.
func (c *call) mayRegroup() {
	predict(c).task(program.Declaration{Alters: inventoryKind.All()}, true, false)
	c.run.mayDefine.Store(c.host, true)
}

// regrouped returns the title of a waiting task that may add hosts or groups, or "".
func (w *walker) regrouped() string {
	switch {
	case !w.run.hostsPending.Load():
		return ""
	case w.driver.Shared(): // each worker has its own control node
		return "add_host or group_by"
	}
	return w.driver.AlteredLocally(effects.Resource{Kind: inventoryKind})
}
