package inventory

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// rendering converts values for one template, and tracks whether its result is secret.
// Once the template has read a secret, every scalar of the result is one, unless it is an
// unchanged copy of a public value.
type rendering struct {
	*evaluation
	name string // of the variable or key that holds the template
	at   place

	secret bool
	public map[string]bool
}

// observe records that the template has read a scalar.
func (r *rendering) observe(name string, n node) {
	if n.kind > boolean && (n.secret || n.isSealed(name) || isSecret(name)) {
		r.secret = true
	} else {
		r.public[n.text] = true
	}
}

// value converts a node that has no templates left.
func (r *rendering) value(name string, n node) (_ any, err error) {
	if _, encrypted := n.ciphertext(); encrypted {
		n, err = r.keeper.open(n)
	}
	if err = errors.Join(err, r.budget.Spend(len(n.text))); err != nil {
		return nil, err
	}
	switch n = n.typed(); {
	case n.isSource():
		return sourceMapping{nodeMapping{r, name, n}}, nil
	case n.kind == mapping:
		return nodeMapping{r, name, n}, nil
	case n.kind == list:
		all := make([]any, len(n.items))
		for i, item := range n.items {
			if all[i], err = r.value(name, item); err != nil {
				return nil, err
			}
		}
		if n.form == tuple {
			return jinja.Tuple(all), nil
		}
		return all, nil
	}
	r.observe(name, n)
	return n.python()
}

// python returns a scalar as Ansible has it.
func (n node) python() (any, error) {
	switch {
	case n.form == omitted:
		return jinja.Omit{}, nil
	case n.form == finalText:
		return jinja.Text(n.text), nil
	case n.kind != number:
		return n.plain("", false), nil
	}
	if i, err := strconv.ParseInt(n.digits(), 0, 64); err == nil {
		return i, nil
	}
	f, err := strconv.ParseFloat(n.digits(), 64)
	if err != nil || math.IsInf(f, 0) || !strings.ContainsAny(n.text, ".eE") {
		return nil, jinja.ErrRange
	}
	return f, nil
}

// node converts the template's result. No part of it is evaluated again.
func (r *rendering) node(value any) (node, error) {
	n := node{place: r.at}
	switch v := value.(type) {
	case jinja.Undefined:
		return n, v
	case jinja.Omit:
		n.form = omitted
	case bool:
		n.kind, n.text = boolean, strconv.FormatBool(v)
	case int64:
		n.kind, n.text = number, strconv.FormatInt(v, 10)
	case float64:
		n.kind, n.text = number, jinja.FormatFloat(v)
	case string:
		n.kind, n.text = verbatim, v
	case jinja.Text:
		n.kind, n.text, n.form = verbatim, string(v), finalText
	case []any:
		return r.list(v, asWritten)
	case jinja.Tuple:
		return r.list(v, tuple)
	case sourceMapping:
		return v.node, r.charge(v.node)
	case nodeMapping:
		if isSecret(v.name) { // its new name may not be
			return r.mapping(v)
		}
		return v.node, r.charge(v.node) // with its lines, and nothing decrypted yet
	case jinja.Mapping:
		return r.mapping(v)
	}
	return r.scalar(n), nil
}

// scalar marks a part of the result as secret if it may reveal one.
func (r *rendering) scalar(n node) node {
	n.place, n.secret = r.at, r.secret && n.kind > boolean && !r.public[n.text]
	if n.secret {
		r.keeper.know(n.text)
	}
	return n
}

func (r *rendering) list(items []any, f form) (n node, err error) {
	n = node{place: r.at, kind: list, form: f, items: make([]node, len(items))}
	for i := 0; i < len(items) && err == nil; i++ {
		n.items[i], err = r.node(items[i])
	}
	return n, err
}

func (r *rendering) mapping(m jinja.Mapping) (node, error) {
	n := node{place: r.at, kind: mapping, form: computed}
	keys, err := m.Keys()
	for _, key := range keys {
		value, err := m.Get(key)
		if err != nil {
			return n, err
		}
		k, err := r.node(key)
		if err != nil {
			return n, err
		}
		e := entry{place: r.at, key: k.text, keyKind: k.kind, secretKey: k.secret}
		if e.value, err = r.node(value); err != nil {
			return n, err
		}
		n.pairs = append(n.pairs, e)
	}
	return n, err
}

// charge accounts for a node that the result shares with a variable, since such sharing
// can grow exponentially.
func (r *rendering) charge(n node) error {
	err := r.budget.Spend(len(n.text))
	for i := 0; i < len(n.items) && err == nil; i++ {
		err = r.charge(n.items[i])
	}
	for i := 0; i < len(n.pairs) && err == nil; i++ {
		err = r.charge(n.pairs[i].value)
	}
	return err
}

// nodeMapping converts the values of a mapping on demand, so that reading db.host neither
// decrypts db.password nor makes the result secret.
type nodeMapping struct {
	r    *rendering
	name string
	node node
}

func (m nodeMapping) Keys() ([]any, error) {
	keys := make([]any, len(m.node.pairs))
	for i, e := range m.node.pairs {
		keys[i] = e.pythonKey()
		m.r.observe("", node{kind: verbatim, text: e.key, secret: e.secretKey})
	}
	return keys, nil
}

func (m nodeMapping) Get(key any) (any, error) {
	for _, e := range m.node.pairs {
		if jinja.SameKey(e.pythonKey(), key) {
			return m.r.value(secretIn(m.name, e.key), e.value)
		}
	}
	return jinja.Undefined{}, nil
}

// pythonKey returns the key as Ansible has it: 80 and "80" are different keys.
func (e entry) pythonKey() any {
	if e.keyKind == boolean || e.keyKind == number {
		if key, err := (node{kind: e.keyKind, text: e.key}).python(); err == nil {
			return key
		}
	}
	return e.key
}

// sourceMapping is a value source. It is only read if it is used as text, because
// {env: prod} may also be an ordinary mapping.
type sourceMapping struct{ nodeMapping }

func (m sourceMapping) Text() (string, error) {
	n, err := m.r.keeper.open(m.node)
	m.r.secret = true
	return n.text, err
}
