package main

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
)

// violation is a place that breaks a rule, and what to do instead.
type violation struct {
	at     ast.Node
	advice string
}

// unreliableTests returns the places where a test hides that it has not run, or depends on luck.
func unreliableTests(name string, file *ast.File) (found []violation) {
	isTest := slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"testing"` })
	if !isTest || path.Dir(name) == "internal/dev/testenv" {
		return nil
	}
	skip := regexp.MustCompile(`^(\w+\.)*(t|T|tb|TB|b)\.Skip(f|Now)?$`)
	byName := regexp.MustCompile(`[^/]\b(pgrep|pkill|pidof)( [\w-]+)* haproxy\b`)
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			if skip.MatchString(types.ExprString(node.Fun)) {
				found = append(found, violation{node, "skip only through testenv.Need"})
			}
		case *ast.IfStmt:
			if leavesByUser(node) {
				found = append(found, violation{node, "call testenv.NeedRoot, which reports the skip"})
			}
		case *ast.FuncDecl:
			if returnsReleasedPort(node) {
				found = append(found, violation{node, "another test can take this port; use porttest.Reserve"})
			}
		case *ast.BasicLit:
			if byName.MatchString(node.Value) {
				found = append(found, violation{node, "the resource agent has the same name; use clustertest.ProxyProcesses"})
			}
		}
	}
	return found
}

// leavesByUser reports whether a statement ends a test or a case, depending on the user's ID.
func leavesByUser(statement *ast.IfStmt) bool {
	condition, body := types.ExprString(statement.Cond), statement.Body.List
	if len(body) == 0 || !strings.Contains(condition, "os.Geteuid()") && !strings.Contains(condition, "os.Getuid()") {
		return false
	}
	switch last := body[len(body)-1].(type) {
	case *ast.ReturnStmt:
		return len(last.Results) == 0
	case *ast.BranchStmt:
		return true
	}
	return false
}

// returnsReleasedPort reports whether a function with results opens a listener and closes it before it returns.
func returnsReleasedPort(function *ast.FuncDecl) bool {
	if function.Type.Results == nil || function.Body == nil {
		return false
	}
	listener := ""
	for _, statement := range function.Body.List {
		assign, isAssignment := statement.(*ast.AssignStmt)
		if isAssignment && strings.HasPrefix(types.ExprString(assign.Rhs[0]), "net.Listen(") {
			listener = types.ExprString(assign.Lhs[0])
		}
		if listener != "" && calls(statement, listener+".Close") && !calls(statement, "Cleanup") {
			return true
		}
	}
	return false
}

// calls reports whether a node calls a function or a method of this name.
func calls(node ast.Node, name string) bool {
	for inner := range ast.Preorder(node) {
		if call, ok := inner.(*ast.CallExpr); ok && strings.HasSuffix("."+types.ExprString(call.Fun), "."+name) {
			return true
		}
	}
	return false
}
