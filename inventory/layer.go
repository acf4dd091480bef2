package inventory

import "slices"

// layer holds the assignments of one host or group in order, so the last one wins. It is
// not a map so that it can share the parser's memory, which matters with many hosts.
type layer []entry

func (l layer) get(name string) (node, bool) {
	for i := len(l) - 1; i >= 0; i-- {
		if l[i].key == name {
			return l[i].value, true
		}
	}
	return node{}, false
}

func (l *layer) set(name string, value node) { *l = append(*l, entry{key: name, value: value}) }

// addTo sets the variables. With merge, mappings are merged rather than replaced.
func (l layer) addTo(vars Vars, merge bool, from *owner) {
	var last place
	source := ""
	for _, e := range l {
		if e.key == "ansible_group_priority" {
			continue
		}
		if e.value.place != last {
			last, source = e.value.place, e.value.place.String()
		}
		if merge {
			e.value = merged(vars[e.key].node, e.value)
		}
		vars.override(Value{Source: source, name: e.key, node: e.value, owner: from})
	}
}

// override sets a variable, and remembers the value that it had.
func (v Vars) override(value Value) {
	if old, ok := v[value.name]; ok {
		value.overridden = new(old)
	}
	v[value.name] = value
}

// merged applies Ansible's hash_behaviour = merge.
func merged(base, over node) node {
	if base = base.typed(); base.kind != mapping || over.typed().kind != mapping {
		return over
	}
	over = over.typed()
	var all pairs
	for _, e := range slices.Concat(base.pairs, over.pairs) {
		if i := all.find(e.key); i >= 0 {
			e.value = merged(all.all[i].value, e.value)
		}
		all.set(e)
	}
	over.pairs = all.all
	return over
}
