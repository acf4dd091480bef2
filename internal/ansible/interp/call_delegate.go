package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/inventory"
)

// chooseDelegate evaluates delegate_to once for the call, since it may be random. If that
// fails, it fails again when the task needs its delegate.
func (c *call) chooseDelegate() {
	k := keyword.Evaluator{View: c.view}
	name := k.Text(c.scope.keywords.DelegateTo)
	if name == "" || k.Err != nil {
		return
	}
	sc := *c.scope
	sc.delegate = name
	sc.keywords.DelegateTo = new(vars.Written(name).At(sc.keywords.DelegateTo.Place))
	c.scope = &sc
	c.newView()
}

// delegatedVars returns the value of ansible_delegated_vars: the task's variables as the
// delegate has them, except for inventory_hostname.
func (m magic) delegatedVars() *jinja.Dict {
	w := m.walker
	name := m.scope.delegate
	return jinja.DictOf(name, w.run.vars.View(name, w.run.vars.State(name), w.delegateLayers(m.scope, m.locals)).All())
}

// delegateLayers returns the layers for a view of the delegate, in which inventory_hostname stays
// that of the task's own host.
func (w *walker) delegateLayers(sc *scope, locals *jinja.Dict) vars.Scope {
	return w.layers(sc, withLocals(locals, jinja.DictOf("inventory_hostname", w.host)))
}

// checkDelegateSettings deals with those that the delegate derives from inventory_hostname, and that have
// therefore become those of the task's own host. The state directory has the delegate's lock, so it
// is restored. The address stays as in Ansible, where a playbook may rely on it.
func (c *call) checkDelegateSettings(delegate *inventory.Host) {
	got := &delegate.Connection
	own := c.run.vars.Host(c.host).Connection
	listed := c.run.vars.Host(delegate.Name).Connection
	borrowed := func(got, own, listed string) bool { return got == own && got != listed && own != "" && listed != "" }
	if borrowed(got.State, own.State, listed.State) {
		got.State = listed.State
	}
	if got.Kind != inventory.Local && borrowed(got.Address, own.Address, listed.Address) {
		c.notice(c.task.Place.String() + ": the task is delegated to " + delegate.Name +
			", but connects to its own host, as in Ansible; the delegate's ansible_host must not depend on inventory_hostname")
	}
}
