package jinja

import (
	"errors"
	"math"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

var errRecursion = errors.New("the template is nested too deeply, or calls or includes itself without end")

// evaluation is the state of one run of a template, with all that it includes.
type evaluation struct {
	env    Environment
	budget Budget // unless env has one
	main   *Template
	isFile bool

	template *Template // that is running
	line     int       // in it
	depth    int
	missedIn *scope // where a variable was last found not to be set

	out   []any
	first [4]any // spares short templates an allocation
	muted bool   // after extends

	origins map[int]Origin // by the index in out; nil unless they are asked for

	printed map[any]bool // the values of macros and blocks that older releases would have reread

	mutable bool           // lists and mappings are in boxes
	copies  map[string]any // of the variables, if mutable
	loaded  map[string]*Template
}

// enter goes one level deeper.
func (e *evaluation) enter() {
	e.env.Budget.work++
	e.depth++
	if e.depth > maxDepth {
		check(errRecursion)
	}
}

// run executes statements. It returns the break or continue that ended them, or nil.
func (e *evaluation) run(body []syntax.Statement, s *scope) (jump *syntax.Jump) {
	e.enter()
	for i := 0; i < len(body) && jump == nil; i++ {
		jump = e.execute(body[i], s)
	}
	e.depth--
	return jump
}

func (e *evaluation) execute(statement syntax.Statement, s *scope) *syntax.Jump {
	e.line = statement.Position().Line
	switch n := statement.(type) {
	case *syntax.Data:
		if !e.muted {
			e.env.Budget.output(len(n.Text.(string)))
			e.out = append(e.out, n.Text)
			e.noteOrigin(n)
		}
	case *syntax.Output:
		if !e.muted {
			e.emit(e.eval(n.Value, s))
			e.noteOrigin(n)
		}
	case *syntax.If:
		if truth(e.eval(n.Condition, s)) {
			return e.run(n.Then, s)
		}
		return e.run(n.Else, s)
	case *syntax.For:
		return e.loop(n, e.eval(n.Items, s), s, 0)
	case *syntax.Jump:
		return n
	case *syntax.Set:
		e.assign(n.Target, e.eval(n.Value, s), s)
	case *syntax.Do:
		if v := e.eval(n.Value, s); !isBlank(v) {
			defined(v)
		}
	case *syntax.With:
		inner := s.inner()
		for _, set := range n.Sets {
			e.assign(set.Target, e.eval(set.Value, s), inner)
		}
		return e.run(n.Body, inner)
	case *syntax.Macro:
		s.set(n.Name, &macro{n, e.template, s})
	case *syntax.Block:
		e.placeBlock(n, s)
	case *syntax.Extends:
		e.extend(n, s)
	case *syntax.Include:
		e.include(n, s)
	case *syntax.Import:
		e.importNames(n, s)
	}
	return nil
}

// within runs f as part of another template. After an error, the position stays there.
func (e *evaluation) within(t *Template, f func()) {
	e.env.Budget.labor(50)
	e.depth += 10
	template, line := e.template, e.line
	e.template = t
	f()
	e.template, e.line = template, line
	e.depth -= 10
}

// loop is a running for statement, and its variable "loop".
type loop struct {
	e        *evaluation
	node     *syntax.For
	template *Template
	outer    *scope
	depth    int64 // of recursion

	// Items pass the condition only when they are needed, since the body may change what it
	// reads, or the list itself.
	source *list
	read   int
	kept   []any
	trial  *scope

	index int
	last  any // the arguments of the last call of changed
}

func (e *evaluation) loop(n *syntax.For, over any, s *scope, depth int64) *syntax.Jump {
	l := &loop{e: e, node: n, template: e.template, outer: s, depth: depth}
	over = e.collection(over)
	if boxed, ok := over.(*list); ok {
		l.source = boxed
	} else {
		l.source = (&list{items: items(over), open: true})
		if n.Condition == nil {
			l.kept, l.read = l.source.items, len(l.source.items)
		}
	}
	turn := s.inner()
	for ; l.has(l.index); l.index++ {
		e.line = n.Line
		e.env.Budget.labor(10)
		turn.bindings = append(turn.bindings[:0], binding{"loop", l})
		e.assign(n.Target, l.kept[l.index], turn)
		if jump := e.run(n.Body, turn); jump != nil && jump.Break {
			return nil
		}
	}
	if l.index == 0 && n.Else != nil {
		return e.run(n.Else, s.inner())
	}
	return nil
}

// has reports whether the loop has an item with that index.
func (l *loop) has(index int) bool {
	for len(l.kept) <= index && l.read < len(l.source.items) {
		item := known(l.source.live()[l.read])
		l.read++
		if l.node.Condition == nil || l.accepts(item) {
			l.kept = append(l.kept, item)
		}
	}
	return index < len(l.kept)
}

func (l *loop) accepts(item any) bool {
	if l.trial == nil {
		l.trial = l.outer.inner()
	}
	l.e.env.Budget.labor(10)
	l.e.assign(l.node.Target, item, l.trial)
	return truth(l.e.eval(l.node.Condition, l.trial))
}

func (l *loop) length() int64 {
	l.has(math.MaxInt)
	return int64(len(l.kept))
}

func (l *loop) describe() string { return "the variable loop" }

func (l *loop) attribute(name string) any {
	switch i := int64(l.index); name {
	case "index":
		return i + 1
	case "index0":
		return i
	case "revindex":
		return l.length() - i
	case "revindex0":
		return l.length() - i - 1
	case "first":
		return i == 0
	case "last":
		return !l.has(l.index + 1)
	case "length":
		return l.length()
	case "depth":
		return l.depth + 1
	case "depth0":
		return l.depth
	case "previtem":
		if i > 0 {
			return l.kept[i-1]
		}
	case "nextitem":
		if l.has(l.index + 1) {
			return l.kept[i+1]
		}
	case "cycle":
		return &function{"loop.cycle", l.cycle}
	case "changed":
		return &function{"loop.changed", l.changed}
	}
	return Undefined{}
}

func (l *loop) cycle(c *call) any {
	all := c.rest()
	if len(all) == 0 {
		panic(failf("it needs at least one value"))
	}
	return all[l.index%len(all)]
}

func (l *loop) changed(c *call) any {
	before := l.last
	l.last = c.rest()
	return !equal(before, l.last)
}

// recurse evaluates loop(items).
func (l *loop) recurse(c *call) (v any) {
	if !l.node.Recursive {
		panic(failf(`loop can only be called in a loop that is marked "recursive"`))
	}
	if len(c.positional) != 1 || len(c.names) > 0 {
		panic(failf("loop() takes one argument"))
	}
	l.e.within(l.template, func() {
		v = l.e.capture(func() { l.e.loop(l.node, c.positional[0], l.outer, l.depth+1) })
	})
	return v
}
