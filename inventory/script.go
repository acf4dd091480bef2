package inventory

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
)

// isScript reports whether a file is an inventory script. The executable bit is not
// enough, because some file systems set it on every file.
func isScript(path string, data []byte) bool {
	info, err := os.Stat(path)
	program := bytes.HasPrefix(data, []byte("#!")) || bytes.HasPrefix(data, []byte("\x7fELF"))
	return program && err == nil && info.Mode()&0o111 != 0
}

// readScript runs an inventory script and reads its groups.
func (d *draft) readScript(path string, at place) error {
	at.generated = true
	root, err := d.runScript(path, at, "--list")
	if err == nil {
		d.readListing(root, func(host string) (node, error) { return d.runScript(path, at, "--host", host) })
	}
	return err
}

// isListing reports whether a file holds the output of ansible-inventory --list.
func isListing(root node) bool {
	meta, _ := root.get("_meta")
	hostvars, _ := meta.get("hostvars")
	return hostvars.kind == mapping
}

// markGenerated marks all values as coming from a dynamic inventory.
func (n *node) markGenerated() {
	n.place.generated = true
	for i := range n.items {
		n.items[i].markGenerated()
	}
	for i := range n.pairs {
		n.pairs[i].value.markGenerated()
	}
}

// readListing reads what a script prints for --list. The variables of the hosts are in
// _meta.hostvars; without it, varsOf is called for each host. Having variables does not
// make a host: it has to be in a group.
func (d *draft) readListing(root node, varsOf func(host string) (node, error)) {
	at := root.place
	d.scripted = true
	defer func() { d.scripted, d.literal = false, nil }()
	var groups []entry
	for _, group := range root.pairs {
		if group.key != "_meta" {
			groups = append(groups, scriptGroup(group))
		}
	}
	meta, known := root.get("_meta")
	hostvars, _ := meta.get("hostvars")
	listed := map[string]bool{}
	d.listed, d.literal = listed, map[string]bool{}
	for _, host := range hostvars.pairs {
		names, _, _ := d.expand(host.key)
		_, one := host.value.get("ansible_host") // several hosts do not have one address
		d.literal[host.key] = len(names) < 2 || one
	}
	for _, group := range groups {
		d.readGroup(group)
	}
	d.listed = nil
	if hostvars.kind != null {
		for _, host := range d.pairsOf(pair(at, "hostvars", hostvars)) {
			if names, _, _ := d.expand(host.key); slices.ContainsFunc(names, func(name string) bool { return listed[name] }) {
				d.readHost(ungrouped, host)
			}
		}
		return
	}
	for _, name := range hostsOf(groups) {
		vars, err := varsOf(name)
		if err != nil && known {
			continue // _meta.hostvars exists, but has nothing for this host
		}
		if err != nil {
			d.fault(err)
			return
		}
		d.readHost(ungrouped, pair(at, name, vars))
	}
}

// scriptGroup converts a script's group to the YAML layout. Scripts print a host list; a
// mapping with hosts, children and vars; or a single host's variables.
func scriptGroup(group entry) entry {
	at := group.place
	switch {
	case group.value.kind == list:
		group.value = node{place: at, kind: mapping, pairs: []entry{pair(at, "hosts", group.value)}}
	case isHost(group.value):
		alone := node{place: at, kind: list, items: []node{{place: at, kind: text, text: group.key}}}
		group.value = node{place: at, kind: mapping, pairs: []entry{pair(at, "hosts", alone), pair(at, "vars", group.value)}}
	}
	group.value.pairs = slices.Clone(group.value.pairs)
	for i, section := range group.value.pairs {
		if section.value.kind == list {
			group.value.pairs[i].value = keys(section.value)
		}
	}
	return group
}

// isHost reports whether a mapping contains variables rather than group sections. Keys
// that look like misspelled sections are reported later.
func isHost(value node) bool {
	return len(value.pairs) > 0 && !slices.ContainsFunc(value.pairs, func(e entry) bool {
		return slices.Contains(sections, e.key) || nearest(e.key, sections) != ""
	})
}

// keys converts a list of names to a mapping.
func keys(names node) node {
	made := node{place: names.place, kind: mapping}
	for _, name := range names.items {
		made.pairs = append(made.pairs, pair(name.place, name.text, node{place: name.place}))
	}
	return made
}

// hostsOf returns the hosts that the groups list, each once.
func hostsOf(groups []entry) []string {
	var names []string
	for _, group := range groups {
		hosts, _ := group.value.get("hosts")
		for _, host := range hosts.pairs {
			names = append(names, host.key)
		}
	}
	return unique(names)
}

// runScript returns the mapping that a script prints.
func (d *draft) runScript(path string, at place, args ...string) (node, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return node{}, at.faultf("%w", err)
	}
	run := strings.Join(args, " ")
	program := d.script
	program.Args = append([]string{absolute}, args...)
	printed, err := program.Output(d.secrets.context())
	if err != nil {
		return node{}, at.faultf("running it with %s: %w", run, err)
	}
	printed = input.Text(printed)
	if isJSON(printed) {
		if root, err := parseJSON(printed, at); err == nil && root.kind == mapping {
			return root, nil
		}
	}
	root, err := parseYAML(printed, at)
	if err == nil && root.kind != mapping {
		err = fmt.Errorf("it is %s", root.kind)
	}
	if err != nil {
		return node{}, at.faultf("its output for %s is not a mapping: %w", run, err)
	}
	return root.at(at), nil
}
