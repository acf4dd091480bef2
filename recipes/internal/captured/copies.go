package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// A function may alter its own copy of a value without any effect. Copies are shallow, so only their
// direct fields and elements count.

// valueReceiverOf returns the name of the receiver, if an expression names a method that gets a copy of it.
func (f *File) valueReceiverOf(e ast.Expr) string {
	_, isMethod := e.(*ast.SelectorExpr)
	if !isMethod || f.declarationOf(e) == nil {
		return ""
	}
	receiver := f.declarationOf(e).Recv.List[0]
	_, isPointer := receiver.Type.(*ast.StarExpr)
	if isPointer || len(receiver.Names) == 0 {
		return ""
	}
	return receiver.Names[0].Name
}

// isFieldOf reports whether an expression is like c.text, for the variable c.
func isFieldOf(e ast.Expr, variable string) bool {
	field, isField := e.(*ast.SelectorExpr)
	if !isField {
		return false
	}
	holder, plain := field.X.(*ast.Ident)
	return plain && holder.Name == variable
}

// isElement reports whether an expression is like lines[i].
func isElement(e ast.Expr) bool {
	element, isIndex := e.(*ast.IndexExpr)
	if !isIndex {
		return false
	}
	_, plain := element.X.(*ast.Ident)
	return plain
}

// hasIndex reports whether an expression goes through a map or a slice, which a copy shares.
func hasIndex(e ast.Expr) bool {
	field, isField := e.(*ast.SelectorExpr)
	if isField {
		return hasIndex(field.X)
	}
	_, isIndex := e.(*ast.IndexExpr)
	return isIndex
}

func isClone(e ast.Expr) bool {
	call, isCall := e.(*ast.CallExpr)
	return isCall && nameOf(call.Fun) == "Clone" && slices.Contains([]string{"bytes", "maps", "slices"}, rootOf(call.Fun))
}

// clonedIn returns the positions from which the parameters of a function always have a clone, by their names.
func clonedIn(f *ast.FuncDecl) map[string]token.Pos {
	cloned := map[string]token.Pos{}
	for _, s := range f.Body.List {
		assignment, assigns := s.(*ast.AssignStmt)
		if !assigns || !isClone(assignment.Rhs[0]) {
			continue
		}
		name, plain := assignment.Lhs[0].(*ast.Ident)
		if plain && len(valuesOf(name.Name, f.Body)) == 1 {
			cloned[name.Name] = assignment.Pos()
		}
	}
	return cloned
}
