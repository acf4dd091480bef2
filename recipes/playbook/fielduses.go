package playbook

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
)

// fieldUses is what one source file of a Go role does with fields. It goes by their names, without types.
type fieldUses struct {
	setsLate map[string]bool // in code that may become a function of Host.After, other than a literal in that call
}

// usesIn returns those of the role's directory, and of the files that have added some steps.
func (r *goRole) usesIn(steps ...*program.Step) (all []*fieldUses) {
	var files []string
	_ = filepath.WalkDir(r.Dir, func(path string, _ fs.DirEntry, _ error) error { // a program may lack its source
		if filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go") {
			files = append(files, path)
		}
		return nil
	})
	for s := range program.Walk(steps...) {
		files = append(files, r.placeOf(s).File)
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		known, ok := r.uses.Load(file)
		if !ok {
			known = readFieldUses(file)
			r.uses.Store(file, known)
		}
		all = append(all, known.(*fieldUses))
	}
	return all
}

// readFieldUses finds none in a file that is missing or invalid.
func readFieldUses(file string) *fieldUses {
	u := &fieldUses{setsLate: map[string]bool{}}
	text, _ := os.ReadFile(file)
	syntax, err := parser.ParseFile(token.NewFileSet(), "", string(text), parser.SkipObjectResolution)
	if err != nil {
		return u
	}
	ast.PreorderStack(syntax, nil, func(n ast.Node, around []ast.Node) bool {
		field, ok := n.(*ast.SelectorExpr)
		if ok && isTarget(field, around) && isLate(around) {
			u.setsLate[field.Sel.Name] = true
		}
		return true
	})
	return u
}

// isTarget reports whether code may assign an expression or a part of it.
func isTarget(e ast.Expr, around []ast.Node) bool {
	outer := around[:len(around)-1]
	switch parent := around[len(around)-1].(type) {
	case *ast.SelectorExpr:
		return isTarget(parent, outer)
	case *ast.StarExpr:
		return isTarget(parent, outer)
	case *ast.IndexExpr:
		return parent.X == e && isTarget(parent, outer)
	case *ast.AssignStmt:
		return slices.Contains(parent.Lhs, e)
	case *ast.UnaryExpr:
		return parent.Op == token.AND
	case *ast.IncDecStmt:
		return true
	}
	return false
}

// isLate reports whether code is in a function that takes a result, or in the call that makes one for Host.After.
func isLate(around []ast.Node) bool {
	for i, n := range slices.Backward(around) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return takesResult(n.Type)
		case *ast.FuncLit:
			if takesResult(n.Type) {
				return !isCallOf(around[i-1], "After")
			}
		case *ast.CallExpr:
			if isCallOf(around[i-1], "After") && around[i-1].(*ast.CallExpr).Args[0] != n {
				return true
			}
		}
	}
	return false
}

func takesResult(f *ast.FuncType) bool {
	return slices.ContainsFunc(f.Params.List, func(p *ast.Field) bool { return selects(p.Type, "Result") })
}

func isCallOf(n ast.Node, name string) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && selects(call.Fun, name)
}

func selects(e ast.Expr, name string) bool {
	s, ok := e.(*ast.SelectorExpr)
	return ok && s.Sel.Name == name
}
