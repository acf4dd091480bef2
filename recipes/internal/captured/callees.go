package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// readCallee adds the effects of a function that the body calls, as far as the package has its source.
func (b *body) readCallee(call *ast.CallExpr) {
	if closure := closureOf(call.Fun, b.declaration); closure != nil {
		b.read(closure)
		return
	}
	outer := map[string]string{}
	for name := range b.declared {
		if !b.own[name] && !slices.Contains(b.hosts, name) {
			outer[name] = name
		}
	}
	followed := b.follow(call, outer)
	if followed {
		for _, e := range call.Args {
			b.lent[withoutAddress(e)] = true
		}
		return
	}
	b.callsBack = b.callsBack || outer[rootOf(call.Fun)] != ""
	getsOuter := slices.ContainsFunc(call.Args, func(e ast.Expr) bool { return outer[rootOf(e)] != "" && placeOf(e).holder == "" })
	b.passesOn = b.passesOn || getsOuter && b.usesOwn(call)
}

// follow reads a declared function, and reports whether there is one. Outer maps the names of the
// caller to the variables around the body that they refer to.
func (b *body) follow(call *ast.CallExpr, outer map[string]string) bool {
	_, isMethod := call.Fun.(*ast.SelectorExpr)
	if isMethod != (outer[rootOf(call.Fun)] != "") { // it is from another package, or a variable
		return false
	}
	callee := b.file.declarationOf(call.Fun)
	if callee == nil || b.parts[callee] {
		return callee != nil
	}
	b.parts[callee] = true
	inner, pointers := parametersOf(callee, call, outer)
	own, cloned := declaredIn(callee), clonedIn(callee)
	for n := range ast.Preorder(callee.Body) {
		if call, ok := n.(*ast.CallExpr); ok {
			followed := b.follow(call, inner)
			b.callsBack = b.callsBack || !followed && inner[rootOf(call.Fun)] != ""
		}
		for _, w := range writesOf(n) {
			root, p := rootOf(w.to), placeOf(w.to)
			switch {
			case !own[root] && root != "" && root != "_":
				b.targets = append(b.targets, target{p, w.addsUp, true})
			case isElement(w.to) && cloned[root].IsValid() && cloned[root] < n.Pos():
			case inner[root] != "" && (p.inside || hasIndex(w.to) || p.holder != "" && pointers[root]):
				b.noteLocal(local{name: inner[root]})
				b.targets = append(b.targets, target{p.renamed(root, inner[root]), w.addsUp, inner[root] == b.recipe})
			}
		}
	}
	return true
}

// parametersOf returns what a callee's receiver and parameters refer to, and which of them are pointers.
func parametersOf(callee *ast.FuncDecl, call *ast.CallExpr, outer map[string]string) (inner map[string]string, pointers map[string]bool) {
	fields, values := callee.Type.Params.List, call.Args
	if callee.Recv != nil {
		fields = slices.Concat(callee.Recv.List, fields)
		values = slices.Concat([]ast.Expr{call.Fun}, values)
	}
	inner, pointers = map[string]string{}, map[string]bool{}
	for _, field := range fields {
		for i, name := range field.Names[:min(len(field.Names), len(values))] {
			inner[name.Name] = outer[rootOf(withoutAddress(values[i]))]
			_, pointers[name.Name] = field.Type.(*ast.StarExpr)
		}
		values = values[min(max(len(field.Names), 1), len(values)):]
	}
	return inner, pointers
}

func withoutAddress(e ast.Expr) ast.Expr {
	if address, ok := e.(*ast.UnaryExpr); ok && address.Op == token.AND {
		return address.X
	}
	return e
}

func (p place) renamed(from, to string) place {
	switch {
	case p.holder == from:
		p.holder = to
	case p.holder == "":
		p.name = to
	}
	return p
}

// write is something that code may set.
type write struct {
	to     ast.Expr
	addsUp bool // see [target]
}

func writesOf(n ast.Node) (all []write) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for _, e := range n.Lhs {
			usesOld := slices.ContainsFunc(n.Rhs, func(value ast.Expr) bool { return mentions(value, placeOf(e)) })
			all = append(all, write{e, n.Tok != token.ASSIGN || usesOld})
		}
	case *ast.UnaryExpr: // as for json.Unmarshal
		if n.Op == token.AND {
			return []write{{n.X, false}}
		}
	case *ast.IncDecStmt:
		return []write{{n.X, true}}
	case *ast.SendStmt:
		return []write{{n.Chan, true}}
	}
	return all
}
