package interp

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// loopFinder tells a loop of a Go role that had no items from a choice that the role has made.
type loopFinder struct {
	positions *token.FileSet
	files     map[string]*ast.File
	steps     []value.Place
	changer   value.Place     // of the step that has changed the files; may be zero
	followed  map[string]bool // the names of functions

	// These are nil unless only the loops after the changer count.
	functions []*ast.FuncDecl
	later     map[ast.Node]bool
}

// inEmptyLoop reports whether a line, or a call that leads to it, is in a loop that has added none of some steps.
// Without the source, it reports true.
func inEmptyLoop(at, changer value.Place, steps []value.Place) bool {
	f := newLoopFinder(at, changer, steps)
	return f.files[filepath.Base(at.File)] == nil || f.encloses(func(call *ast.CallExpr) bool { return f.spans(call, at) })
}

// precedesEmptyLoop reports whether such a loop may follow a step, and would add steps if it had items.
func precedesEmptyLoop(changer value.Place, steps []value.Place) bool {
	f := newLoopFinder(changer, changer, steps)
	f.later = map[ast.Node]bool{}
	for _, file := range f.files {
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil {
				f.functions = append(f.functions, fn)
			}
		}
	}
	f.markAfter(changer, map[value.Place]bool{})
	adders := []string{"Call", "Do", "DoOn", "DoThen", "DoWithin", "On", "Task"}
	return f.encloses(func(call *ast.CallExpr) bool { return slices.Contains(adders, lastIdentifier(call.Fun)) })
}

func newLoopFinder(at, changer value.Place, steps []value.Place) loopFinder {
	f := loopFinder{positions: token.NewFileSet(), files: map[string]*ast.File{}, steps: steps, changer: changer, followed: map[string]bool{}}
	dir, own := filepath.Split(at.File)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); name == own || filepath.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") {
			file, err := parser.ParseFile(f.positions, dir+name, nil, parser.SkipObjectResolution)
			if err == nil {
				f.files[name] = file
			}
		}
	}
	if file := f.files[own]; file != nil {
		maps.DeleteFunc(f.files, func(_ string, other *ast.File) bool { return other.Name.Name != file.Name.Name })
	}
	return f
}

// markAfter adds the rest of the function around a line, and of its callers. Seen has the lines so far.
func (f loopFinder) markAfter(at value.Place, seen map[value.Place]bool) {
	seen[at] = true
	for _, fn := range f.functions {
		if !f.spans(fn, at) {
			continue
		}
		f.markFrom(fn, at.Line)
		for _, caller := range f.functions {
			for n := range ast.Preorder(caller.Body) {
				name, ok := n.(*ast.Ident)
				p := f.positions.Position(n.Pos())
				if use := (value.Place{File: p.Filename, Line: p.Line}); ok && name.Name == fn.Name.Name && !seen[use] {
					f.markAfter(use, seen)
				}
			}
		}
	}
}

// markFrom adds what follows a line in a function, and the functions that it names there.
func (f loopFinder) markFrom(fn *ast.FuncDecl, line int) {
	for n := range ast.Preorder(fn.Body) {
		if f.later[n] || f.positions.Position(n.Pos()).Line <= line {
			continue
		}
		f.later[n] = true
		for _, named := range f.functions {
			if name, ok := n.(*ast.Ident); ok && name.Name == named.Name.Name {
				f.markFrom(named, 0)
			}
		}
	}
}

// encloses reports whether such a loop leads to one of some calls.
func (f loopFinder) encloses(matches func(*ast.CallExpr) bool) (found bool) {
	for _, file := range f.files {
		ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			found = found || ok && matches(call) && slices.ContainsFunc(around, f.repeats) && !f.hasAlternative(around)
			return !found
		})
	}
	return found
}

// hasAlternative reports whether some nodes lead into a branch of an if statement whose other branch has the changer.
func (f loopFinder) hasAlternative(around []ast.Node) bool {
	for i, inner := range around[1:] {
		choice, ok := around[i].(*ast.IfStmt)
		if ok && choice.Else != nil && (f.spans(choice.Body, f.changer) || f.spans(choice.Else, f.changer)) && !f.hasSteps(inner) {
			return true
		}
	}
	return false
}

func (f loopFinder) hasSteps(n ast.Node) bool {
	return slices.ContainsFunc(f.steps, func(at value.Place) bool { return f.spans(n, at) })
}

// repeats reports whether a node without steps is a loop, or defines a function that one calls.
func (f loopFinder) repeats(n ast.Node) bool {
	if f.hasSteps(n) {
		return false
	}
	var function string
	counts := f.later == nil || f.later[n]
	switch n := n.(type) {
	case *ast.ForStmt:
		return counts
	case *ast.RangeStmt:
		_, fixed := n.X.(*ast.CompositeLit)
		return counts && !fixed
	case *ast.CallExpr:
		return counts && strings.HasPrefix(lastIdentifier(n.Fun), "Walk")
	case *ast.FuncDecl:
		function = n.Name.Name
	case *ast.AssignStmt:
		function = lastIdentifier(n.Lhs[0])
	}
	if function == "" || f.followed[function] {
		return false
	}
	f.followed[function] = true
	return f.encloses(func(call *ast.CallExpr) bool { return lastIdentifier(call.Fun) == function })
}

func (f loopFinder) spans(n ast.Node, at value.Place) bool {
	from, to := f.positions.Position(n.Pos()), f.positions.Position(n.End())
	return from.Filename == at.File && from.Line <= at.Line && at.Line <= to.Line
}

func lastIdentifier(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
