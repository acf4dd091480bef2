package interp

import (
	"cmp"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// This file shows a run to [lacking.Plugins]: before it starts as far as that is certain, and then call by call.

// pluginGuard reports false for a listing and for "hrun exec", which no plugin stops.
func (r *Run) pluginGuard() (lacking.Plugins, bool) {
	build := program.BuildOf(r.options.Context)
	return lacking.Plugins{Index: r.bridge.Index, Settings: &r.options.Settings, Warn: r.warn}, !build.Listing && !build.AdHoc
}

// checkPlugins returns an error if a plugin that hrun does not run is certain to affect the plays.
func (r *Run) checkPlugins(hostsOf func(*Play) []inventory.Host) error {
	guard, applies := r.pluginGuard()
	if !applies {
		return nil
	}
	refused := guard.Start(roster.Unwrap(r.options.Inventory.Roster(r.options.Localhost)).Sources())
	refused = errors.Join(refused, r.offerCallbacks(guard))
	refused = cmp.Or(refused, r.checkLateVarsPlugins(r.worker))
	for _, p := range r.plays {
		k := keyword.Evaluator{View: p.view()}
		refused = cmp.Or(refused, guard.Strategy(cmp.Or(k.Text(p.tree.Strategy), "linear")))
		if refused == nil && guard.AffectLogins() {
			refused = checkFirstLogins(guard, p, hostsOf(p))
		}
	}
	return refused
}

// checkFirstLogins judges the logins that a play starts with, if a task is certain to use them.
func checkFirstLogins(guard lacking.Plugins, p *Play, hosts []inventory.Host) error {
	used := false
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		k := &v.scope.keywords
		hasOwnLogin := k.DelegateTo != nil || k.Connection != p.tree.Connection || k.Become != p.tree.Become || k.BecomeMethod != p.tree.BecomeMethod
		used = used || v.task.Block == nil && !p.maySkip(v) && !hasOwnLogin && p.connects(v.task)
	})
	if !used {
		return nil
	}
	for _, h := range hosts {
		_, l, err := p.before(h.Name)
		if err != nil { // the play's first task reports it
			continue
		}
		err = checkLogin(guard, l)
		if err != nil {
			return err
		}
	}
	return nil
}

// checkCallPlugins judges the login of a call that the run has reached.
func checkCallPlugins(c *call) error {
	guard, applies := c.run.pluginGuard()
	if !applies || !guard.AffectLogins() || !c.connects(c.task) {
		return nil
	}
	l, err := c.connection()
	if err != nil { // the call reports that
		return nil
	}
	return checkLogin(guard, l)
}

func checkLogin(guard lacking.Plugins, l vars.Login) error {
	method := ""
	if l.Become && !needsNoMethod(l) {
		method = pluginName(l.Host, "ansible_become_method", cmp.Or(l.BecomeMethod, "sudo"))
	}
	return guard.Login(pluginName(l.Host, "ansible_connection", cmp.Or(string(l.Host.Connection.Kind), "ssh")), method)
}

// pluginName returns the name that Ansible looks up for what hrun knows by a short one.
func pluginName(h inventory.Host, variable, short string) string {
	switch written := h.Vars[variable].String(); {
	case strings.HasSuffix(written, "."+short):
		return written
	case short == "ssh" && strings.HasPrefix(written, "paramiko"):
		return "paramiko_ssh"
	}
	return short
}
