package jinja

import "github.com/hrun-dev/hrun/internal/jinja/syntax"

// scope holds the variables that a template, a macro or one iteration of a loop has set.
type scope struct {
	outer    *scope
	frame    *frame
	bindings []binding
}

type binding struct {
	name  string
	value any
}

func (s *scope) inner() *scope { return &scope{outer: s, frame: s.frame} }

// own returns the place of a variable that is set in this very scope, or nil.
func (s *scope) own(name string) *any {
	for i := range s.bindings {
		if s.bindings[i].name == name {
			return &s.bindings[i].value
		}
	}
	return nil
}

func (s *scope) set(name string, value any) {
	if place := s.own(name); place != nil {
		*place = value
	} else {
		s.bindings = append(s.bindings, binding{name, value})
	}
}

func (s *scope) local(name string) (any, bool) {
	for ; s != nil; s = s.outer {
		if place := s.own(name); place != nil {
			return *place, true
		}
	}
	return nil, false
}

// variable returns the value of a name.
func (e *evaluation) variable(name string, s *scope) any {
	if v, ok := s.local(name); ok {
		return v
	}
	if name == "omit" {
		return Omit{}
	}
	if e.env.Variables != nil && !s.frame.isolated {
		if v := e.external(name); !isMissing(v) {
			return v
		}
	}
	switch {
	case isGlobal(name):
		return global(name)
	case name == "self" && s.frame.blocks != nil:
		return s.frame
	}
	e.missedIn = s
	return Undefined{Reason: "'" + name + "' is undefined", variable: name}
}

// external reads a variable of the environment.
func (e *evaluation) external(name string) any {
	if !e.mutable {
		return get(e.env.Variables, name)
	}
	v, ok := e.copies[name]
	if !ok {
		if e.copies == nil {
			e.copies = map[string]any{}
		}
		v = box(get(e.env.Variables, name))
		e.copies[name] = v
	}
	return v
}

// assign sets a variable or an attribute of a namespace, or unpacks a value into several.
func (e *evaluation) assign(target syntax.Expr, value any, s *scope) {
	switch target := target.(type) {
	case *syntax.Name:
		s.set(target.Name, value)
	case *syntax.Attribute:
		of := defined(e.eval(target.Of, s))
		ns, ok := of.(*namespace)
		if !ok {
			panic(failf("cannot set %s: only a namespace has attributes that can be set, not %s", target.Source, describe(of)))
		}
		ns.values.set(target.Name, value)
	case *syntax.Tuple:
		values := liveItems(value)
		if len(values) != len(target.Items) {
			panic(failf("cannot unpack %d values into %d names", len(values), len(target.Items)))
		}
		for i, inner := range target.Items {
			e.assign(inner, values[i], s)
		}
	}
}
