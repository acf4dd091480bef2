package template

import (
	"errors"
	"strconv"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Rendering converts values for one template, and tracks whether its result is secret.
// Once the template has read a secret, every scalar of the result is one, unless it is an
// unchanged copy of a public value.
type Rendering struct {
	*evaluation
	name string // of the variable or key that holds the template
	at   value.Place

	secret bool
	public map[string]bool
}

// Expand returns a variable that the template reads, with its own templates evaluated.
func (r *Rendering) Expand(scope Scope, name string, n value.Node) (value.Node, error) {
	return r.variable(scope, name, n)
}

// MarkPublic declares that a text is not a secret, even in a result that is derived from one.
func (r *Rendering) MarkPublic(text string) { r.public[text] = true }

// observe records that the template has read a scalar.
func (r *Rendering) observe(name string, n value.Node) {
	if n.Kind > value.Boolean && (n.Secret || n.IsSealed(name) || secret.IsCoreName(name)) {
		r.secret = true
	} else {
		r.public[n.Text] = true
	}
}

// Convert converts a node that has no templates left.
func (r *Rendering) Convert(name string, n value.Node) (_ any, err error) {
	if _, encrypted := n.Ciphertext(); encrypted {
		n, err = r.resolver.Open(n)
	}
	if err = errors.Join(err, r.budget.Spend(len(n.Text))); err != nil {
		return nil, err
	}
	n = n.Typed()
	switch {
	case n.IsSource():
		return sourceMapping{nodeMapping{r, name, n}}, nil
	case n.Kind == value.Mapping:
		return nodeMapping{r, name, n}, nil
	case n.Kind == value.List:
		all := make([]any, len(n.Items))
		for i, item := range n.Items {
			all[i], err = r.Convert(name, item)
			if err != nil {
				return nil, err
			}
		}
		if n.Form == value.Tuple {
			return jinja.Tuple(all), nil
		}
		return all, nil
	}
	r.observe(name, n)
	return n.Python()
}

// node converts the template's result. No part of it is evaluated again.
func (r *Rendering) node(val any) (value.Node, error) {
	n := value.Node{Place: r.at}
	switch v := val.(type) {
	case jinja.Undefined:
		return n, v
	case jinja.Omit:
		n.Form = value.Omitted
	case bool:
		n.Kind, n.Text = value.Boolean, strconv.FormatBool(v)
	case int64:
		n.Kind, n.Text = value.Number, strconv.FormatInt(v, 10)
	case jinja.BigInt:
		n.Kind, n.Text = value.Number, v.String()
	case float64:
		n.Kind, n.Text = value.Number, jinja.FormatFloat(v)
	case string:
		n.Kind, n.Text = value.Verbatim, v
	case jinja.Text:
		n.Kind, n.Text, n.Form = value.Verbatim, string(v), value.FinalText
	case []any:
		return r.list(v, value.AsWritten)
	case jinja.Tuple:
		return r.list(v, value.Tuple)
	case sourceMapping:
		return v.node, r.charge(v.node)
	case nodeMapping:
		if secret.IsCoreName(v.name) { // its new name may not be
			return r.mapping(v)
		}
		return v.node, r.charge(v.node) // with its lines, and nothing decrypted yet
	case jinja.Mapping:
		return r.mapping(v)
	}
	return r.scalar(n), nil
}

// scalar marks a part of the result as secret if it may reveal one.
func (r *Rendering) scalar(n value.Node) value.Node {
	n.Place, n.Secret = r.at, r.secret && n.Kind > value.Boolean && !r.public[n.Text]
	if n.Secret {
		r.resolver.Secrets.Add(n.Text)
	}
	return n
}

func (r *Rendering) list(items []any, f value.Form) (n value.Node, err error) {
	n = value.Node{Place: r.at, Kind: value.List, Form: f, Items: make([]value.Node, len(items))}
	for i := 0; i < len(items) && err == nil; i++ {
		n.Items[i], err = r.node(items[i])
	}
	return n, err
}

func (r *Rendering) mapping(m jinja.Mapping) (value.Node, error) {
	n := value.Node{Place: r.at, Kind: value.Mapping, Form: value.Computed}
	keys, err := m.Keys()
	for _, key := range keys {
		val, err := m.Get(key)
		if err != nil {
			return n, err
		}
		k, err := r.node(key)
		if err != nil {
			return n, err
		}
		e := value.Entry{Place: r.at, Key: k.Text, KeyKind: k.Kind, SecretKey: k.Secret}
		e.Value, err = r.node(val)
		if err != nil {
			return n, err
		}
		n.Pairs = append(n.Pairs, e)
	}
	return n, err
}

// charge accounts for a node that the result shares with a variable, since such sharing
// can grow exponentially.
func (r *Rendering) charge(n value.Node) error {
	err := r.budget.Spend(len(n.Text))
	for i := 0; i < len(n.Items) && err == nil; i++ {
		err = r.charge(n.Items[i])
	}
	for i := 0; i < len(n.Pairs) && err == nil; i++ {
		err = r.charge(n.Pairs[i].Value)
	}
	return err
}

// nodeMapping converts the values of a mapping on demand, so that reading db.host neither
// decrypts db.password nor makes the result secret.
type nodeMapping struct {
	r    *Rendering
	name string
	node value.Node
}

func (m nodeMapping) Keys() ([]any, error) {
	keys := make([]any, len(m.node.Pairs))
	for i, e := range m.node.Pairs {
		keys[i] = e.PythonKey()
		m.r.observe("", value.Node{Kind: value.Verbatim, Text: e.Key, Secret: e.SecretKey})
	}
	return keys, nil
}

func (m nodeMapping) Get(key any) (any, error) {
	for _, e := range m.node.Pairs {
		if jinja.SameKey(e.PythonKey(), key) {
			return m.r.Convert(secret.InnerName(m.name, e.Key), e.Value)
		}
	}
	return jinja.Undefined{}, nil
}

// sourceMapping is a value source. It is only read if it is used as text, because
// {env: prod} may also be an ordinary mapping.
type sourceMapping struct{ nodeMapping }

func (m sourceMapping) Text() (string, error) {
	n, err := m.r.resolver.Open(m.node)
	m.r.secret = true
	return n.Text, err
}
