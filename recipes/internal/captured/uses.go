package captured

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// place is a variable or a field, by its names. For s.tokens[key], those are "s" and "tokens".
type place struct {
	holder, name string
	inside       bool // an element of it, or what it points to
}

func placeOf(e ast.Expr) (p place) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		p.name = e.Name
	case *ast.SelectorExpr:
		p = place{holder: placeOf(e.X).name, name: e.Sel.Name}
	case *ast.StarExpr:
		p = placeOf(e.X)
		p.inside = true
	case *ast.IndexExpr:
		p = placeOf(e.X)
		p.inside = true
	}
	return p
}

func (p place) anyHolder() place { return place{name: p.name, inside: p.inside} }

// uses is what some functions do with places, including the functions that they call.
type uses struct {
	reads    map[place]users  // each also without its holder
	rendered map[string]users // the names that a template or an encoder gets
	assigns  map[string]users // the names of those that may outlive the function
	always   map[string]users // those of assigns that no if guards
	calls    map[string]users // the same, for those whose methods are called without a host or the play

	viewer *body // whose names are looked up
}

func (u uses) seenBy(b *body) uses {
	u.viewer = b
	return u
}

// has reports whether one of the users of a name may mean the same by it as the viewer.
func (u uses) has(name string, all users) bool {
	return slices.ContainsFunc(all, func(user ast.Node) bool { return u.viewer.file.mayShare(name, user, u.viewer.declaration) })
}

func (u uses) isRead(p place) bool { return u.has(p.name, u.reads[p]) }

func (u uses) isAssigned(name string) bool { return u.has(name, u.assigns[name]) }

// altersAny reports whether another build may change something that the program keeps.
func (u uses) altersAny() bool { return len(u.assigns)+len(u.calls) > 0 }

func (u uses) mayRead(p place) bool {
	return u.isRead(p.anyHolder()) || p.holder != "" && token.IsExported(p.name) && u.has(p.holder, u.rendered[p.holder])
}

// usesOf returns the uses by the functions that are selected. The argument is nil for a literal in a call of After.
func usesOf(files []*ast.File, selected func(*ast.FuncType) bool) uses {
	u := uses{reads: map[place]users{}, rendered: map[string]users{}, assigns: map[string]users{}, always: map[string]users{}, calls: map[string]users{}}
	called := map[string]bool{}
	var pending []declaration // that count once they are called
	for _, file := range files {
		for _, d := range file.Decls {
			if slices.ContainsFunc(functionsIn(d), selected) {
				u.noteAll(file, d, selected, called)
			}
			f, ok := d.(*ast.FuncDecl)
			if ok && !selected(f.Type) {
				pending = append(pending, declaration{file, f})
			}
		}
	}
	for {
		i := slices.IndexFunc(pending, func(d declaration) bool { return called[d.Name.Name] })
		if i < 0 {
			return u
		}
		d := pending[i]
		pending = slices.Delete(pending, i, i+1)
		u.noteAll(d.file, d.FuncDecl, func(scope *ast.FuncType) bool { return scope == d.Type }, called)
	}
}

type declaration struct {
	file *ast.File
	*ast.FuncDecl
}

func functionsIn(code ast.Node) (all []*ast.FuncType) {
	for n := range ast.Preorder(code) {
		if f, ok := n.(*ast.FuncType); ok {
			all = append(all, f)
		}
	}
	return all
}

// noteAll reads the selected functions of a declaration, and adds the names that they call.
func (u uses) noteAll(file *ast.File, d ast.Decl, selected func(*ast.FuncType) bool, called map[string]bool) {
	ast.PreorderStack(d, []ast.Node{file}, func(n ast.Node, around []ast.Node) bool {
		after, scope := timeOf(around)
		if scope == nil && !after.IsValid() || !selected(scope) {
			return true
		}
		if call, ok := n.(*ast.CallExpr); ok {
			called[nameOf(call.Fun)] = true
		}
		return u.note(n, around)
	})
}

// note reports whether the parts of the node count too.
func (u uses) note(n ast.Node, around []ast.Node) bool {
	switch n := n.(type) {
	case *ast.Field:
		return false
	case *ast.CallExpr:
		name := nameOf(n.Fun)
		if len(n.Args) > 0 && (name == "clear" || name == "delete") {
			u.noteAssignment(n.Args[0], around)
			return false
		}
		u.noteMethod(n, around)
		return name != "Debug" // it changes no host
	case *ast.Ident, *ast.SelectorExpr, *ast.StarExpr, *ast.IndexExpr:
		u.notePlace(n.(ast.Expr), around)
	}
	return true
}

