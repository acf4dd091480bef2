package inventory

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
)

// origin is what an inventory was made from, as far as hosts and groups that are added later
// need it.
type origin struct {
	paths  []string // given to Load
	groups map[string]*draftGroup
	dirs   []varsDir // in the order in which they were read
	extras []extra

	plugins *varsPlugins `definition:"-"` // nil unless it is from [Load]

	// disputed has the own variables of each host to which a playbook gives other values than a
	// Go recipe; see [precedence].
	disputed map[string]value.Layer
}

// varsDir is a directory with group_vars and host_vars.
type varsDir struct {
	base string
	play bool
}

// readVars reads the group_vars and host_vars of the hosts and groups in a draft.
func (r *liveRoster) readVars(d *draft) error {
	quiet := *r.inv.env
	quiet.from.Warn = nil // Load has warned of these directories
	d.env = &quiet
	for _, dir := range r.inv.env.origin.dirs {
		d.readVarsDirs(dir.base, dir.play)
	}
	return joinFaults(d.faults)
}

// newHost returns a host that the inventory does not list, with only its own variables.
func (r *liveRoster) newHost(name string, local bool) (Host, error) {
	h := Host{Name: name, Vars: Vars{}, env: r.inv.env}
	if local {
		h.Vars = r.local.Vars.named()
		h.Vars["ansible_connection"] = newValue("ansible_connection", verbatim("local"))
	}
	files, err := r.hostVars(name)
	h.Vars.add(files, r.inv.env.from.Config.defaults.Merge, nil)
	return h, err
}

// hostVars reads the host_vars of a host.
func (r *liveRoster) hostVars(name string) (value.Layer, error) {
	h := &draftHost{}
	err := r.readVars(&draft{hostOrder: []string{name}, hosts: map[string]*draftHost{name: h}})
	return h.files, err
}

