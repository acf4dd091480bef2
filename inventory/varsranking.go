package inventory

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/value"
)

// ranking gives hosts the answers of vars plugins at the stage task. Each variable that a plugin sets gets
// all its values in Ansible's order, also for Go recipes; the others stay as they are.
type ranking struct {
	*varsPlugins
	layers *draft // has the groups
}

// ownedLayer is some variables, and what sets them.
type ownedLayer struct {
	layer value.Layer
	owner *owner
}

// newRanking reports false if no plugin runs at that stage.
func newRanking(layers *draft) (_ ranking, runs bool, _ error) {
	k := ranking{layers.env.origin.plugins, layers}
	if k.varsPlugins == nil || k.session == nil {
		return k, false, nil
	}
	order, err := k.session.Order(&layers.env.Resolver, varsplugins.Task)
	return k, slices.ContainsFunc(order, isPython), err
}

// rankAll applies the ranking to listed hosts, in place.
func rankAll(layers *draft, hosts []Host) error {
	k, runs, err := newRanking(layers)
	if !runs {
		return err
	}
	depths := layers.depths()
	for _, h := range hosts {
		groups := h.Groups
		if len(groups) == 0 {
			groups = []string{ungrouped}
		}
		err = k.apply(h, layers.weakestFirst(groups, depths))
		if err != nil {
			return err
		}
	}
	return nil
}

// apply changes the variables of a host, given its groups with the weakest first. It drops the extra
// variables that it meets, so they must be applied afterwards.
func (k ranking) apply(h Host, ordered []string) error {
	ranked, err := k.layersOf(h, ordered)
	if err != nil {
		return err
	}
	affected := map[string]bool{}
	for _, l := range ranked {
		for _, e := range l.layer {
			affected[e.Key] = affected[e.Key] || l.owner.plugin
		}
	}
	for name, v := range h.Vars { // in other groups, the host may have had other answers
		affected[name] = affected[name] || v.involvesPlugin()
	}
	maps.DeleteFunc(h.Vars, func(name string, _ Value) bool { return affected[name] })
	for _, l := range ranked {
		for i, e := range l.layer {
			if affected[e.Key] {
				h.Vars.add(l.layer[i:i+1], k.from.Config.defaults.Merge, l.owner)
			}
		}
	}
	return nil
}

// layersOf returns all the variables of a host, the weakest first.
func (k ranking) layersOf(h Host, ordered []string) (ranked []ownedLayer, err error) {
	used := k.layers.env.used
	for _, group := range ordered {
		ranked = append(ranked, ownedLayer{k.layers.groups[group].inline, &owner{group: group, used: used}})
	}
	for _, groups := range [][]string{ordered[:1], ordered[1:]} { // "all" is asked for on its own
		answers, err := k.ask(varsplugins.Question{Groups: groups})
		if err != nil {
			return nil, err
		}
		ranked = append(ranked, answers...)
	}
	own, err := k.inline(h)
	if err != nil {
		return nil, err
	}
	implicit := len(ordered) == 1 && roster.IsLocal(h.Name) && h.file == ""
	answers, err := k.ask(varsplugins.Question{Host: &varsplugins.Host{Name: h.Name, Groups: ordered[1:], Implicit: implicit, Variables: withSource(own, h.file)}})
	return slices.Concat(ranked, []ownedLayer{{own, &owner{used: used}}}, answers), err
}

// ask returns the answers for each directory, with group_vars or host_vars at their position.
func (k ranking) ask(q varsplugins.Question) (ranked []ownedLayer, _ error) {
	env := k.layers.env
	q.Stage = varsplugins.Task
	kind, names, group := "group_vars", q.Groups, cmp.Or(strings.Join(q.Groups, " or "), all)
	if q.Host != nil {
		kind, names, group = "host_vars", []string{q.Host.Name}, ""
	}
	for _, dir := range k.asked {
		q.Dir = dir
		answers, err := k.session.Ask(&env.Resolver, q)
		if err != nil {
			return nil, err
		}
		for _, a := range answers {
			if !a.Builtin {
				ranked = append(ranked, ownedLayer{a.Variables, &owner{group: group, used: env.used, plugin: true}})
				continue
			}
			for _, name := range names {
				layer, err := k.filesOf(dir, kind, name)
				if err != nil {
					return nil, err
				}
				from := &owner{used: env.used}
				if q.Host == nil {
					from.group = name
				}
				ranked = append(ranked, ownedLayer{layer, from})
			}
		}
	}
	return ranked, nil
}

// filesOf returns the group_vars or host_vars of one name, if the inventory reads those of the directory.
func (k ranking) filesOf(base, kind, name string) (value.Layer, error) {
	key := [3]string{base, kind, name}
	known, ok := k.files.Load(key)
	if ok {
		return known.(value.Layer), nil
	}
	quiet := *k.layers.env
	quiet.from.Warn = nil // Load has warned of these files
	reader := &draft{env: &quiet}
	var layer value.Layer
	at := slices.IndexFunc(quiet.origin.dirs, func(dir varsDir) bool { return dir.base == base || sameFile(dir.base, base) })
	if at >= 0 {
		base = quiet.origin.dirs[at].base // so that the places are the same
		if dir := filepath.Join(base, kind); !isAbsent(dir) && !fileowner.Planted(dir) {
			reader.readVarsOf(dir, name, base, &layer)
		}
	}
	err := joinFaults(reader.faults)
	if err == nil {
		k.files.Store(key, layer)
	}
	return layer, err
}

// inline returns the values that the inventory itself, or add_host, has given a host.
func (k ranking) inline(h Host) (own value.Layer, _ error) {
	type assignment struct {
		name string
		at   value.Place
	}
	inFiles := map[assignment]bool{}
	for _, dir := range k.layers.env.origin.dirs {
		layer, err := k.filesOf(dir.base, "host_vars", h.Name)
		if err != nil {
			return nil, err
		}
		for _, e := range layer {
			inFiles[assignment{e.Key, e.Value.Place}] = true
		}
	}
	for _, name := range h.Vars.Names() {
		for _, v := range slices.Backward(h.Vars[name].chain()) {
			isOwn := v.group() == "" && !v.isFromPlugin() && !v.node.Place.Extra
			if isOwn && !inFiles[assignment{name, v.node.Place}] {
				own.Set(name, *cmp.Or(v.unmerged, &v.node))
			}
		}
	}
	return own, nil
}

func (v *Value) isFromPlugin() bool { return v.owner != nil && v.owner.plugin }

// involvesPlugin reports whether a plugin has set the value, or one that it overrides.
func (v *Value) involvesPlugin() bool {
	return v != nil && (v.isFromPlugin() || v.overridden.involvesPlugin())
}
