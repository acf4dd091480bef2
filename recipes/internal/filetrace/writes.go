package filetrace

import (
	"go/ast"
	"slices"
)

// Overwrites reports whether a build seems to remove or overwrite files, given the text of a directory's
// files by their names.
func Overwrites(sources map[string][]byte) (found bool) {
	functions := []string{"os.Create", "os.Remove", "os.RemoveAll", "os.Truncate", "os.WriteFile"}
	for _, pkg := range parse(sources) {
		t := newTrace(pkg, Named)
		t.findBuilding()
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			call, isCall := n.(*ast.CallExpr)
			found = found || isCall && slices.Contains(functions, typeName(call.Fun)) && t.inBuild(around)
		})
	}
	return found
}
