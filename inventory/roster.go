package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// Roster returns the inventory as one run of a playbook sees it, with local as its implicit
// localhost. Only hrun itself can use the result.
func (inv *Inventory) Roster(local Host) roster.Handle[Host] {
	return roster.Wrap(inv.hosts, func() roster.Roster[Host] { return newRoster(inv, local) })
}

// newRoster copies no hosts, since most rosters only serve to look up one, or a setting.
func newRoster(inv *Inventory, local Host) *liveRoster {
	r := &liveRoster{env: inv.env, local: local}
	r.inv, r.changed, r.others, r.members, r.fixed = inv, map[string]*Host{}, map[string]*Host{}, map[string][]any{}, map[string]int{}
	r.settled = map[string]bool{}
	order := inv.env.order.tree
	r.index = Inventory{env: inv.env, hook: inv.hook, byName: inv.byName}
	r.layers = &draft{env: inv.env, groups: map[string]*draftGroup{}}
	r.copyGroups(order, inv.env.origin.groups)
	for _, name := range order.names {
		r.fixed[name] = len(order.hosts[name])
	}
	return r
}

// liveRoster is an inventory that grows during a run.
type liveRoster struct {
	env   *environment // of the first inventory
	local Host

	mu sync.RWMutex
	rosterState
	additions []func(*liveRoster) error // the calls of Add and Group, for Reload
}

// rosterState is the part of a roster that Reload replaces.
type rosterState struct {
	inv     *Inventory
	index   Inventory        // only the tree, with "all" and "ungrouped", and the positions of hosts
	layers  *draft           // only the groups' variables and parents
	added   []string         // the hosts that inv lacks; until there is one, index shares its positions
	changed map[string]*Host // those, and the ones that differ from inv
	others  map[string]*Host // that are not listed
	settled map[string]bool  // see settle
	members map[string][]any // a cache
	fixed   map[string]int   // how many hosts of a group keep their position; see Group
}

// listed returns a host that is listed or has been added, or nil.
func (r *rosterState) listed(name string) *Host {
	h := r.changed[name]
	if i, ok := r.inv.byName[name]; ok && h == nil {
		return &r.inv.hosts[i]
	}
	return h
}

func (r *rosterState) names() []string { return append(r.inv.names(), r.added...) }

func (r *rosterState) addName(name string) {
	if len(r.added) == 0 {
		r.index.byName = maps.Clone(r.index.byName)
	}
	r.index.byName[name] = len(r.inv.hosts) + len(r.added)
	r.added = append(r.added, name)
}

func (r *liveRoster) Snapshot() roster.Roster[Host] {
	r.mu.RLock()
	defer r.mu.RUnlock()
	c := &liveRoster{env: r.env, local: r.local}
	c.rosterState = rosterState{
		inv: r.inv, layers: &draft{env: r.layers.env, groups: map[string]*draftGroup{}}, added: slices.Clone(r.added),
		changed: maps.Clone(r.changed), others: maps.Clone(r.others), settled: maps.Clone(r.settled), members: maps.Clone(r.members), fixed: maps.Clone(r.fixed),
	}
	c.index = Inventory{env: r.index.env, hook: r.index.hook, byName: maps.Clone(r.index.byName)}
	c.copyGroups(r.index.tree, r.layers.groups)
	for name, hosts := range c.index.tree.hosts { // Group inserts in place
		c.index.tree.hosts[name] = slices.Clone(hosts)
	}
	return c
}

// copyGroups gives the roster groups that it may change. It shares their lists of hosts until they grow.
func (r *liveRoster) copyGroups(t groupTree, groups map[string]*draftGroup) {
	r.index.tree = groupTree{names: slices.Clone(t.names), hosts: map[string][]string{}, children: map[string][]string{}}
	for _, name := range t.names {
		r.index.tree.hosts[name], r.index.tree.children[name] = slices.Clip(t.hosts[name]), slices.Clone(t.children[name])
		g := *cmp.Or(groups[name], &draftGroup{priority: 1})
		g.parents, g.children = slices.Clip(g.parents), slices.Clip(g.children)
		r.layers.groups[name] = &g
	}
}

func (r *liveRoster) Resolver() *source.Resolver { return &r.env.Resolver }

