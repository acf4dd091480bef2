package captured

import (
	"go/ast"
	"slices"
)

// concealsOutput reports whether a function of After uses the output in its result, and itself makes a secret. Any
// wider doubt would take harmless output from the programs that read it in events. Fn may be nil.
func concealsOutput(fn *ast.FuncLit) bool {
	if fn == nil || ignoresOutput(fn) {
		return false
	}
	for n := range ast.Preorder(fn.Body) {
		if name, ok := n.(*ast.Ident); ok && (name.Name == "Conceal" || name.Name == "NewSecret") {
			return true
		}
	}
	return false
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
