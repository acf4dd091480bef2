package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// Turns is what the loops around a line pass from one turn to the next. If several apply, the highest counts.
type Turns int

const (
	NoLoop      Turns = iota
	Independent       // no loop ends early or uses an index, and no turn sets what another reads
	MayDepend         // the source does not show that
)

// TurnsAt looks at the loops of a recipe or a function that contain a line. As in keeps.go, code counts only if it
// is known to have no effects.
func (f *File) TurnsAt(line int) Turns {
	if len(f.syntax.Decls) == 0 {
		return MayDepend
	}
	turns := NoLoop
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, around []ast.Node) bool {
		if len(around) < 2 {
			return true
		}
		if line < f.lineOf(n.Pos()) || line > f.lineOf(n.End()) {
			return false
		}
		switch n := n.(type) {
		case *ast.FuncLit:
			if takes(n.Type, "Play") && buildAround(append(around, n)) == n { // a loop around it makes several recipes
				turns = NoLoop
			}
		case *ast.ForStmt:
			turns = MayDepend
		case *ast.RangeStmt:
			turns = max(turns, f.turnsOf(n, around[1]))
		}
		return true
	})
	return turns
}

func (f *File) turnsOf(loop *ast.RangeStmt, declaration ast.Node) Turns {
	mayHaveIndex := loop.Key != nil && nameOf(loop.Key) != "_" && !f.isMap(loop.X, declaration)
	if mayHaveIndex || mayBreak(loop.Body) {
		return MayDepend
	}
	t := turn{File: f, loop: loop, seen: map[*ast.BlockStmt]bool{}}
	if !t.keepsNothing(&ast.FuncLit{Type: &ast.FuncType{Params: &ast.FieldList{}}, Body: loop.Body}, declaration) {
		return MayDepend
	}
	for _, role := range declarationsOf(&ast.SelectorExpr{Sel: ast.NewIdent("On")}, f.filesWith(") On(")...) { // hrun calls them
		if !t.keepsNothing(&ast.FuncLit{Type: role.Type, Body: role.Body}, role) {
			return MayDepend
		}
	}
	return Independent
}

func mayBreak(code ast.Node) bool {
	for n := range ast.Preorder(code) {
		if s, ok := n.(*ast.BranchStmt); ok && (s.Tok == token.BREAK || s.Label != nil) {
			return true
		}
	}
	return false
}

// isMap reports whether the package shows that an expression is a map, or an iterator over one.
func (f *File) isMap(e ast.Expr, declaration ast.Node) bool {
	switch e := e.(type) {
	case *ast.CompositeLit:
		return isMapType(e.Type)
	case *ast.CallExpr:
		if callee := f.functionOf(e.Fun, declaration); callee != nil {
			return callee.Type.Results.NumFields() == 1 && isMapType(callee.Type.Results.List[0].Type)
		}
		return rootOf(e.Fun) == "maps" || nameOf(e.Fun) == "make" && len(e.Args) > 0 && isMapType(e.Args[0])
	case *ast.SelectorExpr:
		var files []ast.Node
		for _, file := range f.filesWith(e.Sel.Name) {
			files = append(files, file)
		}
		return isDeclaredAsMap(e.Sel.Name, files...)
	case *ast.Ident:
		values := valuesOf(e.Name, declaration)
		mayBeOther := func(value ast.Expr) bool { return value == nil || isName(value) || !f.isMap(value, declaration) }
		if len(values) > 0 && !slices.ContainsFunc(values, mayBeOther) {
			return true
		}
		return isDeclaredAsMap(e.Name, declaration)
	}
	return false
}

func isName(e ast.Expr) bool {
	_, is := e.(*ast.Ident)
	return is
}

func isMapType(e ast.Expr) bool {
	_, is := e.(*ast.MapType)
	return is
}

// isDeclaredAsMap reports whether some code has fields, parameters or variables of a name, and all are maps.
func isDeclaredAsMap(name string, all ...ast.Node) bool {
	var types []ast.Expr
	hasName := func(id *ast.Ident) bool { return id.Name == name }
	for _, code := range all {
		for n := range ast.Preorder(code) {
			if field, ok := n.(*ast.Field); ok && slices.ContainsFunc(field.Names, hasName) {
				types = append(types, field.Type)
			}
			if variable, ok := n.(*ast.ValueSpec); ok && slices.ContainsFunc(variable.Names, hasName) {
				types = append(types, variable.Type)
			}
		}
	}
	return len(types) > 0 && len(slices.DeleteFunc(types, isMapType)) == 0
}