func (r *liveRoster) Config() (string, ansiblecfg.Defaults) {
	return r.env.from.Config.File, r.env.from.Config.defaults
}

func (r *liveRoster) Variable(h *Host, name string) (value.Node, bool) {
	v, ok := h.Vars[name]
	v.use()
	return v.node, ok
}

func (r *liveRoster) Written(h *Host, name string) value.Node { return h.Vars[name].node }

func (r *liveRoster) File(h *Host) string { return h.file }

func (r *liveRoster) Match(pattern string) (hosts, unmatched []string, err error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	parts, err := r.index.splitPattern(pattern)
	if err == nil {
		parts, err = r.index.readPatternFiles(parts)
	}
	if err != nil {
		return nil, nil, err
	}
	tree := r.tree()
	m := matcher{inv: &r.index, hosts: r.names(), members: func(group string) ([]string, bool) {
		_, exists := r.index.tree.hosts[group]
		return tree.members(group), exists
	}}
	hosts = combine(parts, func(part string) []string {
		if r.listed(part) != nil {
			return []string{part}
		}
		names, fault := m.matchPart(part)
		switch {
		case len(names) == 0 && roster.IsLocal(part):
			return []string{r.localName()}
		case errors.As(fault, new(*NoMatchError)):
			unmatched = append(unmatched, part)
		default:
			err = cmp.Or(err, fault)
		}
		return names
	})
	return hosts, unmatched, err
}

// tree returns the groups. "ungrouped" loses the hosts that have joined a group here, so
// that each of those need not search it.
func (r *liveRoster) tree() groupTree {
	t := r.index.tree
	t.hosts = maps.Clone(t.hosts)
	t.hosts[ungrouped] = slices.DeleteFunc(slices.Clone(t.hosts[ungrouped]), func(name string) bool { return len(r.listed(name).Groups) > 0 })
	return t
}

// localName returns the host that stands for the control node.
func (r *liveRoster) localName() string {
	for _, name := range []string{"localhost", "127.0.0.1", "::1"} {
		if r.listed(name) != nil {
			return name
		}
	}
	return "localhost"
}

