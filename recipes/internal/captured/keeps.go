package captured

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
)

// The rest of this package looks for the effects that it knows. Here, code counts only if it is known to have none,
// since a mistake would leave a made-up result in the program. A needless doubt only costs a round trip.

// onlyAddsWork reports whether a function sets nothing but its own variables, and calls only code that does the
// same. Any code may make the arguments of its tasks. Seen has the functions that need no second look.
func (f *File) onlyAddsWork(fn *ast.FuncLit, declaration ast.Node, seen map[*ast.BlockStmt]bool) bool {
	if seen[fn.Body] {
		return true
	}
	seen[fn.Body] = true
	own, hosts := declaredIn(fn), slices.Concat(parametersIn(declaration, "Host"), parametersIn(fn, "Host"))
	isOwn := func(e ast.Expr) bool {
		root := rootOf(e)
		_, whole := e.(*ast.Ident)
		_, literal := e.(*ast.CompositeLit)
		return literal || root == "_" || own[root] && (whole || isNew(valuesOf(root, fn)))
	}
	var tasksEnd token.Pos // of the latest call that adds tasks
	for n := range ast.Preorder(fn.Body) {
		if slices.ContainsFunc(writesOf(n), func(w write) bool { return !isOwn(w.to) }) {
			return false
		}
		call, isCall := n.(*ast.CallExpr)
		switch {
		case !isCall, n.Pos() < tasksEnd, onlyComputes(call), decodesIntoOwn(call, fn):
		case addsTasks(call, hosts):
			tasksEnd = call.End()
		case slices.Contains(hosts, receiverOfChain(call)):
		case !f.calleeOnlyAddsWork(call.Fun, declaration, seen):
			return false
		}
	}
	return true
}

// calleeOnlyAddsWork reports false if the package does not show which function an expression stands for.
func (f *File) calleeOnlyAddsWork(e ast.Expr, declaration ast.Node, seen map[*ast.BlockStmt]bool) bool {
	callee, declaration := f.calleeOf(e, declaration)
	return callee != nil && f.onlyAddsWork(callee, declaration, seen)
}

// isPlain reports whether the function that an expression stands for has no IfChanged, and gives its host to no
// code that may have one.
func (f *File) isPlain(e ast.Expr, declaration ast.Node, seen map[*ast.BlockStmt]bool) bool {
	fn, declaration := f.calleeOf(e, declaration)
	if fn == nil || seen[fn.Body] {
		return fn != nil
	}
	seen[fn.Body] = true
	hosts := slices.Concat(parametersIn(declaration, "Host"), parametersIn(fn, "Host"))
	isHost := func(e ast.Expr) bool {
		id, ok := e.(*ast.Ident)
		return ok && slices.Contains(hosts, id.Name)
	}
	isStep := func(e ast.Expr) bool {
		values := append(valuesOf(rootOf(e), fn), e)
		return slices.ContainsFunc(values, func(value ast.Expr) bool {
			call, isCall := value.(*ast.CallExpr)
			return isCall && slices.Contains(hosts, receiverOfChain(call))
		})
	}
	for n := range ast.Preorder(fn.Body) {
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			continue
		}
		_, isMethod := call.Fun.(*ast.SelectorExpr) // the package may only have a namesake of that
		isKnown := f.functionOf(call.Fun, declaration) != nil
		switch {
		case nameOf(call.Fun) == "IfChanged", takesUnseenRole(call):
			return false
		case slices.ContainsFunc(call.Args, isHost) && (isMethod || !isKnown):
			return false
		case slices.ContainsFunc(call.Args, isStep) && !isKnown && !slices.Contains(hosts, receiverOfChain(call)):
			return false
		case isKnown && !f.isPlain(call.Fun, declaration, seen):
			return false
		}
	}
	return true
}

// takesUnseenRole reports whether a call gives a host to a function that is not written in place.
func takesUnseenRole(call *ast.CallExpr) bool {
	if len(call.Args) == 0 || !slices.Contains([]string{"After", "Try", "Rescue", "Rollback", "Always"}, nameOf(call.Fun)) {
		return false
	}
	_, isLiteral := call.Args[len(call.Args)-1].(*ast.FuncLit)
	return !isLiteral
}

func addsTasks(call *ast.CallExpr, hosts []string) bool {
	return slices.Contains(hosts, rootOf(call.Fun)) && slices.Contains([]string{"Do", "DoThen", "Task", "Debug"}, nameOf(call.Fun))
}

// receiverOfChain returns "h" for h.Task(t).Notify(reload).
func receiverOfChain(call *ast.CallExpr) string {
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod {
		return ""
	}
	if earlier, chained := method.X.(*ast.CallExpr); chained {
		return receiverOfChain(earlier)
	}
	return rootOf(method.X)
}

func onlyComputes(call *ast.CallExpr) bool {
	name := nameOf(call.Fun)
	switch call.Fun.(type) {
	case *ast.ArrayType:
		return true
	case *ast.Ident:
		return slices.Contains(strings.Fields("cap float64 int int64 len make max min new string"), name)
	}
	switch rootOf(call.Fun) {
	case "errors", "path", "regexp", "sh", "strconv", "strings":
		return true
	case "fmt":
		return name == "Errorf" || strings.HasPrefix(name, "Sprint")
	}
	isErrorText := name == "Error" && len(call.Args) == 0
	return isErrorText || filetrace.IsRead(call) || slices.Contains([]string{"Contains", "FindStringSubmatch", "Join", "MatchString", "Must"}, name)
}

// decodesIntoOwn reports whether a call is like json.Unmarshal(data, &v), for a new value of a function.
func decodesIntoOwn(call *ast.CallExpr, fn *ast.FuncLit) bool {
	if nameOf(call.Fun) != "Unmarshal" || len(call.Args) != 2 {
		return false
	}
	root := rootOf(withoutAddress(call.Args[1]))
	return declaredIn(fn)[root] && isNew(valuesOf(root, fn))
}

// keepsDrawnValue reports whether a function stores a value outside itself that may be random, since it does
// not depend on the function's own variables. Files and the clock do not count.
func (b *body) keepsDrawnValue(fn *ast.FuncLit) bool {
	own := slices.Collect(maps.Keys(declaredIn(fn)))
	var drawn []string // its own variables with such a value
	for n := range ast.Preorder(fn.Body) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if !slices.ContainsFunc(n.Rhs, func(e ast.Expr) bool { return usesAny(e, drawn) || draws(e, own) }) {
				continue
			}
			for _, e := range n.Lhs {
				root := rootOf(e)
				if !slices.Contains(own, root) && root != "_" {
					return true
				}
				drawn = append(drawn, root)
			}
		case *ast.ExprStmt:
			if usesAny(n, drawn) && !usesAny(n, b.hosts) {
				return true
			}
		}
	}
	return false
}

// draws reports whether an expression has a call that depends on none of some variables.
func draws(e ast.Expr, variables []string) bool {
	for n := range ast.Preorder(e) {
		call, isCall := n.(*ast.CallExpr)
		if !isCall || onlyComputes(call) || rootOf(call.Fun) == "time" || nameOf(call.Fun) == "append" {
			continue
		}
		if !usesAny(call, variables) {
			return true
		}
	}
	return false
}
