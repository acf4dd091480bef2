package captured

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// lateLocal returns the name of a local variable that the function alters, and whose value the build uses
// after the call, or "". Errors are often kept in one variable for all purposes.
func (b *body) lateLocal() string {
	for _, l := range b.locals {
		isOwn := l.whole || isNew(valuesOf(l.name, b.build))
		if isOwn && !l.guess && l.name != "err" && b.usesLater(place{name: l.name}, l.whole) {
			return l.name
		}
	}
	return ""
}

// lateReceiver is like lateLocal, for a value whose unknown method the function calls for its effect.
func (b *body) lateReceiver() string {
	for _, p := range b.receivers {
		if b.usesLater(p, false) {
			return p.name
		}
	}
	return ""
}

// lateField is like lateLocal, for a target. Any use by another recipe or role of the file counts too.
func (b *body) lateField() string {
	for _, t := range b.targets {
		p := place{holder: t.holder, name: t.name}
		usedBy := func(d ast.Decl) bool {
			f, ok := d.(*ast.FuncDecl)
			return ok && d != b.declaration && p.holder != "" && (f.Name.Name == "Build" || f.Name.Name == "On") &&
				b.usesValue(f, []ast.Node{b.file.syntax}, p, token.NoPos, false)
		}
		if b.usesLater(p, false) || slices.ContainsFunc(b.file.syntax.Decls, usedBy) {
			return t.name
		}
	}
	return ""
}

// usesLater counts the arguments of the call itself only for a variable that is replaced as a whole.
func (b *body) usesLater(p place, whole bool) bool {
	from := b.call.End()
	if whole {
		from = b.call.Pos()
	}
	return b.usesValue(b.build, b.aroundBuild, p, from, whole)
}

// usesValue reports whether a recipe or role takes the value of a place while it is built, after a position.
func (b *body) usesValue(code ast.Node, path []ast.Node, p place, from token.Pos, whole bool) (found bool) {
	ast.PreorderStack(code, path, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit: // any other than a role may be a callback
			return n == code || !b.parts[n] && builds(n.Type) && n.Type.Params.NumFields() == 1
		case *ast.ExprStmt:
			return mayShapeWork(n, p, around)
		case *ast.AssignStmt: // the program sees a later change only through a map or a pointer
			return !slices.ContainsFunc(n.Lhs, func(e ast.Expr) bool { return !whole && outlives(e, around) || placeOf(e) == p })
		case *ast.UnaryExpr:
			return n.Op != token.AND || rootOf(n.X) == ""
		case *ast.Ident:
			found = found || n.Pos() > from && placeOf(n) == p && isRead(n, around[len(around)-1])
		case *ast.SelectorExpr:
			found = found || n.Pos() > from && placeOf(n) == p
		}
		return true
	})
	return found
}

// outlives reports whether an expression is part of the receiver, or of a variable from outside the build.
func outlives(e ast.Expr, around []ast.Node) bool {
	root := rootOf(e)
	return root != "" && root != "_" && (root == receiverOf(around[1]) || !declaredIn(buildAround(around))[root])
}

// mayShapeWork reports whether a statement does more with a place than to print, reset or keep it.
func mayShapeWork(s *ast.ExprStmt, p place, around []ast.Node) bool {
	call, ok := s.X.(*ast.CallExpr)
	if !ok || nameOf(call.Fun) == "Debug" {
		return false
	}
	altered := call.Fun // the receiver, or a closure
	if len(call.Args) > 0 && (strings.HasPrefix(nameOf(call.Fun), "Fprint") || withoutAddress(call.Args[0]) != call.Args[0]) {
		altered = withoutAddress(call.Args[0])
	}
	return usesAny(s, buildersIn(around[1])) || !outlives(altered, around) && rootOf(altered) != p.name
}

// buildersIn returns the names of the parameters that are hosts or plays.
func buildersIn(code ast.Node) []string { return parametersIn(code, "Host", "Play") }

func receiverOf(declaration ast.Node) string {
	f, ok := declaration.(*ast.FuncDecl)
	if !ok || f.Recv.NumFields() != 1 || len(f.Recv.List[0].Names) == 0 {
		return ""
	}
	return f.Recv.List[0].Names[0].Name
}