// noteMethod takes a call such as r.report.Reset(), or reset(r.report) as a statement.
func (u uses) noteMethod(call *ast.CallExpr, around []ast.Node) {
	var operands []ast.Expr
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && placeOf(method.X) != (place{name: receiverOf(around[1])}) { // its own methods are read
		operands = append(operands, method.X)
	}
	if _, isStatement := around[len(around)-1].(*ast.ExprStmt); isStatement {
		operands = append(operands, call.Args...)
	}
	for _, e := range operands {
		e = withoutAddress(e)
		isConstant := slices.Contains([]string{"nil", "true", "false"}, rootOf(e)) || imports(around[0], rootOf(e))
		if !isConstant && outlives(e, around) && !usesAny(call, buildersIn(around[1])) {
			name := placeOf(e).name
			u.calls[name] = u.calls[name].with(userOf(e, around))
		}
	}
}

func imports(file ast.Node, name string) bool {
	return slices.ContainsFunc(file.(*ast.File).Imports, func(i *ast.ImportSpec) bool {
		words := strings.FieldsFunc(i.Path.Value, func(r rune) bool { return strings.ContainsRune(`"/.-`, r) }) // as in yaml.v3
		return i.Name != nil && i.Name.Name == name || slices.Contains(words[max(len(words)-2, 0):], name)
	})
}

func (u uses) notePlace(e ast.Expr, around []ast.Node) {
	p, user, reads := placeOf(e), userOf(e, around), true
	switch parent := around[len(around)-1].(type) {
	case *ast.SelectorExpr:
		reads = parent.Sel != e
	case *ast.IndexExpr: // that is the place
		reads = parent.X != e
	case *ast.StarExpr, *ast.IncDecStmt:
		reads = false
	case *ast.SendStmt:
		reads = parent.Chan != e
	case *ast.KeyValueExpr:
		reads = parent.Key != e
	case *ast.UnaryExpr:
		reads = parent.Op != token.AND
	case *ast.BinaryExpr:
		reads = nameOf(parent.Y) != "nil"
	case *ast.RangeStmt:
		p.inside = true
	case *ast.CallExpr:
		// Any other function may get a map in order to fill it.
		p.inside = p.inside || slices.Contains([]string{"len", "maps", "slices", "strings", "fmt", "json"}, rootOf(parent.Fun)) || renders(parent)
		if renders(parent) {
			u.rendered[p.name] = u.rendered[p.name].with(user)
		}
	}
	for _, n := range slices.Backward(around) {
		if _, ok := n.(*ast.BlockStmt); ok {
			break
		}
		if s, ok := n.(*ast.AssignStmt); ok {
			if slices.Contains(s.Lhs, e) && s.Tok != token.DEFINE && !isLocal(e, around) && !initializes(e, around) {
				u.noteAssignment(e, around)
			}
			same := func(target ast.Expr) bool { return placeOf(target) == placeOf(e) } // as in list = list[:0]
			reads = reads && e.Pos() > s.TokPos && !slices.ContainsFunc(s.Lhs, same)
		}
	}
	if reads {
		for _, read := range []place{p, {holder: p.holder, name: p.name}} {
			u.reads[read] = u.reads[read].with(user)
			u.reads[read.anyHolder()] = u.reads[read.anyHolder()].with(user)
		}
	}
}

func renders(call *ast.CallExpr) bool {
	return slices.ContainsFunc([]string{"Render", "Marshal", "Execute"}, func(verb string) bool { return strings.HasPrefix(nameOf(call.Fun), verb) })
}

// isLocal reports whether an expression is a variable that each build declares anew.
func isLocal(e ast.Expr, around []ast.Node) bool {
	id, plain := e.(*ast.Ident)
	return plain && (id.Name == "_" || declaredIn(buildAround(around))[id.Name])
}

// buildAround returns the outermost recipe or role on a path from a file, or else the top-level declaration.
func buildAround(around []ast.Node) ast.Node {
	if f, ok := around[1].(*ast.FuncDecl); ok && builds(f.Type) {
		return f
	}
	for _, n := range around {
		if f, ok := n.(*ast.FuncLit); ok && builds(f.Type) {
			return f
		}
	}
	return around[1]
}
