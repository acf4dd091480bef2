package captured

import (
	"go/ast"
	"slices"
)

// MaySet reports whether the function may alter a field with some name. Its source must be known.
func (fn Function) MaySet(field string) bool {
	b := fn.body
	for part := range b.parts {
		for n := range ast.Preorder(part) {
			if b.sets(n, field) {
				return true
			}
		}
	}
	return false
}

// sets reports whether one node may alter a field.
func (b *body) sets(n ast.Node, field string) bool {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return b.aliases && n.Sel.Name == field
	case *ast.ExprStmt: // as delete(r.Users, name) or r.Users.Add(name)
		call, ok := n.X.(*ast.CallExpr)
		return ok && !usesAny(n, b.hosts) && slices.Contains(slices.Concat(namesOf(call.Fun), namesOf(call.Args...)), field)
	case *ast.CallExpr:
		isWhole := func(e ast.Expr) bool { return b.isRole(withoutAddress(e)) }
		isFollowed := b.file.declarationOf(n.Fun) != nil
		return !isFollowed && !usesAny(n, b.hosts) && slices.ContainsFunc(n.Args, isWhole)
	case *ast.AssignStmt:
		if slices.ContainsFunc(n.Lhs, b.isRole) {
			return true
		}
	}
	return slices.ContainsFunc(writesOf(n), func(w write) bool { return slices.Contains(namesOf(w.to), field) })
}

// isRole reports whether an expression is all of the receiver, or of a variable that the code binds.
func (b *body) isRole(e ast.Expr) bool {
	names := namesOf(e)
	if len(names) != 1 {
		return false
	}
	for n := range ast.Preorder(b.declaration) {
		call, ok := n.(*ast.CallExpr)
		if ok && nameOf(call.Fun) == "Bind" && len(call.Args) == 2 && rootOf(withoutAddress(call.Args[1])) == names[0] {
			return true
		}
	}
	return names[0] == receiverOf(b.declaration)
}
