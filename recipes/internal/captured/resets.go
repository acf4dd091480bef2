package captured

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// lasts reports whether another build leaves what the function has collected. One that only assigns gives
// the same result if it is called again, so it counts as reset unless it is clear what it assigns.
func (b *body) lasts(build uses) bool {
	switch {
	case b.addsUp() || b.acts || b.callsBack:
	case len(b.targets) == 0 || b.aliases:
		return !build.altersAny()
	case slices.ContainsFunc(b.targets, func(t target) bool { return !t.shared }):
		return false
	}
	return !b.isReset(build)
}

// lastsThrough is like lasts, for what a call has given to a helper.
func (b *body) lastsThrough(helper *body, given arguments, build uses) bool {
	fills := len(helper.targets) > 0 || helper.callsBack && len(b.parts) == 0 // any of the values
	switch {
	case !fills:
		return len(b.parts)+len(b.targets) == 0 || b.lasts(build)
	case !helper.addsUp() && !helper.acts && !helper.callsBack:
		return !build.altersAny()
	}
	renamed := helper.callsBack || slices.ContainsFunc(helper.targets, func(t target) bool { return t.inside })
	for _, e := range given.values {
		root := rootOf(e)
		keptAnew := b.ofBuild[root] && isNew(valuesOf(root, b.build)) && b.keeps([]string{root})
		if keptAnew || renamed && build.alters(placeOf(e).name) {
			return false
		}
	}
	return !b.isReset(build) && !slices.ContainsFunc(helper.targets, build.resets)
}

func (u uses) alters(name string) bool {
	return name != "" && (u.isAssigned(name) || u.has(name, u.calls[name]))
}

func (b *body) addsUp() bool {
	return slices.ContainsFunc(b.targets, func(t target) bool { return t.addsUp })
}

// isReset reports whether the build alters or replaces something that the function alters.
func (b *body) isReset(build uses) bool {
	for _, name := range b.alteredNames() {
		if build.alters(name) || slices.ContainsFunc(namesOf(valuesOf(name, b.build)...), build.alters) {
			return true
		}
	}
	return b.keeps(b.localNames())
}

// alteredNames returns all names in the expressions that the function may alter.
func (b *body) alteredNames() (names []string) {
	for _, t := range b.targets {
		names = append(names, t.holder, t.name)
	}
	for part := range b.parts {
		for n := range ast.Preorder(part) {
			for _, w := range writesOf(n) {
				names = slices.Concat(names, namesOf(w.to), namesOf(valuesOf(rootOf(w.to), part)...))
			}
			call, ok := n.(*ast.CallExpr)
			if !ok || strings.HasSuffix(strings.ToLower(nameOf(call.Fun)), "lock") {
				continue
			}
			names = append(names, namesOf(call.Fun)...)
			if !slices.Contains(b.hosts, rootOf(call.Fun)) && (b.acts || !b.addsUp()) {
				names = append(names, namesOf(call.Args...)...)
			}
		}
	}
	for _, p := range b.receivers {
		if !b.addsUp() {
			names = append(names, p.name)
		}
	}
	return names
}

// namesOf returns "s" and "tokens" for an expression such as &s.tokens[key].
func namesOf(all ...ast.Expr) (names []string) {
	for _, e := range all {
		switch e := ast.Unparen(withoutAddress(e)).(type) {
		case *ast.Ident:
			names = append(names, e.Name)
		case *ast.SelectorExpr:
			names = append(append(names, namesOf(e.X)...), e.Sel.Name)
		case *ast.StarExpr:
			names = append(names, namesOf(e.X)...)
		case *ast.IndexExpr:
			names = append(names, namesOf(e.X)...)
		}
	}
	return names
}

// localNames returns the variables of the build that the function may alter.
func (b *body) localNames() []string {
	var names []string
	for _, l := range b.locals {
		names = append(names, l.name)
	}
	for _, p := range b.receivers {
		names = append(names, p.name)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !b.ofBuild[name] || name == receiverOf(b.declaration) })
}

// keeps reports whether the build keeps one of its variables for the program, as in s.rows[name] = row.
func (b *body) keeps(names []string) (found bool) {
	hasOne := func(e ast.Expr) bool { return usesAny(e, names) }
	ast.PreorderStack(b.build, b.aroundBuild, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			keeps := slices.ContainsFunc(n.Lhs, func(e ast.Expr) bool { return outlives(e, around) })
			found = found || keeps && slices.ContainsFunc(n.Rhs, hasOne)
		case *ast.CallExpr:
			keeps := outlives(n.Fun, around) && b.declared[rootOf(n.Fun)] && !usesAny(n, buildersIn(b.declaration))
			found = found || keeps && slices.ContainsFunc(n.Args, hasOne)
		}
		return !b.parts[n]
	})
	return found
}

// initializes reports whether an assignment to an expression is guarded by "if e == nil".
func initializes(e ast.Expr, around []ast.Node) bool {
	for i, n := range around[:len(around)-1] {
		guard, ok := n.(*ast.IfStmt)
		if !ok || around[i+1] != guard.Body {
			continue
		}
		test, ok := guard.Cond.(*ast.BinaryExpr)
		if ok && test.Op == token.EQL && nameOf(test.Y) == "nil" && placeOf(test.X) == placeOf(e) {
			return true
		}
	}
	return false
}

func (u uses) noteAssignment(e ast.Expr, around []ast.Node) {
	name, user := placeOf(e).name, userOf(e, around)
	u.assigns[name] = u.assigns[name].with(user)
	for i, n := range around[:len(around)-1] {
		if guard, ok := n.(*ast.IfStmt); ok && (around[i+1] == guard.Body || around[i+1] == guard.Else) {
			return
		}
	}
	u.always[name] = u.always[name].with(user)
}

// unguarded leaves out the assignments that only the first build may make.
func (u uses) unguarded() uses {
	u.assigns = u.always
	return u
}
