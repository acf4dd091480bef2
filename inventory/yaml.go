package inventory

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// readGroups reads an inventory in Ansible's YAML format: groups by name, each
// with hosts, vars and children.
func (d *draft) readGroups(data []byte, at value.Place) {
	root, err := value.ParseYAML(data, at)
	if err != nil {
		d.fault(err)
		return
	}
	switch {
	case root.Kind == value.Null:
	case root.Kind != value.Mapping:
		d.fault(root.Place.Errorf("an inventory must be a mapping of groups, not %s", root.Kind))
	case isListing(root):
		root.MarkGenerated()
		d.readListing(root, nil)
	default:
		if plugin, ok := root.Get("plugin"); ok {
			d.readPlugin(root, plugin)
			return
		}
		if !d.rangesFit(yamlHosts(root.Pairs)) {
			return
		}
		for _, e := range root.Pairs {
			d.readGroup(e)
		}
	}
}

// sections are the keys of a group.
var sections = []string{"hosts", "vars", "children"}

func (d *draft) readGroup(group value.Entry) {
	if err := checkGroupName(group.Key); err != nil {
		d.fault(group.Place.Errorf("%w", err))
		return
	}
	group.Key = d.groupName(group.Key)
	d.group(group.Key)
	for _, section := range d.pairsOf(group) {
		switch section.Key {
		case "hosts":
			for _, host := range d.pairsOf(alone(section)) {
				d.readHost(group.Key, host)
			}
		case "vars":
			for _, v := range d.pairsOf(section) {
				d.setGroup(group.Key, v.Key, v.Value)
			}
		case "children":
			for _, child := range d.pairsOf(alone(section)) {
				d.readGroup(child)
				if name := d.groupName(child.Key); d.groups[name] != nil {
					d.addChild(group.Key, name, child.Place)
				}
			}
		default:
			if d.scripted && spelling.Nearest(section.Key, sections) == "" { // users cannot always fix a script's output
				d.warn(warning.IgnoredInventory, section.Place, "group %q: %q is ignored; a group has hosts, vars and children", group.Key, section.Key)
				continue
			}
			key := secret.WithoutValue(section.Key)
			d.fault(section.Place.Errorf("group %q: unknown key %q%s", group.Key, key, sectionHint(group.Key, key)))
		}
	}
}

// sectionHint explains an unknown key of a group. Unless it is a typo, it is usually a
// misplaced variable: a recipe's parameters have the same name as its group.
func sectionHint(group, key string) string {
	const valid = "; a group has hosts, vars and children"
	switch near := spelling.Nearest(key, sections); {
	case near != "":
		return spelling.Suggestion(near) + valid
	case group == all:
		return valid + `. Put variables and recipe parameters under "all: vars: ` + key + `:"`
	}
	return valid + `. Put variables under "vars:", or, if ` + group + ` is a recipe, its parameters under "all: vars: ` + group + `:"`
}

func (d *draft) readHost(group string, host value.Entry) {
	names := d.addHosts(group, host.Key, host.Place)
	variables := d.pairsOf(host)
	for _, name := range names {
		if h := d.hosts[name]; len(h.inline) == 0 {
			h.inline = slices.Clip(variables)
			continue
		}
		for _, v := range variables {
			d.setHost(name, v.Key, v.Value)
		}
	}
}

// pairsOf returns the pairs of a mapping. Null counts as empty.
func (d *draft) pairsOf(e value.Entry) []value.Entry {
	if e.Value.Kind != value.Null && e.Value.Kind != value.Mapping {
		d.fault(e.Value.Place.Errorf("%s: must be a mapping, not %s", secret.WithoutValue(e.Key), e.Value.Kind))
	}
	return e.Value.Pairs
}

// alone converts the shorthand "hosts: web1" to a mapping. Several names are left
// unchanged, and rejected later.
func alone(e value.Entry) value.Entry {
	if e.Value.Kind == value.Text && !strings.Contains(e.Value.Text, " ") {
		at := e.Value.Place
		e.Value = value.Node{Place: at, Kind: value.Mapping, Pairs: []value.Entry{value.Pair(at, e.Value.Text, value.Node{Place: at})}}
	}
	return e
}
