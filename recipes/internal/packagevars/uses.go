package packagevars

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
)

type variables map[*types.Var]bool

// uses is what a recipe does with the package's variables.
type uses struct {
	*source
	additions map[*types.Var]token.Pos // the first one of a build
	read      variables
	altered   variables // otherwise than by those additions, or possibly so
	tested    variables
}

func newUses(s *source) *uses {
	return &uses{source: s, additions: map[*types.Var]token.Pos{}, read: variables{}, altered: variables{}, tested: variables{}}
}

// add notes a node. Late says that the run calls its function.
func (u *uses) add(n ast.Node, around []ast.Node, late bool) {
	id, _ := n.(*ast.Ident)
	variable := u.variableOf(id)
	if variable == nil {
		return
	}
	place, outer := placeAround(id, around)
	addition := additionAround(around)
	addsToIt := u.variableOf(rootOf(targetOfAddition(addition))) == variable
	switch {
	case addsToIt && late:
		u.altered[variable] = true
	case addsToIt:
		u.additions[variable] = min(cmp.Or(u.additions[variable], addition.Pos()), addition.Pos())
	case mayAlter(outer, place):
		u.altered[variable] = true
	default:
		u.read[variable] = true
	}
	u.tested[variable] = u.tested[variable] || isTested(place, outer, around) && !isLibraryCall(outer, place, variable)
}

// isLibraryCall reports whether a node calls a method of an imported type other than those of package sync. Most of
// those leave their variable as it is, as with a template or a regular expression.
func isLibraryCall(n ast.Node, place ast.Expr, variable *types.Var) bool {
	call, _ := n.(*ast.CallExpr)
	isImported := variable.Type() == types.Typ[types.Invalid]
	return call != nil && call.Fun == place && isImported && !onceMethod().MatchString(types.ExprString(place))
}

// growing returns the additions to the variables that only grow. It returns none if the recipe tests a variable that
// it also changes, since that may make it add only once. A variable of main only has that effect on others of main.
func (u *uses) growing() map[*types.Var]token.Pos {
	found := maps.Clone(u.additions)
	for variable, tested := range u.tested {
		_, grows := u.additions[variable]
		if tested && (grows || u.altered[variable]) {
			maps.DeleteFunc(found, func(v *types.Var, _ token.Pos) bool { return u.ofMain[v] || !u.ofMain[variable] })
		}
	}
	maps.DeleteFunc(found, func(v *types.Var, _ token.Pos) bool { return u.altered[v] || !u.read[v] })
	return found
}
