package packagevars

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// declaredBy returns the variables of a declaration or of ":=", each with its value or nil.
func declaredBy(n ast.Node) map[*ast.Ident]ast.Expr {
	var names []*ast.Ident
	var values []ast.Expr
	switch n := n.(type) {
	case *ast.ValueSpec:
		names, values = n.Names, n.Values
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			if id, isName := target.(*ast.Ident); isName && n.Tok == token.DEFINE {
				names = append(names, id)
			}
		}
		values = n.Rhs
	}
	if len(values) != len(names) {
		values = make([]ast.Expr, len(names))
	}
	all := map[*ast.Ident]ast.Expr{}
	for i, id := range names {
		all[id] = values[i]
	}
	return all
}

// targetOfAddition returns x for "x++", "x += y", "x = x + y" and "x = append(x, y)", and otherwise nil.
func targetOfAddition(n ast.Node) ast.Expr {
	switch n := n.(type) {
	case *ast.IncDecStmt:
		if n.Tok == token.INC {
			return n.X
		}
	case *ast.AssignStmt:
		if n.Tok == token.ADD_ASSIGN || n.Tok == token.ASSIGN && len(n.Lhs) == 1 && extends(n.Rhs[0], n.Lhs[0]) {
			return n.Lhs[0]
		}
	}
	return nil
}

// extends reports whether a value is an old one with something added.
func extends(value, old ast.Expr) bool {
	isOld := func(e ast.Expr) bool { return types.ExprString(e) == types.ExprString(old) || extends(e, old) }
	switch value := value.(type) {
	case *ast.BinaryExpr:
		return value.Op == token.ADD && (isOld(value.X) || isOld(value.Y))
	case *ast.CallExpr:
		function, _ := value.Fun.(*ast.Ident)
		return function != nil && function.Name == "append" && slices.ContainsFunc(value.Args, isOld)
	}
	return false
}

// additionAround returns the innermost statement if it is an addition, or nil.
func additionAround(around []ast.Node) ast.Node {
	for _, n := range slices.Backward(around) {
		if _, isStatement := n.(ast.Stmt); !isStatement {
			continue
		}
		if targetOfAddition(n) != nil {
			return n
		}
		break
	}
	return nil
}

// rootOf returns x for an expression such as *x.y[z], or nil.
func rootOf(e ast.Expr) *ast.Ident {
	for whole(e) != nil {
		e = whole(e)
	}
	id, _ := e.(*ast.Ident)
	return id
}

// whole returns what an expression is a part of, such as x for x.y, or nil.
func whole(n ast.Node) ast.Expr {
	switch e := n.(type) {
	case *ast.SelectorExpr:
		return e.X
	case *ast.IndexExpr:
		return e.X
	case *ast.IndexListExpr:
		return e.X
	case *ast.StarExpr:
		return e.X
	case *ast.ParenExpr:
		return e.X
	}
	return nil
}

// placeAround returns the largest expression that has an identifier as its root, and the node around that.
func placeAround(id *ast.Ident, around []ast.Node) (place ast.Expr, outer ast.Node) {
	place = id
	for _, outer = range slices.Backward(around) {
		if whole(outer) != place {
			break
		}
		place = outer.(ast.Expr)
	}
	return place, outer
}

// mayAlter reports whether a node assigns a place, takes its address, calls its method, or removes from it.
func mayAlter(n ast.Node, place ast.Expr) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return slices.Contains(n.Lhs, place)
	case *ast.RangeStmt:
		return n.X != place
	case *ast.IncDecStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.AND
	case *ast.CallExpr:
		function := types.ExprString(n.Fun)
		return n.Fun == place || function == "clear" || function == "delete"
	}
	return false
}

// isTested reports whether a place may decide what a build does next.
func isTested(place ast.Expr, outer ast.Node, around []ast.Node) bool {
	return isSearch(outer, place) || slices.ContainsFunc(around, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IfStmt:
			return place.Pos() < n.Body.Pos() && types.ExprString(n.Cond) != "err != nil"
		case *ast.SwitchStmt:
			return place.Pos() < n.Body.Pos()
		case *ast.CaseClause:
			return place.Pos() < n.Colon
		}
		return returnsBool(n)
	})
}

var (
	searchFunction = lazyregexp.New(`\.(BinarySearch|Contains|Index)`)
	onceMethod     = lazyregexp.New(`\.(CompareAndSwap|Do|Load|LoadOrStore|Swap)$`) // of packages sync and atomic
)

// isSearch reports whether a node looks for something in a place, or compares it.
func isSearch(n ast.Node, place ast.Expr) (found bool) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		_, isElement := place.(*ast.IndexExpr)
		return isElement && slices.Contains(n.Rhs, place)
	case *ast.BinaryExpr:
		return n.Op.Precedence() <= token.EQL.Precedence()
	case *ast.CallExpr:
		function := types.ExprString(n.Fun)
		return searchFunction().MatchString(function) || n.Fun == place && onceMethod().MatchString(function)
	case *ast.RangeStmt:
		for inner := range ast.Preorder(n.Body) {
			comparison, _ := inner.(*ast.BinaryExpr)
			found = found || comparison != nil && comparison.Op == token.EQL
		}
	}
	return found
}

func returnsBool(n ast.Node) bool {
	signature := signatureOf(n)
	isBool := func(f *ast.Field) bool { return types.ExprString(f.Type) == "bool" }
	return signature != nil && signature.Results != nil && slices.ContainsFunc(signature.Results.List, isBool)
}