// stronger returns the entries of a host's host_vars that override those of add_host. As in Ansible,
// these count as if the inventory file had them.
func (r *liveRoster) stronger(h Host, added value.Layer) (value.Layer, error) {
	names := map[string]bool{}
	for _, e := range added {
		if _, has := h.Vars[e.Key]; has {
			names[e.Key] = true
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	files, err := r.hostVars(h.Name)
	return slices.DeleteFunc(files, func(e value.Entry) bool { return !names[e.Key] }), err
}

// hasInline reports whether the inventory file or add_host has already given a host this value, even
// if -e or the stronger entries hide it.
func (r *liveRoster) hasInline(h *Host, e value.Entry, stronger value.Layer) bool {
	top, has := h.Vars[e.Key]
	if !has {
		return false
	}
	for _, v := range top.chain() {
		inFile := slices.ContainsFunc(stronger, func(s value.Entry) bool { return s.Value.Place == v.node.Place })
		if inFile || v.node.Place.Extra || v.isFromPlugin() {
			continue
		}
		if r.inv.env.from.Config.defaults.Merge {
			e.Value = value.Merge(v.node, e.Value)
		}
		return v.group() == "" && v.node.Same(e.Value)
	}
	return false
}

// unsettled reports whether a listed host still has the variables that Go recipes see.
func (r *liveRoster) unsettled(name string) bool {
	_, disputed := r.inv.env.origin.disputed[name]
	return disputed && !r.settled[name]
}

// settle gives a listed host the variables that it has in Ansible. That waits until the host is
// needed, because many rosters only serve to look up one.
func (r *liveRoster) settle(name string) {
	if !r.unsettled(name) {
		return
	}
	r.settled[name] = true
	own, old := r.inv.env.origin.disputed[name], *r.listed(name)
	old.Vars = maps.Clone(old.Vars)
	for _, e := range own { // with hash_behaviour = merge, they have parts of their groups' values
		if e.Value.Kind == value.Mapping {
			delete(old.Vars, e.Key)
		}
	}
	h, err := r.rebuilt(old, own)
	if err != nil { // it fails when it is used
		h.unsupported = append(slices.Clip(h.unsupported), unsupportedSetting{"ansible_connection", err})
	}
	r.changed[name] = &h
}

// rebuilt returns a host with more variables of its own, and with those of its groups and
// their ancestors.
func (r *liveRoster) rebuilt(old Host, own value.Layer) (Host, error) {
	env, h := r.inv.env, old
	merge := env.from.Config.defaults.Merge
	h.Groups, h.Vars = slices.Clone(old.Groups), Vars{}
	for _, g := range old.Groups {
		h.Groups = append(h.Groups, r.layers.ancestors(g)...)
	}
	slices.Sort(h.Groups)
	h.Groups = slices.Compact(h.Groups)
	groups := h.Groups
	if len(groups) == 0 && !roster.IsLocal(h.Name) {
		groups = []string{ungrouped}
	}
	var ordered []string
	if h.Name != "" {
		owners := map[string]*owner{}
		ordered = r.layers.weakestFirst(groups, r.layers.depths())
		for _, g := range ordered {
			owners[g] = &owner{group: g, used: env.used}
		}
		r.layers.addGroupsAsAnsible(h.Vars, ordered, owners)
	}
	for name, v := range old.Vars {
		if v.owner == nil || v.owner.group == "" {
			if merge {
				v.mergeInto(h.Vars[name].node)
			}
			v.name, v.overridden = name, v.overridden.above(h.Vars, name)
			h.Vars[name] = v
		}
	}
	h.Vars.add(own, merge, nil)
	if h.Name != "" {
		err := r.rank(h, ordered)
		if err != nil {
			old.unanswered = err
			return old, err
		}
	}
	for _, x := range env.origin.extras {
		if err := x.apply([]Host{h}); err != nil {
			return old, err
		}
	}
	for name, v := range h.Vars {
		env.AddSealed(name, v.node)
	}
	if r.listed(h.Name) != nil && !slices.ContainsFunc(r.Settings(), func(name string) bool { return !h.Vars[name].node.Same(old.Vars[name].node) }) {
		return h, nil
	}
	_, h, err := r.connected(h)
	return h, err
}

// connected returns a host with the connection of its variables, before and after the changes
// that [Inventory.Map] has made to the others.
func (r *liveRoster) connected(h Host) (plain, mapped Host, err error) {
	h.Connection, h.unsupported, h.env = Connection{}, nil, r.inv.env
	if i, listed := r.inv.byName[h.Name]; listed {
		h.Connection = r.inv.declared[i].Connection
	} else if roster.IsLocal(h.Name) && h.Vars["ansible_connection"].node.Text == "local" {
		h.Connection = r.local.Connection
	}
	h.Connection.KeyFiles = slices.Clip(h.Connection.KeyFiles)
	if err := joinFaults(multierror.Append(nil, connect(&h)...)); err != nil {
		return h, h, err
	}
	via := h.Connection.Via
	if at := slices.Index(via, h.Name); at >= 0 {
		via = via[:at]
	}
	if h.Connection.Kind == Local {
		via = nil
	}
	if err := r.inv.checkHops(h, via); err != nil {
		return h, h, err
	}
	h.Connection.Via = via
	mapped = h
	for _, f := range r.inv.maps {
		mapped = f(mapped)
	}
	via = mapped.Connection.Via
	if len(via) > 0 {
		first, _ := r.inv.Host(via[0])
		mapped.Connection.Via = slices.Concat(first.Connection.Via, via)
		mapped.unsupported = slices.Concat(mapped.unsupported, r.inv.unsupportedBastions(mapped.Connection.Via))
	}
	return h, mapped, nil
}

func (r *liveRoster) Settings() []string {
	return slices.Concat(connectionVariables, methodVariables, containerVariables, kubectlVariables(), []string{"hrun_via", "hrun_ssh_ca", "hrun_ssh_client", "hrun_state"})
}

func (r *liveRoster) Aliases(name string) []string { return aliasesOf(name) }

func (r *liveRoster) Connect(old *Host, set, fallback value.Layer) (_ Host, method string, _ error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if old.unanswered != nil {
		return *old, "", old.unanswered
	}
	h := *old
	h.Vars = maps.Clone(h.Vars)
	if h.Vars == nil {
		h.Vars = Vars{}
	}
	has := func(names []string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return h.Vars[name].node.Kind != value.Null })
	}
	h.Vars.add(set, false, nil)
	for _, e := range fallback {
		if !has(aliasesOf(e.Key)) {
			h.Vars[e.Key] = newValue(e.Key, e.Value)
			set = append(slices.Clip(set), e)
		}
	}
	reader := variableReader{host: &h, env: r.inv.env}
	reader.text(&method, "ansible_become_method")
	method = shortName(method)
	if !knownMethod(method) { // the caller judges it
		h.Vars["ansible_become_method"] = newValue("ansible_become_method", verbatim("sudo"))
	}

	plain, mapped, err := r.connected(h)
	if err != nil {
		return *old, "", err
	}
	// The inventory's own address and port yield to a program's Map; a playbook's do not.
	sets := func(names []string) bool {
		return slices.ContainsFunc(set, func(e value.Entry) bool { return slices.Contains(names, e.Key) })
	}
	c, p := &mapped.Connection, plain.Connection
	restore(sets(hostAddress), &c.Address, p.Address)
	restore(sets(loginPort), &c.Port, p.Port)
	restore(sets([]string{"ansible_connection"}), &c.Kind, p.Kind)
	restore(c.Kind == old.Connection.Kind && !sets([]string{"hrun_via", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"}), &c.Via, old.Connection.Via)
	restore(has(loginUser), &c.User, p.User)
	restore(has(loginKeyFile), &c.KeyFiles, p.KeyFiles)
	restore(has(loginPassword), &c.Password, p.Password)
	restore(has(becomeEnabled), &c.Become.Enabled, p.Become.Enabled)
	restore(has([]string{"ansible_become_method"}), &c.Become.Method, p.Become.Method)
	restore(has(p.Become.names("user")), &c.Become.User, p.Become.User)
	restore(has(p.Become.names("pass")), &c.Become.Password, p.Become.Password)
	restore(has(p.Become.names("exe")), &c.Become.Exe, p.Become.Exe)
	restore(has(p.Become.names("flags")), &c.Become.Flags, p.Become.Flags)
	if knownMethod(method) {
		method = c.Become.Method
	}
	return mapped, cmp.Or(method, "sudo"), mapped.Supported()
}

func verbatim(text string) value.Node { return value.Node{Kind: value.Verbatim, Text: text} }

func restore[T any](wanted bool, field *T, to T) {
	if wanted {
		*field = to
	}
}
