package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// usesUp reports whether the body may take something that another call will not find, such as the one call of a
// sync.Once. A new variable of the build does not count, since each build has its own.
func (b *body) usesUp() bool {
	return b.hasPart(func(n ast.Node) bool {
		from := takenFrom(n)
		if from == nil || slices.Contains(b.hosts, rootOf(from)) || b.isHostOfPart(rootOf(from)) {
			return false
		}
		id, plain := from.(*ast.Ident)
		return !plain || !b.ofBuild[id.Name] || !isNew(valuesOf(id.Name, b.build))
	})
}

// takenFrom returns the channel of a receive, or the receiver of a method as in the packages sync and atomic, or nil.
func takenFrom(n ast.Node) ast.Expr {
	switch n := n.(type) {
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return n.X
		}
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		if ok && (addsConstant(n) || slices.Contains([]string{"Do", "Swap", "CompareAndSwap", "LoadOrStore", "LoadAndDelete"}, method.Sel.Name)) {
			return method.X
		}
	}
	return nil
}

// addsConstant tells the Add of a counter from that of a time.
func addsConstant(call *ast.CallExpr) bool {
	isName := func(n ast.Node) bool {
		_, is := n.(*ast.Ident)
		return is
	}
	return nameOf(call.Fun) == "Add" && len(call.Args) == 1 && !hasNode(call.Args[0], isName)
}

func (b *body) isHostOfPart(name string) bool {
	for part := range b.parts {
		if slices.Contains(parametersIn(part, "Host"), name) {
			return true
		}
	}
	return false
}

// waitsForBuild reports whether the body uses a lock or a channel that the build holds while it calls After.
func (b *body) waitsForBuild() bool {
	return b.hasPart(func(n ast.Node) bool {
		name := lockOf(n)
		return name != "" && b.isHeldAround(name)
	})
}

// isHeldAround reports whether the code before the call of After takes a lock, and does not release it yet.
func (b *body) isHeldAround(name string) (held bool) {
	ast.Inspect(b.declaration, func(n ast.Node) bool {
		switch n.(type) {
		case nil, *ast.DeferStmt:
			return false
		case *ast.FuncLit:
			return n.Pos() < b.call.Pos() && b.call.Pos() < n.End()
		}
		if n.Pos() < b.call.Pos() && lockOf(n) == name {
			held = !held
		}
		return true
	})
	return held
}

// lockOf returns the name of the channel or the lock that a node uses, or "".
func lockOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.SendStmt:
		return nameOf(n.Chan)
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return nameOf(n.X)
		}
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		if ok && slices.Contains([]string{"Lock", "Unlock", "RLock", "RUnlock", "Acquire", "Release"}, method.Sel.Name) {
			return nameOf(method.X)
		}
	}
	return ""
}

func (b *body) hasPart(test func(ast.Node) bool) bool {
	for part := range b.parts {
		if hasNode(part, test) {
			return true
		}
	}
	return false
}

func hasNode(code ast.Node, test func(ast.Node) bool) bool {
	for n := range ast.Preorder(code) {
		if test(n) {
			return true
		}
	}
	return false
}
