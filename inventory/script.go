package inventory

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// isScript reports whether a file is an inventory script. The executable bit is not
// enough, because some file systems set it on every file.
func isScript(path string, data []byte) bool {
	info, err := os.Stat(path)
	program := bytes.HasPrefix(data, []byte("#!")) || bytes.HasPrefix(data, []byte("\x7fELF"))
	return program && err == nil && info.Mode()&0o111 != 0
}

// readScript runs an inventory script and reads its groups.
func (d *draft) readScript(path string, at value.Place) error {
	at.Generated = true
	root, err := d.runScript(path, at, "--list")
	if err == nil {
		d.readListing(root, func(host string) (value.Node, error) { return d.runScript(path, at, "--host", host) })
	}
	return err
}

// isListing reports whether a file holds the output of ansible-inventory --list.
func isListing(root value.Node) bool {
	meta, _ := root.Get("_meta")
	hostvars, _ := meta.Get("hostvars")
	return hostvars.Kind == value.Mapping
}

// readListing reads what a script prints for --list. The variables of the hosts are in
// _meta.hostvars; without it, varsOf is called for each host. Having variables does not
// make a host: it has to be in a group.
func (d *draft) readListing(root value.Node, varsOf func(host string) (value.Node, error)) {
	at := root.Place
	d.scripted = true
	defer func() { d.scripted, d.listed, d.literal = false, nil, nil }()
	var groups []value.Entry
	for _, group := range root.Pairs {
		if group.Key != "_meta" {
			groups = append(groups, scriptGroup(group))
		}
	}
	meta, known := root.Get("_meta")
	hostvars, _ := meta.Get("hostvars")
	listed := map[string]bool{}
	d.listed, d.literal = listed, map[string]bool{}
	for _, host := range hostvars.Pairs {
		_, one := host.Value.Get("ansible_host") // several hosts do not have one address
		d.literal[host.Key] = hostrange.Count(host.Key) < 2 || one
	}
	if !d.rangesFit(yamlHosts(groups)) {
		return
	}
	for _, group := range groups {
		d.readGroup(group)
	}
	d.listed = nil
	if hostvars.Kind != value.Null {
		for _, host := range d.pairsOf(value.Pair(at, "hostvars", hostvars)) {
			if !d.countRange(&d.ranged, host.Key, at) {
				return
			}
			if names, _, _ := d.expand(host.Key); slices.ContainsFunc(names, func(name string) bool { return listed[name] }) {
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
		d.readHost(ungrouped, value.Pair(at, name, vars))
	}
}

// scriptGroup converts a script's group to the YAML layout. Scripts print a host list; a
// mapping with hosts, children and vars; or a single host's variables.
func scriptGroup(group value.Entry) value.Entry {
	at := group.Place
	switch {
	case group.Value.Kind == value.List:
		group.Value = value.Node{Place: at, Kind: value.Mapping, Pairs: []value.Entry{value.Pair(at, "hosts", group.Value)}}
	case isHost(group.Value):
		alone := value.Node{Place: at, Kind: value.List, Items: []value.Node{{Place: at, Kind: value.Text, Text: group.Key}}}
		group.Value = value.Node{Place: at, Kind: value.Mapping, Pairs: []value.Entry{value.Pair(at, "hosts", alone), value.Pair(at, "vars", group.Value)}}
	}
	group.Value.Pairs = slices.Clone(group.Value.Pairs)
	for i, section := range group.Value.Pairs {
		if section.Value.Kind == value.List {
			group.Value.Pairs[i].Value = keys(section.Value)
		}
	}
	return group
}

// isHost reports whether a mapping contains variables rather than group sections. Keys
// that look like misspelled sections are reported later.
func isHost(val value.Node) bool {
	return len(val.Pairs) > 0 && !slices.ContainsFunc(val.Pairs, func(e value.Entry) bool {
		return slices.Contains(sections, e.Key) || spelling.Nearest(e.Key, sections) != ""
	})
}

// keys converts a list of names to a mapping.
func keys(names value.Node) value.Node {
	made := value.Node{Place: names.Place, Kind: value.Mapping}
	for _, name := range names.Items {
		made.Pairs = append(made.Pairs, value.Pair(name.Place, name.Text, value.Node{Place: name.Place}))
	}
	return made
}

// hostsOf returns the hosts that the groups list, each once.
func hostsOf(groups []value.Entry) []string {
	var names []string
	for _, group := range groups {
		hosts, _ := group.Value.Get("hosts")
		for _, host := range hosts.Pairs {
			names = append(names, host.Key)
		}
	}
	return unique(names)
}

// program returns the limits for the program of an inventory. What it prints on stderr becomes a
// warning, since it may say that hosts are missing.
func (d *draft) program(at value.Place) input.Program {
	p := d.script
	if limit := d.env.from.Config.defaults.InventoryTimeout; limit != nil {
		p.Time = *limit
	}
	p.Stderr = func(text string) { d.warn(warning.InventoryProgram, value.Place{File: at.File}, "%s", text) }
	return p
}

// runScript returns the mapping that a script prints.
func (d *draft) runScript(path string, at value.Place, args ...string) (value.Node, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return value.Node{}, at.Errorf("%w", err)
	}
	run := strings.Join(args, " ")
	program := d.program(at)
	program.Args = append([]string{absolute}, args...)
	printed, err := program.Output(d.env.Context())
	if err != nil {
		return value.Node{}, at.Errorf("running it with %s: %w", run, err)
	}
	printed = input.Text(printed)
	if root, ok := value.ParseJSONObject(printed, at); ok {
		return root, nil
	}
	root, err := value.ParseYAML(printed, at)
	if err == nil && root.Kind != value.Mapping {
		err = fmt.Errorf("it is %s", root.Kind)
	}
	if err != nil {
		return value.Node{}, at.Errorf("its output for %s is not a mapping: %w", run, err)
	}
	return root.At(at), nil
}
