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
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// fieldUses is what one source file or template of a Go role does with fields. It goes by their names, without types.
type fieldUses struct {
	setsLate map[string]bool // in code that may become a function of Host.After, other than a literal in that call

	overwrites map[string]bool
	reads      map[string]bool // perhaps before it overwrites them
	templates  []string        // or any other texts that may be one
}

// onlyOverwrite reports whether the files assign a field, and show no use of the value that it was bound to.
func onlyOverwrite(files []*fieldUses, f decode.FlatField) (overwrites bool) {
	for _, u := range files {
		inTemplate := slices.ContainsFunc(u.templates, func(text string) bool { return strings.Contains(text, f.Name) })
		if inTemplate || u.reads[f.Field.Name] {
			return false
		}
		overwrites = overwrites || u.overwrites[f.Field.Name]
	}
	return overwrites
}

// usesIn returns those of the role's directory, and of the files that have added some steps.
func (r *goRole) usesIn(steps ...*program.Step) (all []*fieldUses) {
	var files []string
	_ = filepath.WalkDir(r.Dir, func(path string, _ fs.DirEntry, _ error) error { // a program may lack its source
		isCode := filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go")
		isTemplate := filepath.Ext(path) == ".j2" || strings.HasPrefix(path, filepath.Join(r.Dir, "templates"))
		if isCode || isTemplate {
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
	u := &fieldUses{setsLate: map[string]bool{}, overwrites: map[string]bool{}, reads: map[string]bool{}}
	text, _ := os.ReadFile(file)
	if filepath.Ext(file) != ".go" {
		u.templates = []string{string(text)}
		return u
	}
	syntax, err := parser.ParseFile(token.NewFileSet(), "", string(text), parser.SkipObjectResolution)
	if err != nil {
		return u
	}
	ast.PreorderStack(syntax, nil, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			u.noteField(n, around)
		case *ast.BasicLit:
			_, isTag := around[len(around)-1].(*ast.Field)
			if !isTag || strings.Contains(n.Value, "{") { // otherwise it only names its own variable
				u.templates = append(u.templates, n.Value)
			}
		}
		return true
	})
	return u
}

func (u *fieldUses) noteField(e *ast.SelectorExpr, around []ast.Node) {
	name := e.Sel.Name
	if isTarget(e, around) && isLate(around) {
		u.setsLate[name] = true
	}
	assignment, ok := around[len(around)-1].(*ast.AssignStmt)
	switch {
	case ok && assignment.Tok == token.ASSIGN && slices.Contains(assignment.Lhs, ast.Expr(e)):
		u.overwrites[name] = true
	case !followsAssignment(e, around):
		u.reads[name] = true
	}
}

// followsAssignment reports whether a field has surely been assigned since it was bound.
func followsAssignment(field *ast.SelectorExpr, around []ast.Node) bool {
	isField := func(e ast.Expr) bool { return sameName(e, field) }
	for _, n := range slices.Backward(around) {
		block, ok := n.(*ast.BlockStmt)
		if !ok {
			continue
		}
		for _, s := range slices.Backward(block.List) {
			assignment, ok := s.(*ast.AssignStmt)
			switch {
			case s.Pos() > field.Pos():
			case binds(s):
				return false
			case ok && s.End() <= field.Pos() && slices.ContainsFunc(assignment.Lhs, isField):
				return true
			}
		}
	}
	return false
}

// sameName reports whether two expressions are the same variable or field.
func sameName(a, b ast.Expr) bool {
	switch a := a.(type) {
	case *ast.Ident:
		other, ok := b.(*ast.Ident)
		return ok && a.Name == other.Name
	case *ast.SelectorExpr:
		return selects(b, a.Sel.Name) && sameName(a.X, b.(*ast.SelectorExpr).X)
	}
	return false
}

func binds(code ast.Node) bool {
	for n := range ast.Preorder(code) {
		if isCallOf(n, "Bind") {
			return true
		}
	}
	return false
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
