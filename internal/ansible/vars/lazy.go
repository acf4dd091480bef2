package vars

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

var errContainsItself = errors.New("a variable contains itself")

// naming says whose value a node is.
type naming struct {
	name  string // of the variable; empty for the argument of a task
	key   string // the path within it, for messages
	final bool   // it has no templates, whatever it looks like
	clear bool   // its !vault values are plain text; see [View.inClear]

	evidence secret.Evidence // that it is a secret
}

func (n naming) secret() bool { return secret.IsName(n.name + n.key) }

// memo holds the values of a view's variables, or of a mapping's keys.
type memo struct {
	outcomes map[any]*outcome
	cyclic   bool // one of the values leads back here, so that printing them would never end
}

type outcome struct {
	value any
	err   error
	done  bool
}

// remember computes a value once. The name is for messages.
func (e *evaluation) remember(m *memo, key any, name string, compute func() (any, error)) (any, error) {
	if o := m.outcomes[key]; o != nil && o.done {
		return o.value, o.err
	} else if o != nil {
		return nil, fmt.Errorf("%s refers to itself", name)
	}
	if e.depth >= value.MaxDepth {
		return nil, fmt.Errorf("more than %d variables refer to each other", value.MaxDepth)
	}
	if m.outcomes == nil {
		m.outcomes = map[any]*outcome{}
	}
	o, lent := &outcome{}, e.lent
	m.outcomes[key] = o
	e.depth++
	o.value, o.err = compute()
	e.depth--
	o.done = true
	if o.err != nil && e.wary { // it is tried again if it is needed
		delete(m.outcomes, key)
	}
	if e.lent != lent && key != any("vars") && key != any("hostvars") {
		m.cyclic = m.cyclic || reaches(o.value, m, map[any]bool{})
	}
	return o.value, o.err
}

// reaches reports whether a memo is among what has been computed of a value.
func reaches(from any, m *memo, seen map[any]bool) bool {
	var inner *memo
	switch from := from.(type) {
	case *mapping:
		inner = &from.memo
	case jinja.Deferred:
		return reaches(from.Of, m, seen)
	case variables:
		inner = &from.view.memo
	case hostVars:
		for _, other := range from.of.others {
			if reaches(variables{other}, m, seen) {
				return true
			}
		}
	case *jinja.Dict:
		if !seen[from] {
			seen[from] = true
			for _, item := range from.All {
				if reaches(item, m, seen) {
					return true
				}
			}
		}
	default:
		if list, _ := jinja.List(from); len(list) > 0 && !seen[&list[0]] {
			seen[&list[0]] = true
			return slices.ContainsFunc(list, func(item any) bool { return reaches(item, m, seen) })
		}
	}
	if inner == nil || inner == m || seen[inner] {
		return inner == m
	}
	seen[inner] = true
	for key, o := range inner.outcomes {
		if key != any("vars") && key != any("hostvars") && reaches(o.value, m, seen) {
			return true
		}
	}
	return false
}

// lazy returns the value of a variable or of a part of one. The keys of mappings are evaluated
// when they are read, and so are the items of lists that fail or have effects. A template that
// needs something undefined is [jinja.Undefined].
func (v *View) lazy(n value.Node, of naming) (any, error) {
	n = n.Typed()
	if n.Place.File == "" || n.Place.Generated {
		v.read.data = true
	}
	if _, encrypted := n.Ciphertext(); encrypted || n.Kind < value.List {
		return undefinedOr(v.scalar(n, of))
	}
	if c := v.run.constant(n, of.evidence, v.run.kindOf(of.name)); c != nil {
		return c, nil
	}
	if n.Kind == value.Mapping {
		return &mapping{view: v, pairs: n.Pairs, of: of}, nil
	}
	list := make([]any, len(n.Items))
	for i, item := range n.Items {
		var err error
		list[i], err = v.item(item, i, of)
		if err != nil {
			return nil, err
		}
	}
	if n.Form == value.Tuple {
		return jinja.Tuple(list), nil
	}
	return list, nil
}

// item returns an item of a list. Older releases evaluate all of a list.
func (v *View) item(n value.Node, index int, of naming) (any, error) {
	if v.legacy {
		return v.lazy(n, of)
	}
	if got, err := v.warily(func() (any, error) { return v.lazy(n, of) }); err == nil {
		return got, nil
	}
	key := strconv.Itoa(index)
	return jinja.Deferred{Of: &mapping{view: v, pairs: []value.Entry{{Key: key, Value: n}}, of: of}, Key: key}, nil
}

