package inventory

import (
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
)

// group returns the group that sets the value, or "".
func (v *Value) group() string {
	if v.owner == nil {
		return ""
	}
	return v.owner.group
}

// above returns a chain of overridden values in which those of the host come before the ones that
// its groups have now. The chain may be nil.
func (v *Value) above(ofGroups Vars, name string) *Value {
	if v != nil && v.group() == "" {
		own := *v
		own.overridden = v.overridden.above(ofGroups, name)
		return &own
	}
	if weaker, ok := ofGroups[name]; ok {
		return new(weaker)
	}
	return nil
}

// chain returns the value and those that it overrides. A host that is rebuilt gets some of its
// values a second time, and they count once.
func (v Value) chain() (all []Value) {
	for next := &v; next != nil; next = next.overridden {
		if !slices.ContainsFunc(all, func(o Value) bool { return o.node.Place == next.node.Place && o.node.Same(next.node) }) {
			all = append(all, *next)
		}
	}
	return all
}

func (r *liveRoster) Definitions(h *Host, name string) (all []roster.Definition) {
	v, ok := h.Vars[name]
	if !ok {
		return nil
	}
	for _, v := range v.chain() {
		all = append(all, roster.Definition{Node: v.node, Group: v.group()})
	}
	return all
}

func (r *liveRoster) GroupVars(pattern string) (map[string]value.Layer, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	found, unread := map[string]*draftGroup{}, &draft{groups: map[string]*draftGroup{}}
	matches := func(name string) bool {
		ok, _ := path.Match(pattern, name)
		return ok && name != all && name != ungrouped && found[name] == nil
	}
	for name, g := range r.layers.groups {
		if matches(name) {
			found[name] = g
		}
	}
	for _, dir := range r.inv.env.origin.dirs {
		entries, _ := os.ReadDir(filepath.Join(dir.base, "group_vars")) // it need not exist
		for _, e := range entries {
			if name := strings.TrimSuffix(e.Name(), filepath.Ext(e.Name())); name != "" && matches(name) {
				found[name] = &draftGroup{}
				unread.order, unread.groups[name] = append(unread.order, name), found[name]
			}
		}
	}
	for _, name := range slices.Collect(maps.Keys(found)) {
		if r.layers.groups[name] == nil {
			continue
		}
		for _, ancestor := range r.layers.ancestors(name) {
			if ancestor != all {
				found[ancestor] = r.layers.groups[ancestor]
			}
		}
	}
	err := r.readVars(unread)
	if _, runs, _ := newRanking(r.layers); runs && err == nil {
		err = errors.New("only a run knows its groups, and so what vars plugins set for them")
	}
	layers := map[string]value.Layer{}
	for name, g := range found {
		layers[name] = slices.Concat(g.inline, g.files, g.play)
	}
	return layers, err
}

func (r *liveRoster) Disputed(host string) (names []string) {
	if _, disputed := r.inv.env.origin.disputed[host]; !disputed {
		return nil
	}
	theirs, _ := r.Host(host)
	ours, _ := r.inv.Host(host)
	return slices.DeleteFunc(ours.Vars.Names(), func(name string) bool { return ours.Vars[name].node.Same(theirs.Vars[name].node) })
}
