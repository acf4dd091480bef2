package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file shows a run to [lacking.Guard]: before it starts as far as that is certain, and then call by call.

// CheckSettings returns an error if a setting or a plugin that hrun lacks is certain to affect the plays,
// given the hosts that each starts with.
func (r *Run) CheckSettings(hostsOf func(*Play) []inventory.Host) error {
	if err := r.checkPlugins(hostsOf); err != nil {
		return err
	}
	guard := lacking.Of(r.options.Context)
	if guard == nil || len(r.plays) == 0 {
		return nil
	}
	inv := lacking.Inventory{Roster: roster.Unwrap(r.options.Inventory.Roster(r.options.Localhost))}
	for _, p := range r.plays {
		hosts := hostsOf(p)
		if err := p.checkSettings(guard, hosts); err != nil {
			return err
		}
		inv.PlayDirs = append(inv.PlayDirs, p.tree.Dir)
		for _, h := range hosts {
			inv.Hosts = append(inv.Hosts, h.Name)
		}
	}
	m := inputs.NewMentions()
	for path, text := range r.inputs().Texts {
		if err := guard.Text(path, text); err != nil && !strings.Contains(path, "/files/") {
			return err
		}
		if !inputs.IsInventoryFile(path) {
			m.AddText(text)
		}
	}
	recipeChoosesHosts := slices.ContainsFunc(r.plays, func(p *Play) bool { return p.tree.Hosts == nil })
	if recipeChoosesHosts || m.Has(vars.HostVars) || m.Has("delegate_to") {
		for _, h := range r.options.Inventory.Hosts() {
			inv.Hosts = append(inv.Hosts, h.Name)
		}
	}
	slices.Sort(inv.Hosts)
	inv.Hosts = slices.Compact(inv.Hosts)
	for _, name := range inv.Hosts { // one variable may read another
		h, _ := inv.Roster.Host(name)
		for variable := range h.Vars {
			if n := inv.Roster.Written(h, variable); n.HasTemplate() {
				m.AddNodes(n)
			}
		}
	}
	inv.Reads = m.MayRead
	return guard.Inventory(inv)
}

// checkSettings judges the tasks that nothing can skip.
func (p *Play) checkSettings(guard *lacking.Guard, hosts []inventory.Host) (refused error) {
	overSSH := slices.ContainsFunc(hosts, func(h inventory.Host) bool { return p.firstLogin(h.Name).Connection.Kind == inventory.SSH })
	judge := func(v foundTask) {
		t := v.task
		k := &v.scope.keywords
		guard.Declare(t)
		c := p.describeCall(v.task, v.scope)
		if p.maySkip(v) {
			c = lacking.Call{Task: t, Condition: k.When, Search: c.Search}
		}
		c.OverSSH = overSSH && k.DelegateTo == nil && k.Connection == p.tree.Connection
		if t.Block == nil && v.selected && len(hosts) > 0 {
			refused = cmp.Or(refused, guard.Call(c))
		}
	}
	p.forEachTask(p.run.quietLoader(nil), judge)
	return refused
}

// maySkip reports whether a run may end without having run a task.
func (p *Play) maySkip(v foundTask) bool {
	isConditional := len(v.scope.keywords.When) > 0 || v.task.Loop != nil
	mayNotBeReached := v.scope.handler || len(v.scope.followedIncludes) > 0 || p.run.options.StartAt != ""
	return !v.selected || isConditional || mayNotBeReached
}

// describeCall returns what is known of a call without its host.
func (p *Play) describeCall(t *project.Task, sc *scope) lacking.Call {
	m, native := p.run.modules[t.Module]
	c := lacking.Call{Task: t, Search: (&walker{Play: p}).layers(sc, nil).Search, Condition: sc.keywords.When}
	c.Connects = p.connects(t)
	c.Program = m.Command || !native
	for _, args := range t.Args {
		c.Relative = c.Relative || slices.ContainsFunc(args.Pairs, func(e value.Entry) bool {
			param, _ := m.Param(e.Key)
			onHost := param.Type == module.Path && !slices.Contains(m.Sources.Params, param.Name)
			return onHost && e.Value.Text != "" && !strings.ContainsAny(e.Value.Text[:1], "/~${")
		})
	}
	return c
}

// checkSettings judges a call that the run has reached.
func checkSettings(c *call) error {
	if err := checkCallPlugins(c); err != nil {
		return invalidError{err}
	}
	guard := lacking.Of(c.run.options.Context)
	if guard == nil {
		return nil
	}
	described := c.describeCall(c.task, c.scope)
	if described.Connects {
		l, err := c.connection()
		if err == nil { // or else the call reports that
			described.OverSSH = l.Host.Connection.Kind == inventory.SSH
			described.UsesSudo = l.Become && cmp.Or(l.BecomeMethod, "sudo") == "sudo" && !needsNoMethod(l)
		}
	}
	if err := guard.Call(described); err != nil {
		return invalidError{err}
	}
	return nil
}