// errDeferred ends a wary evaluation. Nothing in a template catches it.
var errDeferred = jinja.Unknown{Cause: "a lookup or a plugin"}

// warily computes a value that may not be needed. That fails in place of running a lookup with
// effects or a plugin in Python, and no error is remembered.
func (e *evaluation) warily(compute func() (any, error)) (any, error) {
	wary := e.wary
	e.wary = true
	got, err := compute()
	e.wary = wary
	return got, err
}

// mapping is a mapping in a variable, whose values are evaluated on first use.
type mapping struct {
	view  *View
	pairs []value.Entry
	of    naming
	index *jinja.Dict // positions in pairs
	memo  memo
}

func (m *mapping) positions() *jinja.Dict {
	if m.index == nil {
		m.index = &jinja.Dict{}
		for i, e := range m.pairs {
			m.index.Set(e.PythonKey(), i)
		}
	}
	return m.index
}

func (m *mapping) Keys() ([]any, error) {
	if m.memo.cyclic {
		return nil, fmt.Errorf("%s%s: %w", m.of.name, m.of.key, errContainsItself)
	}
	return m.positions().Keys()
}

func (m *mapping) Get(key any) (any, error) {
	found, err := m.positions().Get(key)
	i, ok := found.(int)
	if !ok {
		return found, err
	}
	of := m.of
	of.key += "." + m.pairs[i].Key
	return m.view.remember(&m.memo, i, of.name+of.key, func() (any, error) {
		of.evidence = m.view.run.evidenceBelow(of.evidence, m.pairs[i].Key)
		got, err := m.view.lazy(m.pairs[i].Value, of)
		m.view.noteValue(got, of.evidence, m.view.run.kindOf(of.name))
		return got, err
	})
}

// merged applies hash_behaviour = merge.
func merged(base, over any) (any, error) {
	b, isMapping := base.(jinja.Mapping)
	o, both := over.(jinja.Mapping)
	if !isMapping || !both {
		return over, nil
	}
	all := &jinja.Dict{}
	for _, m := range []jinja.Mapping{b, o} {
		keys, err := m.Keys()
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			item, err := m.Get(key)
			if err == nil {
				before, _ := all.Get(key)
				item, err = merged(before, item)
			}
			if err != nil {
				return nil, err
			}
			all.Set(key, item)
		}
	}
	return all, nil
}

// identity stands for a list or a mapping of a file, which is never modified.
type identity struct {
	item  *value.Node
	entry *value.Entry
	size  int

	evidence secret.Evidence // with which it has been searched
	kind     secret.Kind
}

// constant returns the value of a collection that is the same for every task and host, or nil.
// Sharing it keeps a loop over a large variable from converting that for each item.
func (r *Run) constant(n value.Node, e secret.Evidence, k secret.Kind) any {
	id := identity{size: len(n.Items) + len(n.Pairs), evidence: e, kind: k}
	switch {
	case id.size < 8 || n.Place.File == "":
		return nil
	case n.Kind == value.List:
		id.item = &n.Items[0]
	default:
		id.entry = &n.Pairs[0]
	}
	c, ok := r.constants.get(id)
	if !ok {
		c, _ = constant(n)
		r.Infer(c, e, k, Whole)
		r.constants.set(id, c)
	}
	return c
}

func constant(n value.Node) (_ any, ok bool) {
	if _, encrypted := n.Ciphertext(); encrypted || n.Place.Sealed || n.Kind == value.Verbatim || n.Form == value.Tuple || isTemplate(n) {
		return nil, false
	}
	switch n.Kind {
	case value.List:
		list := make([]any, len(n.Items))
		for i, item := range n.Items {
			list[i], ok = constant(item)
			if !ok {
				return nil, false
			}
		}
		return list, true
	case value.Mapping:
		all := &jinja.Dict{}
		for _, e := range n.Pairs {
			item, ok := constant(e.Value)
			if !ok {
				return nil, false
			}
			all.Set(e.PythonKey(), item)
		}
		return all, true
	}
	c, err := typed(n)
	return c, err == nil
}
