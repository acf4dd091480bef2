package jinja

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// global is one of the functions that all templates have.
type global string

func isGlobal(name string) bool {
	switch name {
	case "cycler", "dict", "joiner", "lipsum", "lookup", "namespace", "now", "q", "query", "range", "undef":
		return true
	}
	return false
}

func (g global) attribute(string) any { return Undefined{} }
func (g global) describe() string     { return "the function " + string(g) }

// function is a function that belongs to an object.
type function struct {
	name string
	run  func(*call) any
}

func (f *function) attribute(string) any { return Undefined{} }
func (f *function) describe() string     { return "the function " + f.name }

func isCallable(v any) bool {
	switch v.(type) {
	case *macro, *loop, *blockReference, *function, *method, global:
		return true
	}
	return false
}

// callee returns the function that a call names.
func (e *evaluation) callee(x syntax.Expr, s *scope) any {
	switch n := x.(type) {
	case *syntax.Name: // roles have variables called namespace or query, which are never functions
		if v, _ := s.local(n.Name); isGlobal(n.Name) && !isCallable(v) {
			return global(n.Name)
		}
	case *syntax.Attribute:
		of := e.eval(n.Of, s)
		if hasMethod(of, n.Name) || hasBytesMethod(of, n.Name) {
			return &method{of, n.Name}
		}
		if is[Undefined](of) || is[object](of) {
			return e.attribute(n, of)
		}
		if other, ok := e.reread(n.Of, s, of); ok && hasMethod(other, n.Name) {
			e.warnReread(of)
			return &method{e.box(other), n.Name}
		}
		if v := e.attribute(n, of); !is[Undefined](v) {
			return v
		}
		return Undefined{Reason: n.Source + " is undefined: " + describe(of) + " has no such method" + nearestMethod(of, n.Name)}
	}
	return e.eval(x, s)
}

func (e *evaluation) call(n *syntax.Call, s *scope) any {
	f := e.callee(n.Function, s)
	c := e.arguments(&n.Arguments, s)
	e.line = n.Line
	switch f := f.(type) {
	case *macro:
		return e.callMacro(f, c)
	case *loop:
		return f.recurse(c)
	case *blockReference:
		return e.capture(func() { e.runBlock(f.all, f.outer) })
	case *function:
		return e.box(e.unboxed(c).run(f.name+"()", func() any { return f.run(c) }))
	case *method:
		return e.propagate(func() any { return e.callMethod(f, c) })
	case global:
		c.noteVolatile(string(f), isPureFunction)
		return e.propagate(func() any { return c.run(string(f)+"()", func() any { return e.callGlobal(f, c) }) })
	case Undefined:
		if !e.env.Legacy {
			return f
		}
	}
	panic(failf("%s cannot be called", describe(defined(f))))
}

func (e *evaluation) callGlobal(name global, c *call) any {
	switch name {
	case "dict":
		return e.dict(update(&Dict{}, c))
	case "namespace":
		return &namespace{*update(&Dict{}, c)}
	}
	e.unboxed(c)
	switch name {
	case "lookup", "query", "q":
		return e.box(e.lookup(c, name != "lookup"))
	case "range":
		start := int64(0)
		if len(c.positional) > 1 {
			start = c.integer("start", 0)
		}
		return e.view(count(start, as[int64](c.required("stop")), c.integer("step", 1)))
	case "cycler":
		if len(c.positional) == 0 {
			panic(failf("it needs at least one value"))
		}
		return &cycler{items: c.rest()}
	case "now":
		return now(c)
	case "joiner":
		return joiner(c.optional("sep", ", "))
	case "undef":
		if hint := c.optional("hint", nil); hint != nil && truth(hint) {
			return Undefined{Reason: str(hint)}
		}
		return Undefined{Reason: "a mandatory variable has not been set"}
	}
	panic(lackf("%w", errUnsupported))
}

