package inventory

import (
	"slices"
	"strings"
)

// readGroups reads an inventory in Ansible's YAML format: groups by name, each
// with hosts, vars and children.
func (d *draft) readGroups(data []byte, at place) {
	root, err := parseYAML(data, at)
	if err != nil {
		d.fault(err)
		return
	}
	switch {
	case root.kind == null:
	case root.kind != mapping:
		d.fault(root.place.faultf("an inventory must be a mapping of groups, not %s", root.kind))
	case isListing(root):
		root.markGenerated()
		d.readListing(root, nil)
	default:
		if plugin, ok := root.get("plugin"); ok {
			d.fault(plugin.place.faultf("this configures the inventory plugin %q; plugins are not supported, so save its hosts with \"ansible-inventory -i %s --list >hosts.json\", or run that in an inventory script", plugin.text, at.file))
			return
		}
		for _, e := range root.pairs {
			d.readGroup(e)
		}
	}
}

// sections are the keys of a group.
var sections = []string{"hosts", "vars", "children"}

func (d *draft) readGroup(group entry) {
	if err := checkGroupName(group.key); err != nil {
		d.fault(group.place.faultf("%w", err))
		return
	}
	group.key = d.groupName(group.key)
	d.group(group.key)
	for _, section := range d.pairsOf(group) {
		switch section.key {
		case "hosts":
			for _, host := range d.pairsOf(alone(section)) {
				d.readHost(group.key, host)
			}
		case "vars":
			for _, v := range d.pairsOf(section) {
				d.setGroup(group.key, v.key, v.value)
			}
		case "children":
			for _, child := range d.pairsOf(alone(section)) {
				d.readGroup(child)
				if name := d.groupName(child.key); d.groups[name] != nil {
					d.addChild(group.key, name, child.place)
				}
			}
		default:
			if d.scripted && nearest(section.key, sections) == "" { // users cannot always fix a script's output
				d.warn(section.place, "group %q: %q is ignored; a group has hosts, vars and children", group.key, section.key)
				continue
			}
			d.fault(section.place.faultf("group %q: unknown key %q%s", group.key, section.key, sectionHint(group.key, section.key)))
		}
	}
}

// sectionHint explains an unknown key of a group. Unless it is a typo, it is usually a
// misplaced variable: a recipe's parameters have the same name as its group.
func sectionHint(group, key string) string {
	const valid = "; a group has hosts, vars and children"
	switch near := nearest(key, sections); {
	case near != "":
		return suggestion(near) + valid
	case group == all:
		return valid + `. Put variables and recipe parameters under "all: vars: ` + key + `:"`
	}
	return valid + `. Put variables under "vars:", or, if ` + group + ` is a recipe, its parameters under "all: vars: ` + group + `:"`
}

func (d *draft) readHost(group string, host entry) {
	names := d.addHosts(group, host.key, host.place)
	variables := d.pairsOf(host)
	for _, name := range names {
		if h := d.hosts[name]; len(h.inline) == 0 {
			h.inline = slices.Clip(variables)
			continue
		}
		for _, v := range variables {
			d.setHost(name, v.key, v.value)
		}
	}
}

// pairsOf returns the pairs of a mapping. Null counts as empty.
func (d *draft) pairsOf(e entry) []entry {
	if e.value.kind != null && e.value.kind != mapping {
		d.fault(e.value.place.faultf("%s: must be a mapping, not %s", e.key, e.value.kind))
	}
	return e.value.pairs
}

// alone converts the shorthand "hosts: web1" to a mapping. Several names are left
// unchanged, and rejected later.
func alone(e entry) entry {
	if e.value.kind == text && !strings.Contains(e.value.text, " ") {
		at := e.value.place
		e.value = node{place: at, kind: mapping, pairs: []entry{pair(at, e.value.text, node{place: at})}}
	}
	return e
}
