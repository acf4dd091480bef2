package filetrace

import (
	"go/ast"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// A file may also reach a step through a library's own variables, or through the environment. The source does not
// show which libraries share their variables, so they all count as one variable.

// outside is the word of that variable. It is not a valid identifier.
const outside = "(outside)"

var (
	// statelessPackage matches the import paths that may read a file, but do not keep it.
	statelessPackage = lazyregexp.New(`^(archive|bufio|compress|crypto|hash|html|io|net|os|syscall|text)(/|$)`)

	// setsUp matches the calls that may keep a file although they also return a value.
	setsUp = lazyregexp.New(`Config|Init|[lL]oad|New|Open|Parse|Read|Setup`)

	readsEnvironment = lazyregexp.New(`^os\.(Environ|ExpandEnv|Getenv|LookupEnv)$`)
)

// fillOutside follows a call in a build that may leave a file there.
func (t trace) fillOutside(call *ast.CallExpr, around []ast.Node) {
	if t.counted < Possible || !t.inBuild(around) || storesNothing().MatchString(lastWord(call.Fun)) {
		return
	}
	passesFile := slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return t.holds(arg, around) })
	word := lastWord(call.Fun)
	mayLoad := passesFile || setsUp().MatchString(word) || !keepsResult(around) && !loadsNothing().MatchString(word)
	if mayLoad && t.callsLibrary(call, around) {
		t.holders[name{word: outside}] = true
	}
}

// holdsOutside reports whether a node may get a file from there. Code that runs before the first build cannot.
func (t trace) holdsOutside(n ast.Node, around []ast.Node) bool {
	isLate := func(function ast.Node) bool { return takes(function, "Host") || takes(function, "Answer") }
	return t.usesOutside(n, around) && (t.inBuild(around) || slices.ContainsFunc(around, isLate))
}

// usesOutside is like holdsOutside, for any code.
func (t trace) usesOutside(n ast.Node, around []ast.Node) bool {
	filled := t.holders[name{word: outside}]
	if !filled && t.counted != WithEnvironment {
		return false
	}
	if t.outsideUsers[t.of(n, around)] && !t.isImported(n, around) {
		return true
	}
	switch n := n.(type) {
	case *ast.CallExpr:
		if readsEnvironment().MatchString(typeName(n.Fun)) {
			return t.counted == WithEnvironment
		}
		return (t.callsLibrary(n, around) || t.callsUnknownValue(n, around)) && t.mayGiveValue(n, around)
	case *ast.SelectorExpr:
		return filled && t.isLibrary(n.X, around) && !loadsNothing().MatchString(n.Sel.Name) && mayBeVariable(n, around[len(around)-1])
	}
	return false
}

// mayBeVariable is false for a function that is called, and for the type of a literal or a declaration.
func mayBeVariable(e ast.Expr, parent ast.Node) bool {
	switch parent := parent.(type) {
	case *ast.CallExpr:
		return parent.Fun != e
	case *ast.CompositeLit:
		return parent.Type != e
	case *ast.ValueSpec:
		return parent.Type != e
	case *ast.Field, *ast.ArrayType, *ast.MapType:
		return false
	}
	return true
}

// mayGiveValue is false for a call that only logs, or that has no result and no argument to fill.
func (t trace) mayGiveValue(call *ast.CallExpr, around []ast.Node) bool {
	mayFill := func(arg ast.Expr) bool {
		return makesContainer(arg) || isLiteralFunction(arg) || t.containers[t.of(arg, around)]
	}
	return !storesNothing().MatchString(lastWord(call.Fun)) && (keepsResult(around) || slices.ContainsFunc(call.Args, mayFill))
}

func (t trace) callsLibrary(call *ast.CallExpr, around []ast.Node) bool {
	return t.startsWithPackage(call, around) && t.isLibrary(rootOf(call), around)
}

// callsUnknownValue leaves out a role or a callback that gets a host or a play.
func (t trace) callsUnknownValue(call *ast.CallExpr, around []ast.Node) bool {
	isOfHrun := func(arg ast.Expr) bool { return t.isOfHrun(t.of(arg, around)) }
	return !t.startsWithPackage(call, around) && t.isUnknown(call, around) && !slices.ContainsFunc(call.Args, isOfHrun)
}

func (t trace) startsWithPackage(call *ast.CallExpr, around []ast.Node) bool {
	root := rootOf(call)
	return t.isPackage(root, around) && !t.called[t.of(root, around)]
}

func (t trace) isLibrary(e ast.Expr, around []ast.Node) bool {
	if !t.isPackage(e, around) {
		return false
	}
	imported := importPath(around[0].(*ast.File), lastWord(e))
	return !knownPackage().MatchString(imported) && !statelessPackage().MatchString(imported)
}
