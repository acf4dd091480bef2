package main

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// unstableDigests returns the places where quoted text goes straight into a hash. What Go escapes depends
// on its version of Unicode, so a stored digest would change with it.
func unstableDigests(name string, file *ast.File) (found []violation) {
	if strings.HasSuffix(name, "_test.go") {
		return nil
	}
	ofHash := regexp.MustCompile(`^(sha\d+|md5|hmac|crc\d+)\.(New|Sum|Checksum)`)
	isHashCall := func(e ast.Expr) bool {
		call, ok := e.(*ast.CallExpr)
		return ok && ofHash.MatchString(types.ExprString(call.Fun))
	}
	var hashes []string // the variables so far
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.FuncDecl:
			hashes = nil
		case *ast.AssignStmt:
			for i, value := range node.Rhs {
				if isHashCall(value) {
					hashes = append(hashes, types.ExprString(node.Lhs[i]))
				}
			}
		case *ast.CallExpr:
			writes := len(node.Args) > 1 && slices.Contains(hashes, types.ExprString(node.Args[0]))
			if (writes || isHashCall(node)) && quotes(node) {
				found = append(found, violation{node, "this digest depends on the release of Go; use stable.Quote"})
			}
		}
	}
	return found
}

// quotes reports whether code has the verb %q, or calls strconv.Quote.
func quotes(code ast.Node) bool {
	for node := range ast.Preorder(code) {
		if literal, ok := node.(*ast.BasicLit); ok && strings.Contains(literal.Value, "%q") {
			return true
		}
	}
	return calls(code, "strconv.Quote")
}
