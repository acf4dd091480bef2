package value

import "slices"

// Layer holds the assignments of one host or group in order, so the last one wins. It is
// not a map so that it can share the parser's memory, which matters with many hosts.
type Layer []Entry

// Get returns the last value of a variable, and whether it is set.
func (l Layer) Get(name string) (Node, bool) {
	for i := len(l) - 1; i >= 0; i-- {
		if l[i].Key == name {
			return l[i].Value, true
		}
	}
	return Node{}, false
}

// Set adds an assignment.
func (l *Layer) Set(name string, value Node) { *l = append(*l, Entry{Key: name, Value: value}) }

// Merge applies Ansible's hash_behaviour = merge.
func Merge(base, over Node) Node {
	base = base.Typed()
	if base.Kind != Mapping || over.Typed().Kind != Mapping {
		return over
	}
	over = over.Typed()
	var all pairs
	for _, e := range slices.Concat(base.Pairs, over.Pairs) {
		if i := all.find(e.Key); i >= 0 {
			e.Value = Merge(all.all[i].Value, e.Value)
		}
		all.set(e)
	}
	over.Pairs = all.all
	return over
}

// Obstacle is a value along a path that is not a mapping.
type Obstacle struct {
	Kind  Kind // null if there is none
	Place Place
	Depth int // keys before it

	Template bool // its result may well be a mapping
}

// With returns a copy of the mapping with the value at path, creating intermediate
// mappings as needed, or else what is in the way.
func (n Node) With(path []string, value Node) (Node, Obstacle) {
	if len(path) == 0 {
		return value, Obstacle{}
	}
	if n.Kind == Null {
		n = Node{Place: value.Place, Kind: Mapping}
	}
	n = n.Structured()
	if n.Kind != Mapping {
		return Node{}, Obstacle{Kind: n.Kind, Place: n.Place, Template: n.IsTemplate()}
	}
	inner, _ := n.Get(path[0])
	inner, broken := inner.With(path[1:], value)
	if broken.Kind != Null {
		broken.Depth++
		return Node{}, broken
	}
	n.Pairs = slices.DeleteFunc(slices.Clone(n.Pairs), func(e Entry) bool { return e.Key == path[0] })
	n.Pairs = append(n.Pairs, Pair(value.Place, path[0], inner))
	return n, Obstacle{}
}
