package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// dottedKey is an assignment from -e with a dotted key: "vm.provider" sets the key provider of the
// mapping vm.
type dottedKey struct {
	name  string   // of the variable
	path  []string // the keys, from the outermost; at least one
	value value.Node
}

// extra holds the -e assignments: whole variables, and parts of existing ones.
type extra struct {
	whole value.Layer
	parts []dottedKey
	owner *owner
	merge bool // see [Vars.add]
}

// set replaces a whole variable, discarding earlier assignments to it.
func (x *extra) set(name string, value value.Node) {
	x.whole.Set(name, value)
	x.parts = slices.DeleteFunc(x.parts, func(p dottedKey) bool { return p.name == name })
}

// setPart sets a part of a variable. A later one wins.
func (x *extra) setPart(p dottedKey) error {
	whole, ok := x.whole.Get(p.name)
	if !ok {
		x.parts = append(x.parts, p)
		return nil
	}
	changed, err := p.in(whole, "")
	if err == nil {
		x.whole.Set(p.name, changed)
	}
	return err
}

// parseDottedKey parses an assignment such as "vm.provider=qemu". It returns false if the key
// has no dot.
func parseDottedKey(key string, value value.Node) (dottedKey, bool, error) {
	words := strings.Split(key, ".")
	if len(words) == 1 {
		return dottedKey{}, false, nil
	}
	if !isVariableName(words[0]) || slices.Contains(words, "") {
		return dottedKey{}, true, value.Place.Errorf("%q is not a valid dotted key, such as vm.machine.cpus", key)
	}
	return dottedKey{words[0], words[1:], value}, true, nil
}

// in returns a copy of the variable with the part set. Host is empty for a variable from -e.
func (p dottedKey) in(variable value.Node, host string) (value.Node, error) {
	changed, broken := variable.With(p.path, p.value)
	if broken.Kind == value.Null {
		return changed, nil
	}
	through := strings.Join(append([]string{p.name}, p.path[:broken.Depth]...), ".")
	from := ""
	if broken.Place.File != "" {
		from = fmt.Sprintf(" (%s)", broken.Place)
	}
	key := p.name + "." + strings.Join(p.path, ".")
	if !broken.Template {
		return value.Node{}, p.value.Place.Errorf("%s: %s is %s, not a mapping%s", key, through, broken.Kind, from)
	}
	if host != "" {
		from = " for host " + host + from
	}
	return value.Node{}, p.value.Place.Errorf("%s: %s is a template%s, not a mapping; to change part of its result, "+
		"set a variable that the template reads, or all of %s, as JSON", key, through, from, through)
}

// apply sets the variables on the hosts. A part is set on the hosts that have its
// variable, or on all hosts if none does. The others keep it for [Inventory.Variants].
func (x *extra) apply(hosts []Host) error {
	for _, h := range hosts {
		h.Vars.add(x.whole, x.merge, x.owner)
	}
	for _, p := range x.parts {
		nobody := !slices.ContainsFunc(hosts, func(h Host) bool { _, has := h.Vars[p.name]; return has })
		for i, h := range hosts {
			vars := h.Vars
			if _, has := vars[p.name]; !has && !nobody {
				vars = h.parts.named()
				hosts[i].parts = vars
			}
			before := vars[p.name]
			changed, err := p.in(before.node, h.Name)
			if err != nil {
				return err
			}
			after := newValue(p.name, changed)
			after.owner = cmp.Or(before.owner, x.owner)
			vars.override(after)
		}
	}
	return nil
}
