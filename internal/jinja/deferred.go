package jinja

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Deferred is an item of a list that is not evaluated until it is read, because that fails or
// has effects. Its value is that of a key in a mapping, which computes it once.
type Deferred struct {
	Of  Mapping
	Key any
}

// Value evaluates the item.
func (d Deferred) Value() (any, error) {
	v, err := d.Of.Get(d.Key)
	if err == nil {
		_, err = d.Of.Keys() // which fails if the value contains itself
	}
	return v, err
}

// forced returns items of which none is [Deferred].
func forced(all []any) []any {
	if !slices.ContainsFunc(all, is[Deferred]) {
		return all
	}
	return mapped(all, known)
}

// lazyItems is like items, for code that picks or moves items without reading them.
func lazyItems(v any) []any {
	if all, ok := lazySequence(v); ok {
		return all
	}
	return items(v)
}

// alternative evaluates an argument of default or ternary. As in current Ansible, the failure of a
// filter or a lookup in it only matters if the value is chosen.
func (e *evaluation) alternative(x syntax.Expr, s *scope) (v any) {
	if e.env.Legacy || !is[*syntax.Filter](x) && !is[*syntax.Call](x) {
		return e.eval(x, s)
	}
	depth, template, written, muted := e.depth, e.template, len(e.out), e.muted
	err := try(func() { v = e.eval(x, s) })
	if !is[callError](err) || errors.As(err, new(Unknown)) {
		check(err)
		return v
	}
	check(e.env.Budget.interrupted())
	e.depth, e.template, e.out, e.muted = depth, template, e.out[:written], muted
	return Deferred{Of: failing{err}}
}

// failing is a mapping that cannot be read.
type failing struct{ err error }

func (f failing) Keys() ([]any, error) { return nil, f.err }
func (f failing) Get(any) (any, error) { return nil, f.err }
