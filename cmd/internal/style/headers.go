package main

import (
	"go/ast"
	"go/token"
	"slices"
)

// hiddenEffects returns the statements in the headers of if and switch that belong on a line of
// their own. A reader takes a header for a test, and overlooks a call or a write that always happens.
func hiddenEffects(file *ast.File) (found []ast.Stmt) {
	for node := range ast.Preorder(file) {
		var init ast.Stmt
		switch node := node.(type) {
		case *ast.IfStmt:
			init = node.Init
		case *ast.SwitchStmt:
			init = node.Init
		case *ast.TypeSwitchStmt:
			init = node.Init
		}
		if init != nil && !isIdiomatic(init) {
			found = append(found, init)
		}
	}
	return found
}

// isIdiomatic reports whether a header's statement declares variables, or assigns the results of a
// call to plain variables, among them err or ok.
func isIdiomatic(init ast.Stmt) bool {
	assign, isAssignment := init.(*ast.AssignStmt)
	if !isAssignment {
		return false
	}
	if assign.Tok == token.DEFINE {
		return true
	}
	var names []string
	for _, target := range assign.Lhs {
		variable, isPlain := target.(*ast.Ident)
		if !isPlain {
			return false
		}
		names = append(names, variable.Name)
	}
	return len(assign.Rhs) == 1 && (slices.Contains(names, "err") || slices.Contains(names, "ok"))
}
