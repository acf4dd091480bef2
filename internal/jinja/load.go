package jinja

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// frame is one rendering of a template together with those that it extends, and the
// variable "self".
type frame struct {
	top      scope
	isolated bool // it was imported or included without context
	parent   *Template
	blocks   map[string][]definition // the child's first
	e        *evaluation
}

// definition is a block with the template that has it.
type definition struct {
	*syntax.Block
	template *Template
}

// render outputs a template that sees the variables of outer, which may be nil.
func (e *evaluation) render(t *Template, outer *scope, isolated bool) *frame {
	f := &frame{isolated: isolated, e: e}
	f.top = scope{outer: outer, frame: f}
	f.render(t)
	return f
}

func (f *frame) render(t *Template) {
	for _, b := range t.tree.Blocks {
		if f.blocks == nil {
			f.blocks = map[string][]definition{}
		}
		f.blocks[b.Name] = append(f.blocks[b.Name], definition{b, t})
	}
	f.e.run(t.tree.Body, &f.top)
	if parent := f.parent; parent != nil {
		f.parent, f.e.muted = nil, false
		f.e.within(parent, func() { f.render(parent) })
	}
}

func (f *frame) describe() string { return "the variable self" }

func (f *frame) attribute(name string) any { return f.e.blockFunction(name, f.blocks[name], &f.top) }

func (e *evaluation) extend(n *syntax.Extends, s *scope) {
	if s.frame.parent != nil {
		panic(failf("a template can only extend one other"))
	}
	s.frame.parent, e.muted = e.load(e.value(n.Template, s), false), true
}

func (e *evaluation) placeBlock(n *syntax.Block, s *scope) {
	if e.muted {
		return
	}
	all := s.frame.blocks[n.Name]
	if all[0].Required {
		panic(failf("the block %s is required, but no template fills it", n.Name))
	}
	if !n.Scoped {
		s = &s.frame.top
	}
	e.runBlock(all, s)
}

// runBlock outputs the first of a block's definitions.
func (e *evaluation) runBlock(all []definition, outer *scope) {
	s := outer.inner()
	s.set("super", e.blockFunction("super", all[1:], outer))
	if len(all) == 1 {
		s.set("super", Undefined{Reason: "no parent template has the block " + all[0].Name})
	}
	e.within(all[0].template, func() { e.run(all[0].Body, s) })
}

// blockReference is super, or a block of self.
type blockReference struct {
	e     *evaluation
	name  string
	all   []definition
	outer *scope
}

func (e *evaluation) blockFunction(name string, all []definition, outer *scope) any {
	if len(all) == 0 {
		return Undefined{}
	}
	return &blockReference{e, name, all, outer}
}

func (b *blockReference) describe() string { return "the block " + b.name }

func (b *blockReference) attribute(name string) any {
	if name != "super" {
		return Undefined{}
	}
	return b.e.blockFunction(name, b.all[1:], b.outer)
}

// renderIn is like render, for a template that the running one has loaded.
func (e *evaluation) renderIn(t *Template, s *scope, context bool) (f *frame) {
	isolated := !context || s.frame.isolated
	if !context {
		s = nil
	}
	e.within(t, func() { f = e.render(t, s, isolated) })
	return f
}

func (e *evaluation) include(n *syntax.Include, s *scope) {
	if e.muted {
		return
	}
	if t := e.load(e.value(n.Template, s), n.IgnoreMissing); t != nil {
		e.renderIn(t, s, n.Context)
	}
}

// module is an imported template.
type module struct{ top *scope }

func (m module) describe() string { return "an imported template" }

func (m module) attribute(name string) any {
	if place := m.top.own(name); place != nil && !strings.HasPrefix(name, "_") {
		return *place
	}
	return Undefined{}
}

func (e *evaluation) importNames(n *syntax.Import, s *scope) {
	t := e.load(e.value(n.Template, s), false)
	start, muted := len(e.out), e.muted
	e.muted = false
	m := module{&e.renderIn(t, s, n.Context).top}
	e.out, e.muted = e.out[:start], muted
	if n.Module != "" {
		s.set(n.Module, m)
	}
	for i, name := range n.Names {
		v := m.attribute(name)
		if isMissing(v) {
			v = Undefined{Reason: t.file + " does not export " + name}
		}
		s.set(n.Aliases[i], v)
	}
}

// load returns the template of a name, or the first of a list that exists. If it is
// optional, that may be nil.
func (e *evaluation) load(names any, optional bool) *Template {
	if e.env.Load == nil {
		panic(failf("other templates cannot be loaded here"))
	}
	all, several := sequence(defined(names))
	if !several {
		all = []any{names}
	}
	err := errors.New("the list of templates is empty")
	for _, name := range all {
		if is[Undefined](name) {
			err = fmt.Errorf("none of the templates exists: %v", name)
			continue
		}
		var t *Template
		if t, err = e.loadOne(as[string](name)); !errors.Is(err, fs.ErrNotExist) {
			check(err)
			return t
		}
	}
	if !optional {
		check(err)
	}
	return nil
}

func (e *evaluation) loadOne(name string) (*Template, error) {
	if t, ok := e.loaded[name]; ok {
		return t, nil
	}
	source, file, err := e.env.Load(name)
	if err != nil {
		return nil, err
	}
	key := [2]string{file, source}
	t, ok := e.main.loaded.Load(key)
	if !ok {
		o := e.main.tree.Options
		o.NoHeader, o.LiteralBackslashes = true, false
		if t, err = parse(source, Syntax{File: file, IsFile: true}, o); err != nil {
			return nil, err
		}
		e.main.loaded.Store(key, t)
	}
	if e.loaded == nil {
		e.loaded = map[string]*Template{}
	}
	e.loaded[name] = t.(*Template)
	return t.(*Template), nil
}
