package captured

import (
	"go/ast"
	"go/parser"
	"go/token"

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
func (f *File) dropTypeArguments(declaration ast.Decl) {
	drop := func(e *ast.Expr, isCalled bool) {
		function, arguments := splitIndex(*e)
		_, isSelector := function.(*ast.SelectorExpr)
		mayBeImported := isCalled && isSelector && f.mayBeType(arguments[0], declaration)
		if mayBeImported || function != nil && f.generics()[generic{nameOf(function), isSelector}] {
			*e = function
		}
	}
	dropAll := func(list []ast.Expr) {
		for i := range list {
			drop(&list[i], false)
		}
	}
	for n := range ast.Preorder(declaration) {
		switch n := n.(type) {
		case *ast.CallExpr:
			drop(&n.Fun, true)
			dropAll(n.Args)
		case *ast.AssignStmt:
			dropAll(n.Rhs)
		case *ast.ValueSpec:
			dropAll(n.Values)
		case *ast.ReturnStmt:
			dropAll(n.Results)
		case *ast.KeyValueExpr:
			drop(&n.Value, false)
		}
	}
}

// splitIndex returns nil unless an expression ends in brackets.
func splitIndex(e ast.Expr) (indexed ast.Expr, indexes []ast.Expr) {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return e.X, []ast.Expr{e.Index}
	case *ast.IndexListExpr:
		return e.X, e.Indices
	}
	return nil, nil
}

// mayBeType reports whether an index may be a type argument. If it is a constant instead, the call is taken
// for that of a field, whose code is just as unknown.
func (f *File) mayBeType(index ast.Expr, declaration ast.Decl) bool {
	switch index.(type) {
	case *ast.ArrayType, *ast.ChanType, *ast.FuncType, *ast.IndexListExpr, *ast.InterfaceType, *ast.MapType, *ast.StructType:
		return true
	}
	root := rootOf(index)
	function, isFunction := declaration.(*ast.FuncDecl)
	if isFunction && function.Type.TypeParams != nil && declaredIn(function.Type.TypeParams)[root] {
		return true
	}
	return root != "" && !declaredIn(declaration)[root] && !f.variables()[root]
}

// variablesIn returns the names of a package's variables.
func variablesIn(sources ...[]byte) map[string]bool {
	all := map[string]bool{}
	for _, source := range sources {
		syntax, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		for _, declaration := range syntax.Decls {
			group, isGroup := declaration.(*ast.GenDecl)
			if !isGroup || group.Tok != token.VAR {
				continue
			}
			for _, spec := range group.Specs {
				for _, name := range spec.(*ast.ValueSpec).Names {
					all[name.Name] = true
				}
			}
		}
	}
	return all
}