func (r *liveRoster) Host(name string) (*Host, bool) {
	r.mu.RLock()
	h, other, unsettled := r.listed(name), r.others[name], r.unsettled(name)
	r.mu.RUnlock()
	if !unsettled && (h != nil || other != nil) {
		return cmp.Or(h, other), h != nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listed(name) != nil {
		r.settle(name)
		return r.listed(name), true
	}
	if roster.IsLocal(name) && r.listed(r.localName()) != nil {
		r.settle(r.localName())
		return r.listed(r.localName()), false
	}
	if r.others[name] == nil {
		h, err := r.newHost(name, roster.IsLocal(name))
		if err == nil {
			h, err = r.rebuilt(h, nil)
		}
		if err != nil { // it fails when it is used
			h.unsupported = append(h.unsupported, unsupportedSetting{"ansible_become", err})
		}
		r.others[name] = &h
	}
	return r.others[name], false
}

func (r *liveRoster) Names() []any {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return anyOf(r.names())
}

func (r *liveRoster) Groups() []any {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return anyOf(r.index.tree.names)
}

func (r *liveRoster) Members(group string) ([]any, bool) {
	r.mu.RLock()
	members, cached := r.members[group]
	_, exists := r.index.tree.hosts[group]
	r.mu.RUnlock()
	if cached || !exists {
		return members, exists
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.members[group] = anyOf(r.tree().members(group))
	return r.members[group], true
}

func (r *liveRoster) Add(name string, groups []string, vars value.Layer) (changed bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if name == "" {
		return false, errors.New("a host needs a name")
	}
	defer r.remember(&err, func(r *liveRoster) error {
		_, err := r.Add(name, groups, vars)
		return err
	})
	r.settle(name)
	old := r.listed(name)
	known := old != nil
	var h Host
	if known {
		h = *old
	} else if h, err = r.newHost(name, false); err != nil {
		return false, err
	}
	var joined []string
	for _, group := range groups {
		group = r.layers.groupName(group)
		if err := r.addGroup(group); err != nil {
			return false, err
		}
		if group != all && group != ungrouped && !slices.Contains(joined, group) && !r.holds(group, &h) {
			joined = append(joined, group)
		}
	}
	h.Groups = slices.Concat(h.Groups, joined)
	stronger, err := r.stronger(h, vars)
	if err != nil {
		return false, err
	}
	if h, err = r.rebuilt(h, slices.Concat(vars, stronger)); err != nil {
		return false, err
	}
	isNew := func(e value.Entry) bool { return !r.hasInline(old, e, stronger) }
	if known && len(joined) == 0 && !slices.ContainsFunc(vars, isNew) {
		return false, nil
	}
	if !known {
		joined = append(joined, all, ungrouped)
		r.addName(name)
	}
	for _, group := range joined {
		r.index.tree.hosts[group] = append(r.index.tree.hosts[group], name)
		r.fixed[group] = len(r.index.tree.hosts[group])
	}
	r.changed[name] = &h
	clear(r.members)
	return true, nil
}

// holds reports whether a host is a direct member of a group.
func (r *liveRoster) holds(group string, h *Host) bool {
	return slices.Contains(h.Groups, group) && (len(r.index.tree.children[group]) == 0 || slices.Contains(r.index.tree.hosts[group], h.Name))
}

func (r *liveRoster) Group(host, group string, parents []string) (changed bool, err error) {
	if _, listed := r.Host(host); !listed && !roster.IsLocal(host) {
		return false, fmt.Errorf("%s is no longer in the inventory", host)
	} else if !listed { // the implicit localhost
		if _, err := r.Add(host, nil, value.Layer{{Key: "ansible_connection", Value: verbatim("local")}}); err != nil {
			return false, err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.remember(&err, func(r *liveRoster) (err error) {
		if r.listed(host) != nil {
			_, err = r.Group(host, group, parents)
		}
		return err
	})
	group = r.layers.groupName(group)
	if err := r.addGroup(group); err != nil {
		return false, err
	}
	var affected []string
	for _, parent := range parents {
		linked, err := r.link(r.layers.groupName(parent), group)
		if err != nil {
			return false, err
		}
		if linked {
			affected, changed = r.index.tree.members(group), true
		}
	}
	if h := *r.listed(host); group != all && group != ungrouped && !r.holds(group, &h) {
		// Hosts get here at the same time, so their order in the group is the inventory's.
		members, fixed := r.index.tree.hosts[group], r.fixed[group]
		at, _ := slices.BinarySearchFunc(members[fixed:], host, func(a, b string) int { return r.index.byName[a] - r.index.byName[b] })
		r.index.tree.hosts[group] = slices.Insert(members, fixed+at, host)
		h.Groups = append(slices.Clip(h.Groups), group)
		r.changed[host], affected, changed = &h, append(affected, host), true
	}
	if changed {
		clear(r.members)
	}
	for _, name := range affected {
		r.settle(name)
		h, err := r.rebuilt(*r.listed(name), nil)
		if err != nil {
			return false, err
		}
		r.changed[name] = &h
	}
	return changed, nil
}

// addGroup creates a group with its group_vars, unless it exists.
func (r *liveRoster) addGroup(name string) error {
	if name == "" {
		return errors.New("a group needs a name")
	}
	if r.layers.groups[name] != nil {
		return nil
	}
	g := &draftGroup{priority: 1}
	if err := r.readVars(&draft{order: []string{name}, groups: map[string]*draftGroup{name: g}}); err != nil {
		return err
	}
	t := &r.index.tree
	r.layers.groups[name], t.names, t.hosts[name], t.children[all] = g, append(t.names, name), nil, append(t.children[all], name)
	return nil
}

// link makes a group the child of another one, and reports whether that is new.
func (r *liveRoster) link(parent, child string) (bool, error) {
	if err := r.addGroup(parent); err != nil {
		return false, err
	}
	p, c := r.layers.groups[parent], r.layers.groups[child]
	switch {
	case parent == all || slices.Contains(c.parents, parent):
		return false, nil
	case child == all || child == ungrouped || parent == ungrouped || r.layers.contains(child, parent):
		return false, fmt.Errorf("group %q cannot be a child of group %q", child, parent)
	}
	p.children, c.parents = append(p.children, child), append(c.parents, parent)
	r.index.tree.children[parent] = append(r.index.tree.children[parent], child)
	return true, nil
}
