package filetrace

import (
	"go/ast"
	"slices"
	"strings"
	"sync"
)

// Cache is code that reads files in the first build only, and keeps the result for the others.
type Cache struct {
	At    Call
	Calls map[Call]bool // that get the result

	// Owner is the type of the recipe or role whose field keeps the result, or "" for any other variable.
	Owner string

	Tested string // the variable or field that a condition tests before the read, if any

	// StagesBefore is how many stages Build seems to add before it first uses the cache.
	StagesBefore int

	reach
	assignments assignments
	changes     []located
}

// guarded is code that runs only once.
type guarded struct {
	span
	owner, tested string // see [Cache]
}

// Caches finds the caches in a directory. It takes the same sources as [Calls].
func Caches(sources map[string][]byte) (all []Cache) {
	for _, pkg := range parse(sources) {
		if !slices.ContainsFunc(pkg.files, hasRead) {
			continue
		}
		t := newTrace(pkg, Named)
		t.findBuilding()
		grow := sync.OnceFunc(t.grow) // most packages have no code that runs only once
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			code, once := t.guardedBy(n, around)
			if !once {
				return
			}
			grow()
			if r := t.reachOf(code.span); len(r.reads) > 0 {
				all = append(all, t.cacheOf(code, r))
			}
		})
	}
	return all
}

func hasRead(file *ast.File) bool {
	for n := range ast.Preorder(file) {
		if call, ok := n.(*ast.CallExpr); ok && IsRead(call) {
			return true
		}
	}
	return false
}

// guardedBy returns the code that a node runs in the first build only.
func (t trace) guardedBy(n ast.Node, around []ast.Node) (code guarded, once bool) {
	switch n := n.(type) {
	case *ast.CallExpr:
		f, qualified := n.Fun.(*ast.SelectorExpr)
		if !qualified || len(n.Args) != 1 {
			return code, false
		}
		code = guarded{span: span{n.Pos(), n.End(), t.of(n.Args[0], around)}}
		if strings.HasPrefix(typeName(f), "sync.Once") {
			return code, !t.inBuild(around)
		}
		takesFunction := isLiteralFunction(n.Args[0]) || len(t.functions[code.function]) > 0
		if f.Sel.Name == "Do" && takesFunction && t.inBuild(around) {
			code.owner, once = t.outlivesBuild(f.X, around)
		}
	case *ast.IfStmt:
		if t.inBuild(around) {
			return t.guardedByTest(n, around)
		}
	}
	return code, once
}

// guardedByTest finds "if the variable is empty, set it" and "if it is set, return it".
func (t trace) guardedByTest(test *ast.IfStmt, around []ast.Node) (code guarded, once bool) {
	tested := t.testedBy(test, around)
	for _, variable := range tested {
		stores := t.storesInBuild(t.of(variable, around))
		code = guarded{span: span{from: test.Body.Pos(), to: test.End()}, tested: lastWord(variable)}
		if returns(test.Body) {
			code.to = functionAround(around).End()
		}
		resets := slices.ContainsFunc(stores, func(store ast.Node) bool { return !code.contains(store) })
		if len(stores) == 0 || resets {
			continue
		}
		code.to = max(test.End(), stores[len(stores)-1].End())
		code.owner, once = t.outlivesBuild(variable, around)
		if once {
			break
		}
	}
	return code, once
}

// testedBy returns the fields and outer variables in a condition, and the map of a lookup just before it.
func (t trace) testedBy(test *ast.IfStmt, around []ast.Node) (all []ast.Expr) {
	before := test.Init
	if block, ok := around[len(around)-1].(*ast.BlockStmt); ok && before == nil {
		before = block.List[max(slices.Index(block.List, ast.Stmt(test))-1, 0)]
	}
	if lookup, ok := before.(*ast.AssignStmt); ok {
		if element, ok := lookup.Rhs[0].(*ast.IndexExpr); ok {
			all = append(all, element.X)
		}
	}
	ast.Inspect(test.Cond, func(n ast.Node) bool {
		variable := t.of(n, around)
		if variable.isValue() && variable.in != functionAround(around) {
			all = append(all, n.(ast.Expr))
		}
		return !variable.isValue()
	})
	return all
}

func returns(block *ast.BlockStmt) bool {
	return slices.ContainsFunc(block.List, func(s ast.Stmt) bool {
		_, is := s.(*ast.ReturnStmt)
		return is
	})
}

func (t trace) storesInBuild(variable name) (all []ast.Node) {
	for _, value := range t.assignments().values[variable] {
		if t.inBuild(value.around) {
			all = append(all, value.expr)
		}
	}
	return all
}

// outlivesBuild reports whether the next build may find a variable as this one has left it; see [Cache.Owner].
func (t trace) outlivesBuild(variable ast.Expr, around []ast.Node) (owner string, lasts bool) {
	if element, ok := variable.(*ast.IndexExpr); ok {
		variable = element.X
	}
	root := t.of(rootOf(variable), around)
	typ, declared := t.types[root]
	if !declared || root.in == nil {
		return "", declared
	}
	if !t.isReceiver(root) {
		return "", !t.inBuild(around[:slices.Index(around, root.in)+1])
	}
	_, isPointer := typ.(*ast.StarExpr)
	isMethod := func(function ast.Node) bool { return lastWord(receiverType(function)) == lastWord(typ) }
	if slices.ContainsFunc(slices.Concat(t.functions[name{word: ".Build"}], t.functions[name{word: ".On"}]), isMethod) {
		return lastWord(typ), isPointer
	}
	return "", isPointer && !t.isMadeInBuild(lastWord(typ))
}

func (t trace) isMadeInBuild(typ string) (made bool) {
	inspect(t.files, func(n ast.Node, around []ast.Node) {
		if id, ok := n.(*ast.Ident); ok && id.Name == typ && t.inBuild(around) {
			made = made || id.Pos() > signatureOf(functionAround(around)).End()
		}
	})
	return made
}

func (t trace) cacheOf(code guarded, r reach) Cache {
	cached := t.limitedTo(func(call *ast.CallExpr, around []ast.Node) bool {
		inFunction := slices.ContainsFunc(t.functions[code.function], func(f ast.Node) bool { return slices.Contains(around, f) })
		return call.Pos() == code.from || (code.contains(call) || inFunction) && t.reads(call, around)
	})
	return Cache{
		At: t.callAt(code.from, false), Calls: cached.calls(), Owner: code.owner, Tested: code.tested,
		StagesBefore: cached.stagesBeforeUse(), reach: r, assignments: t.assignments(), changes: t.processChanges(),
	}
}