// view returns new items as the result of range, keys, values or items.
func (e *evaluation) view(items []any) any {
	if e.env.Legacy {
		return view(items)
	}
	if e.mutable {
		return &list{items: items, open: true}
	}
	return items
}

// update consumes the arguments of Python's dict, and adds them to d.
func update(d *Dict, c *call) *Dict {
	pairs := c.optional("", Tuple{})
	if m, ok := pairs.(Mapping); ok {
		for _, key := range keysOf(m) {
			d.set(key, liveValue(m, key))
		}
		return keywords(d, c)
	}
	for _, pair := range mapped(liveItems(pairs), liveItems) {
		if len(pair) != 2 {
			panic(failf("expected pairs"))
		}
		d.set(pair[0], pair[1])
	}
	return keywords(d, c)
}

// namespace holds values that a loop can set for the code after it.
type namespace struct{ values Dict }

func (n *namespace) attribute(name string) any { return get(&n.values, name) }
func (n *namespace) describe() string          { return "a namespace" }

type cycler struct {
	items []any
	at    int
}

func (c *cycler) describe() string { return "a cycler" }

func (c *cycler) attribute(name string) any {
	switch name {
	case "current":
		return c.items[c.at]
	case "next":
		return &function{name, func(*call) any {
			v := c.items[c.at]
			c.at = (c.at + 1) % len(c.items)
			return v
		}}
	case "reset":
		return &function{name, func(*call) any { c.at = 0; return nil }}
	}
	return Undefined{}
}

// joiner returns a function that returns the separator, except the first time.
func joiner(separator any) *function {
	var next any = ""
	return &function{"joiner", func(*call) (v any) {
		v, next = next, separator
		return v
	}}
}

// macro is a function that a template has defined.
type macro struct {
	node     *syntax.Macro
	template *Template
	outer    *scope
}

func (m *macro) describe() string { return "the macro " + m.node.Name }

func (m *macro) attribute(name string) any {
	switch name {
	case "name":
		return m.node.Name
	case "arguments":
		return Tuple(listOf(m.node.Parameters))
	case "catch_varargs":
		return m.node.Varargs
	case "catch_kwargs":
		return m.node.Kwargs
	case "caller":
		return m.node.Caller
	}
	return Undefined{}
}

func (e *evaluation) callMacro(m *macro, c *call) (v any) {
	n, s := m.node, m.outer.inner()
	for _, name := range n.Parameters {
		s.bindings = append(s.bindings, binding{name, c.optional(name, Undefined{})})
	}
	if n.Caller {
		s.set("caller", c.keyword("caller", Undefined{Reason: m.describe() + " was not called by {% call %}"}))
	}
	if n.Varargs {
		s.set("varargs", Tuple(c.rest()))
	}
	if n.Kwargs {
		s.set("kwargs", e.dict(keywords(&Dict{}, c)))
	}
	switch {
	case len(c.positional) > 0:
		panic(failf("%s takes at most %d arguments", m.describe(), len(n.Parameters)))
	case len(c.names) > 0 && slices.Contains(n.Parameters, c.names[0]):
		panic(failf("%s is given the argument %s twice", m.describe(), c.names[0]))
	case len(c.names) > 0:
		panic(failf("%s takes no argument %s", m.describe(), c.names[0]))
	}
	e.within(m.template, func() {
		for i, name := range n.Parameters {
			switch {
			case !isMissing(s.bindings[i].value):
			case n.Defaults[i] != nil:
				s.set(name, e.eval(n.Defaults[i], s))
			default:
				s.set(name, Undefined{Reason: m.describe() + " was called without the argument " + name})
			}
		}
		v = e.capture(func() { e.run(n.Body, s) })
	})
	return v
}

// keywords consumes the named arguments and adds them to d.
func keywords(d *Dict, c *call) *Dict {
	for i, name := range c.names {
		d.set(name, c.named[i])
	}
	c.names, c.named = nil, nil
	return d
}
