package filetrace

import (
	"go/ast"
	"os"
	"path/filepath"
	"slices"
)

// A build may change its directory or its environment, and change them back. So their present state does not
// show all the files that a path may have led to.

// processChanges returns the calls with which a build does that, in the order of the source.
func (t trace) processChanges() (all []located) {
	inspect(t.files, func(n ast.Node, around []ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if ok && slices.Contains([]string{"Chdir", "Clearenv", "Setenv", "Unsetenv"}, lastWord(call.Fun)) && t.inBuild(around) {
			all = append(all, located{call, slices.Clone(around)})
		}
	})
	return all
}

// argument evaluates one of such a call. The other calls do not count, since it may restore what they have set.
func (e evaluator) argument(change located, i int) []string {
	args := change.expr.(*ast.CallExpr).Args
	if i >= len(args) {
		return []string{unknownPart}
	}
	e.changes, e.within = nil, nil
	return e.evaluate(args[i], change.around)
}

func functionOf(change located) string { return lastWord(change.expr.(*ast.CallExpr).Fun) }

// environment returns the values that a variable may have during a build.
func (e evaluator) environment(key string) []string {
	if key == unknownPart {
		return []string{unknownPart}
	}
	values := []string{os.Getenv(key)}
	for _, change := range e.changes {
		keys := e.argument(change, 0)
		switch {
		case functionOf(change) == "Chdir", !slices.Contains(keys, key) && !slices.Contains(keys, unknownPart):
		case functionOf(change) == "Setenv":
			values = append(values, e.argument(change, 1)...)
		default:
			values = append(values, "")
		}
	}
	return values
}

// path returns the files that an expression may name during a build, at least one.
func (e evaluator) path(expr ast.Expr, around []ast.Node) []string {
	paths := e.evaluate(expr, around)
	for _, change := range slices.Backward(e.changes) {
		if functionOf(change) == "Chdir" {
			paths = append(paths, below(e.argument(change, 0), paths)...)
		}
		if len(paths) > maxValues {
			return []string{unknownPart}
		}
	}
	return paths
}

// below joins each relative path to each directory.
func below(dirs, paths []string) (all []string) {
	for _, path := range slices.DeleteFunc(slices.Clone(paths), filepath.IsAbs) {
		for _, dir := range dirs {
			all = append(all, dir+"/"+path) // cleaning could drop an unknown part
		}
	}
	return all
}
