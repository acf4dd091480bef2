package filetrace

import (
	"go/ast"
	"go/token"
	"slices"
)

// span is a part of the source.
type span struct {
	from, to token.Pos
	function name // that it calls without a call expression, as in sync.OnceValue(load)
}

func (s span) contains(n ast.Node) bool { return s.from <= n.Pos() && n.Pos() < s.to }

// reach is what a span does to read its files.
type reach struct {
	reads   []located         // the calls of other packages
	helpers set               // the package's functions that lead to those
	calls   map[ast.Node]bool // of both kinds
}

// located is an expression, with the nodes around it.
type located struct {
	expr   ast.Expr
	around []ast.Node
}

func (t trace) reachOf(code span) reach {
	r := reach{helpers: set{code.function: true}, calls: map[ast.Node]bool{}}
	isHelper := func(n ast.Node) bool {
		function, named := t.ofFunction[n]
		return named && r.helpers[function]
	}
	for known := 0; known < len(r.helpers); {
		known = len(r.helpers)
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			if code.contains(n) || slices.ContainsFunc(around, isHelper) {
				t.extend(&r, n, around)
			}
		})
	}
	return r
}

func (t trace) extend(r *reach, n ast.Node, around []ast.Node) {
	if used := t.of(n, around); t.readers[used] && !t.isImported(n, around) {
		r.helpers[used] = true
	}
	if r.calls[n] || !t.reads(n, around) {
		return
	}
	r.calls[n] = true
	if call := n.(*ast.CallExpr); t.isImported(call.Fun, around) {
		r.reads = append(r.reads, located{call, slices.Clone(around)})
	}
}

// limitedTo traces the package again, with no other reads than some calls.
func (t trace) limitedTo(reads func(call *ast.CallExpr, around []ast.Node) bool) trace {
	limited := newTrace(t.source, Named)
	limited.only = reads
	limited.grow()
	return limited
}
