package captured

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// local is a variable of the build that a function of After may alter. Each build has its own, so the
// function can be called again to see whether that matters.
type local struct {
	name  string
	whole bool // the function assigns it; otherwise it alters a part, or calls a method
	guess bool // it only calls a method, or gives the address to a known function
}

func (b *body) noteLocal(l local) {
	if b.ofBuild[l.name] && !b.own[l.name] && l.name != "_" {
		b.locals = append(b.locals, l)
	}
}

// noteReceiver takes a call such as text.WriteString(s), or config.parse(r.Stdout).
func (b *body) noteReceiver(call *ast.CallExpr) {
	name := rootOf(call.Fun)
	if isNew(valuesOf(name, b.build)) {
		b.noteLocal(local{name: name, guess: true})
	}
}

// noteStatement takes a call that is only made for its effect.
func (b *body) noteStatement(call *ast.CallExpr) {
	b.noteReceiver(call)
	b.noteMethod(call.Fun)
	if strings.HasPrefix(nameOf(call.Fun), "Fprint") && len(call.Args) > 0 {
		b.noteLocal(local{name: rootOf(call.Args[0])})
	}
}

// noteMethod adds the receiver of a method, if it is from outside the function and the method's source is not known.
func (b *body) noteMethod(e ast.Expr) {
	method, ok := e.(*ast.SelectorExpr)
	if !ok || !b.declared[rootOf(e)] || b.own[rootOf(e)] || b.file.declarationOf(e) != nil {
		return
	}
	p := placeOf(method.X)
	if p.holder != "" || p.name != receiverOf(b.declaration) && !slices.Contains(buildersIn(b.declaration), p.name) {
		b.receivers = append(b.receivers, p)
	}
}

// localThatIsRead returns the name of one, or "". If the build keeps values for the program, a map or a
// pointer may be among them, and another build would replace it with an empty one.
func (b *body) localThatIsRead(buildKeeps bool) string {
	if b.addsUp() { // another call would add again
		return ""
	}
	for _, l := range b.locals {
		isOwn := l.whole || !buildKeeps && isNew(valuesOf(l.name, b.build))
		if isOwn && b.buildReads(l.name) {
			return l.name
		}
	}
	return ""
}

// buildReads reports whether the build uses a name outside the functions of After, other than to set it.
func (b *body) buildReads(name string) (found bool) {
	ast.PreorderStack(b.build, b.aroundBuild, func(n ast.Node, around []ast.Node) bool {
		if b.parts[n] {
			return false
		}
		id, ok := n.(*ast.Ident)
		if !ok || id.Name != name {
			return true
		}
		after, _ := timeOf(around)
		parent := around[len(around)-1]
		_, returned := around[len(around)-2].(*ast.ReturnStmt)
		_, address := parent.(*ast.UnaryExpr)
		found = found || !after.IsValid() && (isRead(id, parent) || returned && address)
		return true
	})
	return found
}

func isRead(id *ast.Ident, parent ast.Node) bool {
	switch p := parent.(type) {
	case *ast.Field: // a named result is returned
		return true
	case *ast.AssignStmt:
		return !slices.Contains(p.Lhs, ast.Expr(id)) && nameOf(p.Lhs[0]) != "_"
	case *ast.SelectorExpr:
		return p.Sel != id
	case *ast.UnaryExpr: // the program may get the address
		return p.Op != token.AND
	}
	return !declares(parent, id)
}

// valuesOf returns what some code gives a name. A value is nil if it is the zero value, and the name itself if
// it is not known.
func valuesOf(name string, code ast.Node) (values []ast.Expr) {
	ast.PreorderStack(code, nil, func(n ast.Node, around []ast.Node) bool {
		id, ok := n.(*ast.Ident)
		if !ok || id.Name != name {
			return true
		}
		switch p := around[len(around)-1].(type) {
		case *ast.ValueSpec:
			if i := slices.Index(p.Names, id); i >= 0 {
				values = append(values, valueAt(p.Values, i, len(p.Names), id))
			}
		case *ast.AssignStmt:
			if i := slices.Index(p.Lhs, ast.Expr(id)); i >= 0 {
				values = append(values, valueAt(p.Rhs, i, len(p.Lhs), id))
			}
		case *ast.Field, *ast.RangeStmt:
			if declares(p, id) {
				values = append(values, id)
			}
		}
		return true
	})
	return values
}

func valueAt(values []ast.Expr, i, names int, unknown ast.Expr) ast.Expr {
	switch len(values) {
	case 0:
		return nil
	case names:
		return values[i]
	}
	return unknown
}

// isNew reports whether the build itself creates all the values.
func isNew(values []ast.Expr) bool {
	return !slices.ContainsFunc(values, func(e ast.Expr) bool {
		if address, ok := e.(*ast.UnaryExpr); ok {
			e = address.X
		}
		switch e := e.(type) {
		case nil, *ast.CompositeLit:
			return false
		case *ast.CallExpr:
			return nameOf(e.Fun) != "make" && nameOf(e.Fun) != "new"
		}
		return true
	})
}
