package vars

import "hash/crc32"

// tree is an immutable map, sorted by name, whose copies share their unchanged parts. It is
// a treap. The nil tree is empty.
type tree[V any] struct {
	name        string
	value       V
	priority    uint32
	left, right *tree[V]
}

func (t *tree[V]) get(name string) (v V, ok bool) {
	for t != nil {
		switch {
		case name == t.name:
			return t.value, true
		case name < t.name:
			t = t.left
		default:
			t = t.right
		}
	}
	return v, false
}

// with returns a tree that also has a name. The nodes on the path to it are new.
func (t *tree[V]) with(name string, v V) *tree[V] {
	if t == nil {
		return &tree[V]{name: name, value: v, priority: crc32.ChecksumIEEE([]byte(name)) * 2654435761}
	}
	c := *t
	switch {
	case name == c.name:
		c.value = v
	case name < c.name:
		c.left = c.left.with(name, v)
		if c.left.priority > c.priority {
			top := c.left
			c.left, top.right = top.right, &c
			return top
		}
	default:
		c.right = c.right.with(name, v)
		if c.right.priority > c.priority {
			top := c.right
			c.right, top.left = top.left, &c
			return top
		}
	}
	return &c
}

// names appends the names in order.
func (t *tree[V]) names(to []string) []string {
	if t == nil {
		return to
	}
	return t.right.names(append(t.left.names(to), t.name))
}

// reverted returns a tree in which a name is as in another, or missing like there.
func (t *tree[V]) reverted(to *tree[V], name string) *tree[V] {
	if v, ok := to.get(name); ok {
		return t.with(name, v)
	}
	return t.without(name)
}

func (t *tree[V]) without(name string) *tree[V] {
	if t == nil {
		return nil
	}
	c := *t
	switch {
	case name == c.name:
		return c.left.join(c.right)
	case name < c.name:
		c.left = c.left.without(name)
	default:
		c.right = c.right.without(name)
	}
	return &c
}

// join returns a tree that also has the names of another, all of which are greater.
func (t *tree[V]) join(greater *tree[V]) *tree[V] {
	switch {
	case t == nil:
		return greater
	case greater == nil:
		return t
	case t.priority > greater.priority:
		c := *t
		c.right = c.right.join(greater)
		return &c
	}
	c := *greater
	c.left = t.join(c.left)
	return &c
}
