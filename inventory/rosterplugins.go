package inventory

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// This file implements vars.Plugins: the vars plugins that only a playbook's run can find, such as those of roles.

func (r *liveRoster) Inventory() *Inventory {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.inv
}

func (r *liveRoster) Python() *python.Process {
	p := r.Inventory().env.origin.plugins
	if p == nil {
		return nil
	}
	return p.python.process
}

func (r *liveRoster) MissingPlugin() error {
	p := r.Inventory().env.origin.plugins
	if p == nil || p.session == nil {
		return nil
	}
	return p.session.Postponed()
}

func (r *liveRoster) Fault(h *Host) error { return h.unanswered }

func (r *liveRoster) Answer(h *Host, name string) *value.Node {
	v := h.Vars[name]
	if !v.involvesPlugin() {
		return nil
	}
	listed, _ := r.Inventory().Host(h.Name)
	if before, ok := listed.Vars[name]; ok && before.node.Same(v.node) {
		return nil
	}
	return &v.node
}

// pluginsWith returns the plugins after playbooks and roles have been loaded, or nil if those change nothing.
func (inv *Inventory) pluginsWith(owners, playbooks []string) *varsPlugins {
	now := inv.env.origin.plugins
	base := now
	if now == nil { // the inventory is not from files
		base = findVarsPlugins(inv.env, nil, nil)
	}
	more := base.with(owners, playbooks)
	if more == now || more.session == nil {
		return nil
	}
	return more
}

func (r *liveRoster) Pending(owners, playbooks []string) (_ varsplugins.Plugin, found bool, _ error) {
	inv := r.Inventory()
	more := inv.pluginsWith(owners, playbooks)
	if more == nil {
		return varsplugins.Plugin{}, false, nil
	}
	running := more.running()
	newest := running[len(running)-1]
	if inv.env.Confined {
		return newest, true, fmt.Errorf("%s cannot run: %w; to run without the plugin, add %s to HRUN_IGNORE_SETTINGS", newest, source.ErrConfined, newest.Key())
	}
	if more.session.Dispensable() {
		return newest, true, nil
	}
	return newest, true, varsplugins.Runnable(more.python.process, newest)
}

func (r *liveRoster) Activate(owners, playbooks []string) error {
	err := r.activate(owners, playbooks)
	if err != nil {
		return err
	}
	return r.MissingPlugin()
}

func (r *liveRoster) activate(owners, playbooks []string) error {
	_, found, err := r.Pending(owners, playbooks)
	if !found || err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	more := r.inv.pluginsWith(owners, playbooks)
	if more == nil { // another host was first
		return nil
	}
	inv, err := r.inv.withPlugins(more)
	if err != nil {
		return err
	}
	fresh, err := r.replayed(inv)
	if err != nil {
		return err
	}
	for name, h := range r.others {
		if h.file != "" { // it has left the inventory; any other is made again
			fresh.others[name] = h
		}
	}
	r.rosterState = fresh.rosterState
	return nil
}

// withPlugins returns a copy of the inventory with the answers of other plugins, without reading its sources again.
func (inv *Inventory) withPlugins(p *varsPlugins) (*Inventory, error) {
	layers := newRoster(inv, Host{}).layers
	layers.env = inv.env.derived()
	layers.env.origin.plugins = p
	layers.order = inv.env.order.tree.names
	layers.describeGroups(p.session)
	hosts := slices.Clone(inv.declared)
	for i, h := range hosts {
		hosts[i].Vars = h.Vars.named()
		own, err := ranking{p, layers}.inline(h)
		if err != nil {
			return nil, err
		}
		p.session.AddHost(varsplugins.Host{Name: h.Name, Groups: h.Groups, Variables: withSource(own, h.file)})
	}
	err := rankAll(layers, hosts)
	if err != nil {
		return nil, err
	}
	for _, x := range layers.env.origin.extras {
		err = x.apply(hosts)
		if err != nil {
			return nil, err
		}
	}
	fresh, err := assemble(inv.dir, inv.tree, hosts, nil, layers.env)
	if err != nil {
		return nil, err
	}
	for _, f := range inv.maps {
		fresh = fresh.Map(f)
	}
	return fresh, nil
}

// rank gives a host that a run has added or regrouped the answers of the vars plugins.
func (r *liveRoster) rank(h Host, ordered []string) error {
	k, runs, err := newRanking(r.layers)
	if !runs {
		return err
	}
	for _, name := range ordered {
		g := r.layers.describeGroup(name)
		g.Hosts = nil // the host says which groups it has joined
		if !k.session.Knows(g) {
			k.session.AddGroup(g)
		}
	}
	return k.apply(h, ordered)
}
