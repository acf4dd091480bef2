package captured

import (
	"go/ast"
	"slices"
	"strings"
)

// leavesOutputPlain reports whether a function of After is known to make no secret of the output in its result.
// A mistake would show a secret, while a needless doubt only hides the output from -vv.
func leavesOutputPlain(fn *ast.FuncLit, keepsNothing bool) bool {
	return fn != nil && (ignoresOutput(fn) || keepsNothing && makesNoSecret(fn))
}

// ignoresOutput reports whether a function uses its result only for how the step has turned out.
func ignoresOutput(fn *ast.FuncLit) bool {
	parameters := fn.Type.Params.List
	if len(parameters) == 0 {
		return false
	}
	result := parameters[len(parameters)-1].Names
	if len(result) == 0 || result[0].Name == "_" {
		return true
	}
	ignores := true
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			_, ofVariable := n.X.(*ast.Ident)
			return !ofVariable || !slices.Contains([]string{"Changed", "Skipped", "Status", "Err"}, n.Sel.Name)
		case *ast.Ident:
			ignores = ignores && n.Name != result[0].Name
		}
		return true
	})
	return ignores
}

// makesNoSecret reports whether a function names no secret, and hands nothing to code that might make one.
func makesNoSecret(fn *ast.FuncLit) bool {
	hosts := parametersIn(fn, "Host")
	for n := range ast.Preorder(fn.Body) {
		switch n := n.(type) {
		case *ast.Ident:
			if n.Name == "Conceal" || strings.Contains(n.Name, "Secret") {
				return false
			}
		case *ast.CallExpr:
			if !onlyComputes(n) && !slices.Contains(hosts, receiverOfChain(n)) {
				return false
			}
		case *ast.CompositeLit:
			if _, ownType := n.Type.(*ast.Ident); ownType { // it may have a method Secrets
				return false
			}
		}
	}
	return true
}
