package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// part is a dotted assignment from -e: "vm.provider" sets the key provider of the
// mapping vm.
type part struct {
	name  string   // of the variable
	path  []string // the keys, from the outermost; at least one
	value node
}

// extra holds the -e assignments: whole variables, and parts of existing ones.
type extra struct {
	whole layer
	parts []part
	owner *owner
	merge bool // see [layer.addTo]
}

// set replaces a whole variable, discarding earlier assignments to it.
func (x *extra) set(name string, value node) {
	x.whole.set(name, value)
	x.parts = slices.DeleteFunc(x.parts, func(p part) bool { return p.name == name })
}

// setPart sets a part of a variable. A later one wins.
func (x *extra) setPart(p part) error {
	whole, ok := x.whole.get(p.name)
	if !ok {
		x.parts = append(x.parts, p)
		return nil
	}
	changed, err := p.in(whole)
	if err == nil {
		x.whole.set(p.name, changed)
	}
	return err
}

// partOf parses an assignment such as "vm.provider=qemu". It returns false if the key
// has no dot.
func partOf(key string, value node) (part, bool, error) {
	words := strings.Split(key, ".")
	if len(words) == 1 {
		return part{}, false, nil
	}
	if !isVariableName(words[0]) || slices.Contains(words, "") {
		return part{}, true, value.place.faultf("%q is not a valid dotted key, such as vm.machine.cpus", key)
	}
	return part{words[0], words[1:], value}, true, nil
}

// in returns a copy of the variable with the part set.
func (p part) in(variable node) (node, error) {
	changed, broken := variable.with(p.path, p.value)
	if broken.kind == null {
		return changed, nil
	}
	through := strings.Join(append([]string{p.name}, p.path[:broken.depth]...), ".")
	from := ""
	if broken.place.file != "" {
		from = fmt.Sprintf(" (%s)", broken.place)
	}
	return node{}, p.value.place.faultf("%s.%s: %s is %s, not a mapping%s", p.name, strings.Join(p.path, "."), through, broken.kind, from)
}

// obstacle is a value along a path that is not a mapping.
type obstacle struct {
	kind  kind // null if there is none
	place place
	depth int // keys before it
}

// with returns a copy of the mapping with the value at path, creating intermediate
// mappings as needed.
func (n node) with(path []string, value node) (node, obstacle) {
	if len(path) == 0 {
		return value, obstacle{}
	}
	if n.kind == null {
		n = node{place: value.place, kind: mapping}
	}
	if n = n.structured(); n.kind != mapping {
		return node{}, obstacle{kind: n.kind, place: n.place}
	}
	inner, _ := n.get(path[0])
	inner, broken := inner.with(path[1:], value)
	if broken.kind != null {
		broken.depth++
		return node{}, broken
	}
	n.pairs = slices.DeleteFunc(slices.Clone(n.pairs), func(e entry) bool { return e.key == path[0] })
	n.pairs = append(n.pairs, pair(value.place, path[0], inner))
	return n, obstacle{}
}

// apply sets the variables on the hosts. A part is set on the hosts that have its
// variable, or on all hosts if none does. The others keep it for [Inventory.Variants].
func (x *extra) apply(hosts []Host) error {
	for _, h := range hosts {
		x.whole.addTo(h.Vars, x.merge, x.owner)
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
			changed, err := p.in(before.node)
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
