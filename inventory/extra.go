package inventory

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/value"
)

// WithExtra returns a copy of the inventory with variables that override all others on
// every host. An assignment is space-separated KEY=VALUE pairs (strings, with shell
// quoting), a JSON or YAML mapping, or @FILE containing a mapping. Later assignments
// win. Paths in values are relative to the working directory, or to FILE's directory.
//
// A dotted KEY, such as vm.machine.cpus, sets one entry of a mapping on each host that
// has the variable. If no host has it, it is created on all hosts. In a mapping, such a
// key also defines a variable of that whole name.
func (inv *Inventory) WithExtra(assignments ...string) (*Inventory, error) {
	hosts := slices.Clone(inv.declared)
	for i, h := range hosts {
		hosts[i].Vars = h.Vars.named()
	}
	before := *inv.env // which records the assignments
	if err := setExtra(hosts, assignments, &before); err != nil {
		return nil, err
	}
	after, err := assemble(inv.dir, inv.tree, hosts, nil, before.derived())
	if err == nil {
		after.warnOfTypos(func(at value.Place) bool { return at.Extra }) // Load already warned about the others
	}
	return after, err
}

// setExtra applies assignments to the hosts' variables, in place.
func setExtra(hosts []Host, assignments []string, env *environment) error {
	x := extra{merge: env.from.Config.defaults.Merge, owner: &owner{used: env.used}}
	var faults *multierror.Error
	for _, assignment := range assignments {
		faults = multierror.Append(faults, x.assign(assignment, env))
	}
	if err := joinFaults(faults); err != nil {
		return err
	}
	env.origin.extras = append(slices.Clip(env.origin.extras), x)
	return x.apply(hosts)
}

func (x *extra) assign(assignment string, env *environment) error {
	assignment = strings.TrimSpace(assignment)
	at := value.Place{File: value.CommandLine, Extra: true}
	data := []byte(assignment)
	if path, ok := strings.CutPrefix(assignment, "@"); ok {
		var err error
		if data, err = env.ReadFile(path); err != nil {
			return at.Errorf("%w", err)
		}
		if data, at, err = env.Unseal(data, value.Place{File: path, Base: filepath.Dir(path), Extra: true}); err != nil {
			return err
		}
	} else if !isMapping(assignment) {
		return x.assignWords(assignment)
	}
	root, err := value.ParseYAML(data, at)
	if err == nil && root.Kind != value.Mapping {
		err = root.Place.Errorf("extra variables must be a mapping of names to values, not %s", root.Kind)
	}
	if err != nil {
		return err
	}
	if at.File == value.CommandLine {
		root = root.At(at)
	}
	for _, e := range root.Pairs {
		if name, _, _ := strings.Cut(e.Key, "."); !isVariableName(name) {
			x.set(e.Key, e.Value)
		} else if err := x.setKey(e.Key, e.Value); err != nil {
			return err
		} else if name != e.Key && !strings.HasPrefix(name, "hrun_") {
			x.set(e.Key, e.Value) // Ansible has it only under this name
			env.used.names.Store(e.Key, true)
		}
	}
	return nil
}

// setKey sets a variable, or part of one if the key is dotted.
func (x *extra) setKey(key string, value value.Node) error {
	p, dotted, err := parseDottedKey(key, value)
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
	at := value.Place{File: value.CommandLine, Extra: true}
	all, err := shellwords.SplitTemplates(assignment)
	if err != nil {
		return at.Errorf("%w", err)
	}
	for _, word := range all {
		key, val, ok := strings.Cut(word, "=")
		if !ok || key == "" {
			// The word is not shown: it may be part of a password with a space.
			return at.Errorf("expected KEY=VALUE, a mapping or @FILE; a value with spaces needs quotes inside the shell's quotes: -e 'KEY=\"two words\"'")
		}
		said := value.Node{Place: at, Kind: value.Text, Text: val}
		if !strings.Contains(key, ".") && !isVariableName(key) {
			return at.Errorf("%q is not a valid variable name", key)
		}
		if err := x.setKey(key, said); err != nil {
			return err
		}
	}
	return nil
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
