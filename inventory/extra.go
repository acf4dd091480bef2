package inventory

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"
)

// extraSource is the source of command-line variables.
const extraSource = "-e"

// WithExtra returns a copy of the inventory with variables that override all others on
// every host. An assignment is space-separated KEY=VALUE pairs (strings, with shell
// quoting), a JSON or YAML mapping, or @FILE containing a mapping. Later assignments
// win. Paths in values are relative to the working directory, or to FILE's directory.
//
// A dotted KEY, such as vm.machine.cpus, sets one entry of a mapping on each host that
// has the variable. If no host has it, it is created on all hosts.
func (inv *Inventory) WithExtra(assignments ...string) (*Inventory, error) {
	hosts := slices.Clone(inv.declared)
	for i, h := range hosts {
		hosts[i].Vars = h.Vars.named()
	}
	if err := setExtra(hosts, assignments, inv.secrets); err != nil {
		return nil, err
	}
	after, err := assemble(inv.dir, inv.tree, hosts, nil, inv.secrets.renewed())
	if err == nil {
		after.warnOfSlips(func(at place) bool { return at.extra }) // Load already warned about the others
	}
	return after, err
}

// setExtra applies assignments to the hosts' variables, in place.
func setExtra(hosts []Host, assignments []string, secrets *keeper) error {
	x := extra{merge: secrets.from.Config.merge, owner: &owner{used: secrets.used}}
	var faults *multierror.Error
	for _, assignment := range assignments {
		faults = multierror.Append(faults, x.assign(assignment, secrets))
	}
	if err := tidy(faults); err != nil {
		return err
	}
	return x.apply(hosts)
}

func (x *extra) assign(assignment string, secrets *keeper) error {
	assignment = strings.TrimSpace(assignment)
	at := place{file: extraSource, extra: true}
	data := []byte(assignment)
	if path, ok := strings.CutPrefix(assignment, "@"); ok {
		var err error
		if data, err = secrets.readFile(path); err != nil {
			return at.faultf("%w", err)
		}
		if data, at, err = secrets.unseal(data, place{file: path, base: filepath.Dir(path), extra: true}); err != nil {
			return err
		}
	} else if !isMapping(assignment) {
		return x.assignWords(assignment)
	}
	root, err := parseYAML(data, at)
	if err == nil && root.kind != mapping {
		err = root.place.faultf("extra variables must be a mapping of names to values, not %s", root.kind)
	}
	if err != nil {
		return err
	}
	if at.file == extraSource {
		root = root.at(at)
	}
	for _, e := range root.pairs {
		if name, _, _ := strings.Cut(e.key, "."); !isVariableName(name) {
			x.set(e.key, e.value)
		} else if err := x.setKey(e.key, e.value); err != nil {
			return err
		}
	}
	return nil
}

// setKey sets a variable, or part of one if the key is dotted.
func (x *extra) setKey(key string, value node) error {
	p, dotted, err := partOf(key, value)
	switch {
	case err != nil:
		return err
	case dotted:
		return x.setPart(p)
	}
	x.set(key, value)
	return nil
}

// isMapping reports whether an assignment is JSON or YAML and not KEY=VALUE.
func isMapping(assignment string) bool {
	colon, equals := strings.IndexByte(assignment, ':'), strings.IndexByte(assignment, '=')
	return strings.HasPrefix(assignment, "{") || colon >= 0 && (equals < 0 || colon < equals)
}

func (x *extra) assignWords(assignment string) error {
	at := place{file: extraSource, extra: true}
	all, err := wordsWithTemplates(assignment)
	if err != nil {
		return at.faultf("%w", err)
	}
	for _, word := range all {
		key, value, ok := strings.Cut(word, "=")
		if !ok || key == "" {
			// The word is not shown: it may be part of a password with a space.
			return at.faultf("expected KEY=VALUE, a mapping or @FILE; a value with spaces needs quotes inside the shell's quotes: -e 'KEY=\"two words\"'")
		}
		said := node{place: at, kind: text, text: value}
		if !strings.Contains(key, ".") && !isVariableName(key) {
			return at.faultf("%q is not a valid variable name", key)
		}
		if err := x.setKey(key, said); err != nil {
			return err
		}
	}
	return nil
}

var templateTag = regexp.MustCompile(`(?s)\{\{.*?\}\}`)

// wordsWithTemplates is like words, but keeps the spaces and quotes inside {{ }}.
func wordsWithTemplates(s string) ([]string, error) {
	var tags []string
	all, err := words(templateTag.ReplaceAllStringFunc(s, func(tag string) string {
		mark := fmt.Sprintf("\x00%d\x00", len(tags))
		tags = append(tags, mark, tag)
		return mark
	}), false)
	restore := strings.NewReplacer(tags...)
	for i, word := range all {
		all[i] = restore.Replace(word)
	}
	return all, err
}

// isVariableName reports whether Ansible accepts the name for a variable.
func isVariableName(name string) bool {
	for i, c := range name {
		letter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || c == '_'
		if !letter && (i == 0 || c < '0' || c > '9') {
			return false
		}
	}
	return true
}

// at returns a copy of the node with all positions set to p.
func (n node) at(p place) node {
	n.place = p
	n.items, n.pairs = slices.Clone(n.items), slices.Clone(n.pairs)
	for i := range n.items {
		n.items[i] = n.items[i].at(p)
	}
	for i, e := range n.pairs {
		n.pairs[i].place, n.pairs[i].value = p, e.value.at(p)
	}
	return n
}
