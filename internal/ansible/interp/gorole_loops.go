package interp

import (
	"go/ast"
	"go/parser"
	"go/token"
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
}

// inEmptyLoop reports whether a line, or a call that leads to it, is in a loop that has added none of some steps.
// Without the source, it reports true.
func inEmptyLoop(at, changer value.Place, steps []value.Place) bool {
	f := loopFinder{token.NewFileSet(), map[string]*ast.File{}, steps, changer, map[string]bool{}}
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
	return f.files[own] == nil || f.encloses(func(call *ast.CallExpr) bool { return f.spans(call, at) })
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
	switch n := n.(type) {
	case *ast.ForStmt:
		return true
	case *ast.RangeStmt:
		_, fixed := n.X.(*ast.CompositeLit)
		return !fixed
	case *ast.CallExpr:
		return strings.HasPrefix(lastIdentifier(n.Fun), "Walk")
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
