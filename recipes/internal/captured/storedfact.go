package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// StoredFact returns the line on which a function adds a fact to a variable that it has not declared, given the
// line that asks for the fact. It returns 0 if it finds none.
func (f *File) StoredFact(asked int) (line int) {
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, around []ast.Node) bool {
		if s, ok := n.(*ast.AssignStmt); ok && len(s.Lhs) == 2 && f.asksForFact(s.Rhs[0], asked) {
			if at := storeOf(s, innermostFunction(around)); at.IsValid() {
				line = f.lineOf(at)
			}
		}
		return line == 0
	})
	return line
}

func (f *File) asksForFact(e ast.Expr, line int) bool {
	call, ok := e.(*ast.CallExpr)
	return ok && slices.Contains([]string{"Of", "Fact"}, nameOf(call.Fun)) && f.lineOf(call.Pos()) <= line && line <= f.lineOf(call.End())
}

func innermostFunction(around []ast.Node) ast.Node {
	for _, n := range slices.Backward(around) {
		switch n.(type) {
		case *ast.FuncLit, *ast.FuncDecl:
			return n
		}
	}
	return around[0]
}

// storeOf returns the first assignment by which the result of asking, or a value made from it, leaves a function.
func storeOf(asking *ast.AssignStmt, function ast.Node) token.Pos {
	local, derived := localNames(function), map[string]bool{}
	usesFact := func(e ast.Expr) bool {
		for n := range ast.Preorder(e) {
			if id, ok := n.(*ast.Ident); ok && derived[id.Name] {
				return true
			}
		}
		return false
	}
	for n := range ast.Preorder(function) {
		s, ok := n.(*ast.AssignStmt)
		if !ok || s != asking && !slices.ContainsFunc(slices.Concat(s.Lhs, s.Rhs), usesFact) {
			continue
		}
		name := variableOf(s.Lhs[0])
		switch {
		case name == "" || name == "_":
		case s != asking && isCallOfHost(s.Rhs[0], function): // it returns a step, which does not hold the fact
		case !local[name] && collects(s):
			return s.Pos()
		default:
			derived[name] = true
		}
	}
	return token.NoPos
}

// collects reports whether an assignment adds to what its variable has. Any other is for one host at a time.
func collects(s *ast.AssignStmt) bool {
	_, indexes := s.Lhs[0].(*ast.IndexExpr)
	call, calls := s.Rhs[0].(*ast.CallExpr)
	return indexes || s.Tok == token.ADD_ASSIGN || calls && nameOf(call.Fun) == "append"
}

func isCallOfHost(e ast.Expr, function ast.Node) bool {
	call, ok := e.(*ast.CallExpr)
	return ok && slices.Contains(parametersIn(function, "Host"), receiverOfChain(call))
}

// localNames returns those that a function declares. Its receiver does not count if others can see its fields.
func localNames(function ast.Node) map[string]bool {
	names := map[string]bool{}
	add := func(all ...*ast.Ident) {
		for _, id := range all {
			names[id.Name] = true
		}
	}
	for n := range ast.Preorder(function) {
		switch n := n.(type) {
		case *ast.Field:
			if _, isPointer := n.Type.(*ast.StarExpr); !isPointer {
				add(n.Names...)
			}
		case *ast.ValueSpec:
			add(n.Names...)
		case *ast.AssignStmt:
			for _, e := range n.Lhs {
				if id, ok := e.(*ast.Ident); ok && n.Tok == token.DEFINE {
					add(id)
				}
			}
		}
	}
	return names
}

// variableOf returns the variable that an assignment to e changes, or "".
func variableOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return variableOf(e.X)
	case *ast.IndexExpr:
		return variableOf(e.X)
	case *ast.StarExpr:
		return variableOf(e.X)
	}
	return ""
}
