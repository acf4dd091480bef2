package captured

import (
	"go/ast"
	"slices"
)

// Turns is what the loops around a line pass from one turn to the next. If several apply, the highest counts.
type Turns int

const (
	NoLoop      Turns = iota
	Independent       // no turn sets anything that another can read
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
			t := turn{File: f, loop: n, seen: map[*ast.BlockStmt]bool{}}
			turns = max(turns, Independent)
			if !t.keepsNothing(&ast.FuncLit{Type: &ast.FuncType{Params: &ast.FieldList{}}, Body: n.Body}, around[1]) {
				turns = MayDepend
			}
		}
		return true
	})
	return turns
}

// turn reads the body of a loop, and the functions of its package that it calls.
type turn struct {
	*File
	loop *ast.RangeStmt
	seen map[*ast.BlockStmt]bool
}

// keepsNothing reports whether a function sets only its own variables, or collects values for after the loop.
func (t turn) keepsNothing(fn *ast.FuncLit, declaration ast.Node) bool {
	if t.seen[fn.Body] {
		return true
	}
	t.seen[fn.Body] = true
	own := declaredIn(fn)
	if fn.Body == t.loop.Body {
		own[nameOf(t.loop.Key)] = true
		own[nameOf(t.loop.Value)] = true
	}
	builders := buildersIn(declaration)
	isOuter := func(e ast.Expr) bool {
		root := rootOf(withoutAddress(e))
		isVariable := declaredIn(declaration)[root] || t.variables()[root]
		return isVariable && !own[root] && !slices.Contains(builders, root)
	}
	for n := range ast.Preorder(fn.Body) {
		for _, w := range writesOf(n) {
			if !isOwnWrite(w.to, own, fn) && !t.onlyCollects(rootOf(w.to), declaration) {
				return false
			}
		}
		switch n := n.(type) {
		case *ast.ExprStmt: // as in delete(pending, name)
			call, isCall := n.X.(*ast.CallExpr)
			if isCall && !slices.Contains(builders, receiverOfChain(call)) && t.functionOf(call.Fun, declaration) == nil && slices.ContainsFunc(call.Args, isOuter) {
				return false
			}
		case *ast.CallExpr:
			if slices.Contains(builders, receiverOfChain(n)) {
				continue
			}
			callee, itsDeclaration := t.calleeOf(n.Fun, declaration)
			if callee == nil && isOuter(n.Fun) || callee != nil && !t.keepsNothing(callee, itsDeclaration) {
				return false
			}
		}
	}
	return true
}

// isOwnWrite reports whether a function sets one of its variables, a part of a value that it has made, or a
// setting of a stage that it has added.
func isOwnWrite(e ast.Expr, own map[string]bool, fn *ast.FuncLit) bool {
	root := rootOf(e)
	_, whole := e.(*ast.Ident)
	_, literal := e.(*ast.CompositeLit)
	values := slices.DeleteFunc(valuesOf(root, fn), addsStage)
	return literal || root == "_" || addsStage(e) || own[root] && (whole || len(valuesOf(root, fn)) > 0 && isNew(values))
}

// addsStage is true for p.Stage(name, hosts), and for a field of that.
func addsStage(e ast.Expr) bool {
	if field, ok := e.(*ast.SelectorExpr); ok {
		e = field.X
	}
	call, isCall := e.(*ast.CallExpr)
	return isCall && slices.Contains([]string{"Stage", "StageOnce", "StageReadOnly"}, nameOf(call.Fun))
}

// onlyCollects reports whether a variable of the loop's function starts with a new value, and is only added to until
// the loop has ended.
func (t turn) onlyCollects(name string, declaration ast.Node) bool {
	values := valuesOf(name, declaration)
	hasLoop := declaration.Pos() <= t.loop.Pos() && t.loop.End() <= declaration.End()
	if !hasLoop || len(values) == 0 || !isNew(values[:1]) {
		return false
	}
	others := 0
	for n := range ast.Preorder(declaration) {
		if n.Pos() >= t.loop.End() {
			break
		}
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
			others++
		}
		others -= collectingMentions(n, name)
	}
	return others == 1 // its declaration
}

// collectingMentions counts those of a variable in statements such as all[key] = v and all = append(all, v).
func collectingMentions(n ast.Node, name string) int {
	s, ok := n.(*ast.AssignStmt)
	if !ok || len(s.Lhs) != 1 || rootOf(s.Lhs[0]) != name {
		return 0
	}
	if isElement(s.Lhs[0]) {
		return 1
	}
	call, isCall := s.Rhs[0].(*ast.CallExpr)
	if isCall && nameOf(call.Fun) == "append" && nameOf(call.Args[0]) == name {
		return 2
	}
	return 0
}
