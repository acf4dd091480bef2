package captured

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// turn reads the body of a loop, and the functions of its package that it uses.
type turn struct {
	*File
	loop *ast.RangeStmt
	seen map[*ast.BlockStmt]bool
}

// keepsNothing reports whether a function sets only its own variables, or collects values for after the loop.
func (t turn) keepsNothing(fn *ast.FuncLit, declaration ast.Node) bool {
	if t.seen[fn.Body] || fn.Body != t.loop.Body && t.isInLoop(fn.Body) { // that is read with the loop
		return true
	}
	t.seen[fn.Body] = true
	s := scope{t.File, fn, declaration}
	for n := range ast.Preorder(fn.Body) {
		assignment, assigns := n.(*ast.AssignStmt)
		defines := assigns && assignment.Tok == token.DEFINE
		for _, w := range writesOf(n) {
			if !defines && !s.owns(w.to) && !t.onlyCollects(rootOf(w.to), declaration) {
				return false
			}
		}
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			continue
		}
		if s.mayAlterShared(call) {
			return false
		}
		if slices.ContainsFunc(s.functionsOf(call), func(e ast.Expr) bool { return t.mayKeep(e, declaration) }) {
			return false
		}
	}
	return true
}

// mayKeep reads the function that an expression names, or else the literals in the values of that variable.
func (t turn) mayKeep(e ast.Expr, declaration ast.Node) bool {
	if _, inPlace := e.(*ast.FuncLit); inPlace { // it is read with the code around it
		return false
	}
	callee, itsDeclaration := t.calleeOf(e, declaration)
	if callee != nil {
		return !t.keepsNothing(callee, itsDeclaration)
	}
	for _, value := range valuesOf(rootOf(e), declaration) {
		if value == nil {
			continue
		}
		for n := range ast.Preorder(value) {
			if literal, ok := n.(*ast.FuncLit); ok && !t.keepsNothing(literal, declaration) {
				return true
			}
		}
	}
	return false
}

func (t turn) isInLoop(n ast.Node) bool { return t.loop.Pos() <= n.Pos() && n.End() <= t.loop.End() }

// scope is a function, or the body of a loop, within a declaration of a file.
type scope struct {
	*File
	fn          *ast.FuncLit
	declaration ast.Node
}

func (s scope) isBuilder(name string) bool { return slices.Contains(buildersIn(s.declaration), name) }

// isOwn reports false if the declaration also has a variable of that name outside the scope.
func (s scope) isOwn(name string) bool {
	inside := countDeclarations(name, s.fn)
	return inside > 0 && inside == countDeclarations(name, s.declaration)
}

func countDeclarations(name string, code ast.Node) (count int) {
	ast.PreorderStack(code, nil, func(n ast.Node, around []ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && id.Name == name && declares(around[len(around)-1], id) {
			count++
		}
		return true
	})
	return count
}

// owns reports whether an expression is one of its variables, a direct part of a value that it has made, or a
// setting of a stage that it has added.
func (s scope) owns(e ast.Expr) bool {
	var whole ast.Expr
	switch e := e.(type) {
	case *ast.CompositeLit:
		return true
	case *ast.Ident:
		return e.Name == "_" || s.isOwn(e.Name)
	case *ast.SelectorExpr:
		whole = e.X
	case *ast.IndexExpr:
		whole = e.X
	}
	if !isName(whole) {
		return addsStage(whole)
	}
	name := nameOf(whole)
	return s.isOwn(name) && isNew(slices.DeleteFunc(valuesOf(name, s.fn), addsStage))
}

func addsStage(e ast.Expr) bool {
	call, isCall := e.(*ast.CallExpr)
	return isCall && slices.Contains([]string{"Stage", "StageOnce", "StageReadOnly"}, nameOf(call.Fun))
}

// mayShare reports whether an expression may refer to a value that another turn has too. What a call returns
// does not count.
func (s scope) mayShare(e ast.Expr) bool {
	root := rootOf(withoutAddress(e))
	isDeclared := declaredIn(s.declaration)[root] || s.variables()[root]
	if !isDeclared || s.isBuilder(root) {
		return false
	}
	isAlias := func(value ast.Expr) bool { return rootOf(withoutAddress(value)) != "" }
	return !s.isOwn(root) || slices.ContainsFunc(valuesOf(root, s.fn), isAlias)
}

// mayAlterShared reports whether a call gives such a value to unknown code.
func (s scope) mayAlterShared(call *ast.CallExpr) bool {
	const harmlessPackages = "command facts file filepath files playbook recipes vars"
	switch {
	case s.isBuilder(receiverOfChain(call)), s.functionOf(call.Fun, s.declaration) != nil:
		return false
	case onlyComputes(call), nameOf(call.Fun) == "append", nameOf(call.Fun) == "String":
		return false
	case slices.Contains(strings.Fields(harmlessPackages), rootOf(call.Fun)):
		return s.mayShare(call.Fun)
	case slices.ContainsFunc(call.Args, func(e ast.Expr) bool { return s.isBuilder(nameOf(e)) }):
		_, isMethod := call.Fun.(*ast.SelectorExpr)
		return isMethod && s.mayShare(call.Fun) // other code that gets the play or a host is assumed only to add work
	}
	return s.mayShare(call.Fun) || slices.ContainsFunc(call.Args, s.mayShare)
}

// functionsOf returns the expressions of a call that may name functions of the package.
func (s scope) functionsOf(call *ast.CallExpr) []ast.Expr {
	if s.isBuilder(receiverOfChain(call)) {
		return call.Args
	}
	return append([]ast.Expr{call.Fun}, call.Args...)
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
	if isCall && rootOf(call.Fun) == "append" && len(call.Args) > 0 && nameOf(call.Args[0]) == name {
		return 2
	}
	return 0
}
