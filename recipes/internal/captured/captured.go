// Package captured finds, in a recipe's source, a variable that a function of Host.After sets and that the
// build reads. The function runs later, so the build gets the initial value. For a field, it only finds
// the function; see [Effects]. It also tells whether the turns of a loop pass on any value; see [Turns].
//
// It goes by names, without types, and reports nothing if a variable has any use that it does not understand.
package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// Read is the use of such a variable.
type Read struct {
	Name string
	Line int

	HasDefault bool // the variable starts with a value that may be the right one
}

// Reads returns those of the file, by the line of the call of After.
func (f *File) Reads() map[int]Read {
	found := map[int]Read{}
	for _, declaration := range f.syntax.Decls {
		all := map[string]*variable{}
		ast.PreorderStack(declaration, nil, func(n ast.Node, around []ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok && id.Name != "_" {
				if all[id.Name] == nil {
					all[id.Name] = &variable{}
				}
				all[id.Name].note(id, around)
			}
			return true
		})
		for name, v := range all {
			if v.declarations != 1 || v.unclear || !v.read.IsValid() || v.hasDefault && v.usedLater {
				continue
			}
			if other, taken := found[f.lineOf(v.set)]; !taken || other.HasDefault {
				found[f.lineOf(v.set)] = Read{name, f.lineOf(v.read), v.hasDefault}
			}
		}
	}
	return found
}

// variable is what one top-level declaration does with a name.
type variable struct {
	declarations int
	scope        *ast.FuncType // of the declaration; see timeOf
	set, read    token.Pos     // the call of After, and the first read that follows it
	indexed      bool          // it is a map or a slice, which the build may pass on for later
	hasDefault   bool
	usedLater    bool // outside the build, so the function may set it just for that
	unclear      bool
}

func (v *variable) note(id *ast.Ident, around []ast.Node) {
	after, scope := timeOf(around)
	var target ast.Expr = id
	parent := around[len(around)-1]
	if index, ok := parent.(*ast.IndexExpr); ok && index.X == id {
		target, parent = index, around[len(around)-2]
	}
	switch p := parent.(type) {
	case *ast.ValueSpec:
		if slices.Contains(p.Names, id) {
			v.declare(scope, p.Values)
			v.unclear = v.unclear || nameOf(p.Type) == "error"
			return
		}
	case *ast.AssignStmt:
		switch {
		case len(p.Lhs) == 1 && nameOf(p.Lhs[0]) == "_":
			return
		case !slices.Contains(p.Lhs, target):
		case p.Tok == token.DEFINE:
			v.declare(scope, p.Rhs)
			return
		case after.IsValid():
			v.set = after
			v.indexed = target != id
			return
		default:
			v.unclear = true
		}
	case *ast.SelectorExpr: // a field of that name, or a method that may set it
		v.unclear = v.unclear || p.Sel != id && !after.IsValid()
		v.usedLater = v.usedLater || p.Sel != id
		return
	case *ast.KeyValueExpr:
		if p.Key == id {
			return
		}
	case *ast.CallExpr:
		if nameOf(p.Fun) == "Debug" { // it changes no host
			return
		}
	case *ast.RangeStmt:
		v.unclear = v.unclear || p.X != target
	case *ast.UnaryExpr:
		v.unclear = v.unclear || p.Op == token.AND
	case *ast.Field, *ast.IncDecStmt:
		v.unclear = true
	}
	v.usedLater = v.usedLater || scope != v.scope
	_, ranges := parent.(*ast.RangeStmt)
	reads := !v.indexed || target != id || ranges
	if reads && scope == v.scope && v.set.IsValid() && !v.read.IsValid() {
		v.read = id.Pos()
	}
}

func (v *variable) declare(scope *ast.FuncType, values []ast.Expr) {
	v.scope = scope
	v.declarations++
	v.unclear = v.unclear || !builds(scope)
	v.hasDefault = slices.ContainsFunc(values, hasValue)
}

// builds reports whether a function, which may be nil, is a recipe or a role.
func builds(f *ast.FuncType) bool {
	return f != nil && (takes(f, "Play") || takes(f, "Host") && !takes(f, "Result"))
}

// hasValue reports whether an initial value may be of use by itself.
func hasValue(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.BasicLit:
		return e.Value != `""` && e.Value != "0"
	case *ast.CompositeLit:
		return len(e.Elts) > 0
	case *ast.CallExpr:
		return nameOf(e.Fun) != "make"
	}
	return nameOf(e) != "false"
}

// timeOf tells when code runs: in the function of a call of After, or else surely within a call of scope.
func timeOf(around []ast.Node) (after token.Pos, scope *ast.FuncType) {
	for i, n := range around {
		switch f := n.(type) {
		case *ast.FuncDecl:
			scope = f.Type
		case *ast.FuncLit:
			call, isArgument := around[i-1].(*ast.CallExpr)
			if isArgument && nameOf(call.Fun) == "After" {
				return call.Lparen, nil
			}
			if !takes(f.Type, "Host") || takes(f.Type, "Result") || !runsAtOnce(around[:i]) {
				scope = f.Type
			}
		}
	}
	return token.NoPos, scope
}

// runsAtOnce reports whether a function literal is passed to a method that calls it before it returns.
func runsAtOnce(around []ast.Node) bool {
	call, isArgument := around[len(around)-1].(*ast.CallExpr)
	if !isArgument {
		return false
	}
	switch nameOf(call.Fun) {
	case "RoleFunc", "Tagged":
		return runsAtOnce(around[:len(around)-1])
	case "On", "Stage", "StageOnce", "StageReadOnly", "Try", "Rescue", "Rollback", "Always":
		_, isMethod := call.Fun.(*ast.SelectorExpr)
		return isMethod
	}
	return false
}

func takes(f *ast.FuncType, typeName string) bool {
	return slices.ContainsFunc(f.Params.List, func(p *ast.Field) bool { return nameOf(p.Type) == typeName })
}

// nameOf returns the last name in an expression such as *recipes.Host, or "".
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return nameOf(e.X)
	}
	return ""
}
