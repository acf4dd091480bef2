package filetrace

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// PlainRead is a call that reads only the files in its arguments. If those are unchanged, so is its result.
type PlainRead struct {
	At token.Pos // the same in each parse of the same sources

	paths       []ast.Expr
	around      []ast.Node
	assignments assignments
	changes     []located
}

// PlainReads takes the same sources as [Calls].
func PlainReads(sources map[string][]byte) (all []PlainRead) {
	for _, pkg := range parse(sources) {
		t := newTrace(pkg, Named)
		changes := t.processChanges()
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			call, ok := n.(*ast.CallExpr)
			if !ok || !t.isImported(call.Fun, around) {
				return
			}
			if paths := pathsOf(call); len(paths) > 0 {
				all = append(all, PlainRead{call.Lparen, paths, slices.Clone(around), t.assignments(), changes})
			}
		})
	}
	return all
}

func pathsOf(call *ast.CallExpr) []ast.Expr {
	switch function := typeName(call.Fun); {
	case function == "os.ReadFile", function == "command.Local":
		return call.Args
	case function == "files.RenderFile" && len(call.Args) > 1:
		return slices.Concat(call.Args[:1], call.Args[2:])
	}
	return nil
}

// Paths returns all files that the call may read, or nil if the source does not show that.
func (r PlainRead) Paths(in Inputs) (paths []string) {
	e := evaluator{assignments: r.assignments, changes: r.changes, Inputs: in, strict: true}
	for _, path := range r.paths {
		paths = append(paths, e.path(path, r.around)...)
	}
	if slices.ContainsFunc(paths, func(path string) bool { return strings.Contains(path, unknownPart) }) {
		return nil
	}
	return paths
}
