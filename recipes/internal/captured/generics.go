package captured

import (
	"go/ast"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// generic is a function or a method with type parameters.
type generic struct {
	name     string
	isMethod bool
}

var genericDeclaration = lazyregexp.New(`(?m)^func (\([^)]*\) )?(\w+)\[`)

// genericsIn goes by the text, since most files of a package are never parsed.
func genericsIn(sources ...[]byte) map[generic]bool {
	all := map[generic]bool{}
	for _, source := range sources {
		for _, m := range genericDeclaration().FindAllSubmatch(source, -1) {
			all[generic{string(m[2]), len(m[1]) > 0}] = true
		}
	}
	return all
}

// dropTypeArguments turns r.keep[string] into r.keep, so that the analysis does not take it for an element of a map.
func (f *File) dropTypeArguments(file *ast.File) {
	drop := func(list []ast.Expr) {
		for i, e := range list {
			list[i] = f.withoutTypeArguments(e)
		}
	}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.CallExpr:
			n.Fun = f.withoutTypeArguments(n.Fun)
			drop(n.Args)
		case *ast.AssignStmt:
			drop(n.Rhs)
		case *ast.ValueSpec:
			drop(n.Values)
		case *ast.ReturnStmt:
			drop(n.Results)
		case *ast.KeyValueExpr:
			n.Value = f.withoutTypeArguments(n.Value)
		}
	}
}

func (f *File) withoutTypeArguments(e ast.Expr) ast.Expr {
	var function ast.Expr
	switch e := e.(type) {
	case *ast.IndexExpr:
		function = e.X
	case *ast.IndexListExpr:
		function = e.X
	}
	_, isMethod := function.(*ast.SelectorExpr)
	if function == nil || !f.generics()[generic{nameOf(function), isMethod}] {
		return e
	}
	return function
}
