package packagevars

import (
	"go/ast"
	"go/types"
	"slices"
)

// function is code that a build runs, or that it leaves for the run to call.
type function struct {
	node ast.Node // a declaration or a literal
	late bool     // also set if the build might not run it
}

// usesFrom reads the functions that have some calls, and all that those refer to.
func (s *source) usesFrom(calls []Place) *uses {
	found := newUses(s)
	bodies := s.functionsByObject()
	queue := s.functionsAround(calls)
	seen := map[function]bool{}
	for len(queue) > 0 {
		f := queue[0]
		queue = queue[1:]
		if seen[f] {
			continue
		}
		seen[f] = true
		ast.PreorderStack(bodyOf(f.node), []ast.Node{f.node}, func(n ast.Node, around []ast.Node) bool {
			late := f.late || slices.ContainsFunc(around, runsLate)
			found.add(n, around, late)
			if id, isName := n.(*ast.Ident); isName {
				for _, node := range bodies[origin(s.names.Uses[id])] {
					queue = append(queue, function{node, late})
				}
				for _, node := range s.implementationsOf(id, around[len(around)-1]) {
					queue = append(queue, function{node, true})
				}
			}
			return true
		})
	}
	return found
}

// functionsAround returns, for each call, the outermost function around it that gets a play or a host. Code outside
// that may run only once, as main does.
func (s *source) functionsAround(calls []Place) (all []function) {
	for _, file := range s.files {
		ast.Inspect(file, func(n ast.Node) bool {
			if !builds(n) {
				return true
			}
			from, to := s.placeOf(n.Pos()), s.placeOf(n.End())
			isInside := func(call Place) bool { return call.File == from.File && from.Line <= call.Line && call.Line <= to.Line }
			if slices.ContainsFunc(calls, isInside) {
				all = append(all, function{node: n})
			}
			return false
		})
	}
	return all
}

// functionsByObject returns what may run once a name is used: a function itself, the literals in a variable's initial
// value, or the methods that make a type a role or a recipe.
func (s *source) functionsByObject() map[types.Object][]ast.Node {
	all := map[types.Object][]ast.Node{}
	add := func(o types.Object, f ast.Node) {
		if o != nil {
			all[o] = append(all[o], f)
		}
	}
	addLiterals := func(variables map[*ast.Ident]ast.Expr) {
		for id, value := range variables {
			if literal := literalOf(value); literal != nil {
				add(s.names.Defs[id], literal)
			}
		}
	}
	addLiterals(s.declaredInMain())
	for _, file := range s.files {
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Body != nil {
					add(s.names.Defs[n.Name], n)
				}
				if builds(n) && n.Recv.NumFields() == 1 && (n.Name.Name == "On" || n.Name.Name == "Build") {
					add(s.names.Uses[rootOf(n.Recv.List[0].Type)], n)
				}
				return false
			case *ast.ValueSpec:
				addLiterals(declaredBy(n))
				return false
			}
			return true
		})
	}
	return all
}

// implementationsOf returns the package's methods that a selector may call through an interface or an imported type.
func (s *source) implementationsOf(id *ast.Ident, outer ast.Node) []ast.Node {
	selector, _ := outer.(*ast.SelectorExpr)
	if selector == nil || selector.Sel != id || id.Name == "On" || id.Name == "Build" {
		return nil
	}
	method, _ := s.names.Uses[id].(*types.Func)
	isAbstract := method != nil && method.Signature().Recv() != nil && types.IsInterface(method.Signature().Recv().Type())
	if s.names.Uses[id] != nil && !isAbstract {
		return nil
	}
	return s.methods[id.Name]
}

// literalOf returns the function that a value is, also as a RoleFunc, or nil.
func literalOf(value ast.Expr) *ast.FuncLit {
	call, isCall := value.(*ast.CallExpr)
	if isCall && len(call.Args) == 1 && builds(call.Args[0]) {
		value = call.Args[0]
	}
	literal, _ := value.(*ast.FuncLit)
	return literal
}

// origin returns the method of a generic type for that of an instance.
func origin(o types.Object) types.Object {
	if method, is := o.(*types.Func); is {
		return method.Origin()
	}
	return o
}

func builds(n ast.Node) bool { return bodyOf(n) != nil && (takes(n, "Play") || takes(n, "Host")) }

// runsLate reports whether a node is a function of After, or that of a deferred task.
func runsLate(n ast.Node) bool { return takes(n, "Result") && takes(n, "Host") || takes(n, "Answer") }

// takes reports whether a node is a function with a parameter of an imported type, or of a list of or a pointer to it.
func takes(n ast.Node, typeName string) bool {
	signature := signatureOf(n)
	hasType := func(p *ast.Field) bool { return importedName(p.Type) == typeName }
	return signature != nil && slices.ContainsFunc(signature.Params.List, hasType)
}

// signatureOf returns nil unless the node is a function.
func signatureOf(n ast.Node) *ast.FuncType {
	switch f := n.(type) {
	case *ast.FuncDecl:
		return f.Type
	case *ast.FuncLit:
		return f.Type
	}
	return nil
}

func importedName(typ ast.Expr) string {
	switch typ := typ.(type) {
	case *ast.SelectorExpr:
		return typ.Sel.Name
	case *ast.StarExpr:
		return importedName(typ.X)
	case *ast.ArrayType:
		return importedName(typ.Elt)
	}
	return ""
}

// bodyOf returns nil unless the node is a function that has one.
func bodyOf(n ast.Node) *ast.BlockStmt {
	switch f := n.(type) {
	case *ast.FuncDecl:
		return f.Body
	case *ast.FuncLit:
		return f.Body
	}
	return nil
}
