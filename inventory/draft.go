package inventory

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// all is the group that holds every host.
const all = "all"

// draft is an inventory while its files are being read.
type draft struct {
	hosts     map[string]*draftHost
	hostOrder []string
	groups    map[string]*draftGroup
	order     []string // of the groups
	faults    *multierror.Error
	env       *environment
	script    input.Program    // how inventory scripts are run
	listed    map[string]bool  // the hosts in the groups of the script that is being read
	scripted  bool             // a script's output is being read; its names may come from any external system
	literal   map[string]bool  // script host names that are not parsed for ranges or ports
	settings  map[string]error // hosts with "=" in their name, and the error to report if they have no address
	sources   []string         // the files and host lists so far, with the current one
	exposed   []string         // files that other users can change
	ranged    int              // how many names the ranges have expanded to
	seen      appearance
}

type draftHost struct {
	file          string // see [Host]
	inline, files value.Layer
}

type draftGroup struct {
	hosts, children, parents []string
	holds                    map[string]bool // hosts, as a set
	inline, files            value.Layer
	play                     value.Layer // from group_vars in [Sources.PlayDirs]
	priority                 int         // 1 unless ansible_group_priority says otherwise, as with Ansible
}

func newDraft() *draft {
	d := &draft{hosts: map[string]*draftHost{}, groups: map[string]*draftGroup{}, settings: map[string]error{}, env: newEnvironment(Sources{}),
		script: input.Program{Limit: input.Inventory, Time: input.Patience}}
	d.seen.loose = map[string][]string{}
	d.group(all)
	d.group(ungrouped)
	return d
}

func (d *draft) fault(err error) { d.faults = multierror.Append(d.faults, err) }

func (d *draft) warn(name warning.Name, at value.Place, format string, args ...any) {
	d.env.from.warn(name, at, format, args...)
}

// canceled reports whether the caller has given up, so that the result no longer matters.
func (d *draft) canceled() bool { return d.env.Context().Err() != nil }

// group returns the named group, creating it if needed.
func (d *draft) group(name string) *draftGroup {
	g, ok := d.groups[name]
	if !ok {
		g = &draftGroup{holds: map[string]bool{}, priority: 1}
		d.groups[name] = g
		d.order = append(d.order, name)
		d.seen.groups = append(d.seen.groups, name)
	}
	return g
}

// addHosts expands a pattern, adds the hosts to a group and returns their names.
func (d *draft) addHosts(group, pattern string, at value.Place) []string {
	if d.canceled() {
		return nil
	}
	if !d.countRange(&d.ranged, pattern, at) {
		return nil
	}
	names, port, err := d.expand(pattern)
	if err != nil && d.scripted && pattern != "" && !strings.ContainsFunc(pattern, unicode.IsControl) {
		names, err = []string{pattern}, nil
	}
	if err != nil {
		d.fault(at.Errorf("%w", err))
		return nil
	}
	for _, name := range names {
		if d.listed != nil {
			d.listed[name] = true
		}
		if d.hosts[name] == nil {
			d.hosts[name] = &draftHost{}
			if at.Base != "" {
				d.hosts[name].file = at.File
			}
			d.hostOrder = append(d.hostOrder, name)
		} else if before, _ := d.hosts[name].inline.Get("ansible_port"); port != 0 && !d.scripted && !before.Same(portNode(port, at)) {
			d.warn(warning.AnsibleDifference, at, "%s gets port %d; with Ansible, only the first line that names a host can set its port like this", name, port)
		}
		if g := d.group(group); group == all || group == ungrouped {
			if !d.scripted || d.listed != nil { // a script's hostvars do not list hosts
				d.seen.loose[group] = append(d.seen.loose[group], name)
			}
		} else if !g.holds[name] {
			g.holds[name] = true
			g.hosts = append(g.hosts, name)
		}
		if port != 0 {
			d.setHost(name, "ansible_port", portNode(port, at))
		}
	}
	return names
}

// setHost sets a host variable. A later file overrides an earlier one, but conflicting
// values within a file are an error.
func (d *draft) setHost(host, variable string, value value.Node) {
	vars := &d.hosts[host].inline
	if old, ok := vars.Get(variable); ok && old.Place.File == value.Place.File && !old.Same(value) {
		d.fault(value.Place.Errorf("host %s: variable %q contradicts %s", host, variable, old.Place))
		return
	}
	vars.Set(variable, value)
}

func (d *draft) setGroup(group, variable string, value value.Node) {
	if variable == "ansible_group_priority" {
		var priority int
		if err := decode.Into(value, &priority); err != nil {
			d.fault(value.Place.Errorf("%s: %w", variable, err))
		}
		d.group(group).priority = priority
	}
	d.group(group).inline.Set(variable, value)
}

// addChild makes a group the child of another one.
func (d *draft) addChild(parent, child string, at value.Place) {
	if parent == all && child == ungrouped || d.canceled() {
		return
	}
	if child == ungrouped && parent != ungrouped {
		d.warn(warning.IgnoredInventory, at, "ignoring group %q as a child of %q: it only contains hosts without a group", child, parent)
		return
	}
	if child == all || parent == ungrouped {
		d.fault(at.Errorf("group %q cannot be a child of group %q", child, parent))
		return
	}
	p, c := d.group(parent), d.group(child)
	d.seen.links = append(d.seen.links, link{parent, child, at.Line})
	if parent == all || slices.Contains(c.parents, parent) {
		return
	}
	if d.contains(child, parent) {
		d.fault(at.Errorf("group %q cannot be a child of %q, which it contains", child, parent))
		return
	}
	p.children = append(p.children, child)
	c.parents = append(c.parents, parent)
}

// contains reports whether inner is outer or one of its descendants. It searches from both
// ends in step, so that adding a link costs no more than the smaller side.
func (d *draft) contains(outer, inner string) bool {
	down, up := []string{outer}, []string{inner}
	below, above := setOf(down), setOf(up)
	extend := func(found []string, seen map[string]bool, next []string) []string {
		for _, name := range next {
			if !seen[name] {
				seen[name], found = true, append(found, name)
			}
		}
		return found
	}
	for i := 0; i < len(down) && i < len(up); i++ {
		if above[down[i]] || below[up[i]] {
			return true
		}
		down, up = extend(down, below, d.groups[down[i]].children), extend(up, above, d.groups[up[i]].parents)
	}
	return false
}

// ancestors returns the groups that hold a group, without "all", nearest first.
func (d *draft) ancestors(group string) []string {
	found := slices.Clone(d.groups[group].parents)
	seen := setOf(found)
	for i := 0; i < len(found); i++ {
		for _, p := range d.groups[found[i]].parents {
			if !seen[p] {
				seen[p] = true
				found = append(found, p)
			}
		}
	}
	return found
}

// groupName returns the name that Ansible gives a group.
func (d *draft) groupName(written string) string {
	return d.env.from.Config.defaults.GroupName(written)
}
