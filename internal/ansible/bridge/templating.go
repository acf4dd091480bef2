package bridge

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// Evaluation is one call of a filter, a test or a lookup. Its values are final, but for parts
// that are [Lazy].
type Evaluation struct {
	Kind       plugins.Kind
	Name       string
	Subject    any // of a filter or a test
	Positional []any
	Named      *jinja.Dict // may be nil
	Secrets    []string    // that Ansible has to know for this call
}

// Evaluate returns the value of a call, which is a list for a lookup. The error may be a
// [jinja.Undefined], or a [jinja.Unknown] that the plugin has read.
func (b *Bridge) Evaluate(ctx context.Context, e Evaluation, scope Scope) (_ any, err error) {
	request, codec := fields{"op": e.Kind, "name": e.Name, "secrets": e.Secrets}, b.codec
	codec.lazy = new([]Lazy)
	for part, v := range map[string]any{"subject": e.Subject, "positional": append([]any{}, e.Positional...), "named": cmp.Or(e.Named, &jinja.Dict{})} {
		request[part], err = codec.encode(v)
		if err != nil {
			return nil, err
		}
	}
	var w *worker
	if e.Kind == plugins.Lookup { // as in Ansible, it keeps nothing from one call to the next
		if w, err = b.fork(ctx, preparation{Op: string(e.Kind), Name: e.Name}); err != nil {
			return nil, err
		}
		defer w.close()
	} else {
		if w, err = b.borrow(ctx, forFilters, preparation{}); err != nil {
			return nil, err
		}
		defer b.giveBack(forFilters, w)
	}
	var unreadable error // the last lazy value that could not be computed
	reply, err := w.do(ctx, b.Limit(), request, scope, func(m message) (fields, error) {
		if m.Op != "lazy" || m.Number < 0 || m.Number >= len(*codec.lazy) {
			return nil, w.died()
		}
		v, err := (*codec.lazy)[m.Number]()
		if errors.As(err, new(jinja.Unknown)) || unmet.Is(err) {
			return nil, err
		} else if err != nil {
			unreadable = err
			return nil, refusal{err}
		}
		encoded, err := codec.encode(v)
		return fields{"value": encoded}, err
	})
	if unreadable != nil && strings.Contains(reply.Error, unreadable.Error()) { // Python has lost its type
		return nil, unreadable
	}
	if err != nil {
		return nil, err
	}
	return codec.decode(reply.Value, true)
}

// Overrides reports whether the project has its own filter or test of a name that hrun
// implements. Only Python can confirm what a file seems to define, so the error is a
// [jinja.Unknown] if that has not been asked yet and ask is false.
func (b *Bridge) Overrides(ctx context.Context, k plugins.Kind, name string, ask bool, scope Scope) (bool, error) {
	file := b.Own(k, name)
	if file == "" {
		return false, nil
	}
	key := [3]string{string(k), name, file}
	if own, known := b.own.Load(key); known {
		return own.(bool), nil
	}
	if _, err := b.Core(); err != nil {
		scope.Warn(file + " may define the " + string(k) + " " + name + ", but hrun uses its own, because the file " + err.Error())
		return false, nil
	}
	if !ask {
		return false, jinja.Unknown{Cause: "the " + string(k) + " " + name}
	}
	w, err := b.borrow(ctx, forFilters, preparation{})
	if err != nil {
		return false, err
	}
	defer b.giveBack(forFilters, w)
	reply, err := w.do(ctx, b.Limit(), fields{"op": "own", "kind": k, "name": name}, scope, nil)
	if err != nil {
		return false, err
	}
	own := string(reply.Value) == "true"
	b.own.Store(key, own)
	return own, nil
}
