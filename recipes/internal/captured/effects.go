package captured

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
)

// Effects is what a function of Host.After does besides adding work, as far as its own body shows.
// The zero value is that of a function whose source is not known.
type Effects struct {
	None bool

	// Collects says that it may keep its result beyond the build, so a made-up one would reach the program.
	Collects bool

	// Once says that it appends or counts, and that no new build needs it to do so again.
	Once bool

	// OnceIn names a type of recipe, or is empty. Once also holds if all builds have the same value of that type.
	OnceIn string

	// Field names something that it sets, and that the build seems to read: a variable, a field, an
	// element, or what a pointer points to. It may be empty.
	Field string
}

// FindEffects returns the effects of the functions in a file, by the line of the call of After.
// Siblings returns the other files of its package.
func FindEffects(source []byte, siblings func() [][]byte) map[int]Effects {
	lines := token.NewFileSet()
	file, err := parser.ParseFile(lines, "", source, parser.SkipObjectResolution)
	if err != nil { // it has been edited since it was compiled
		return nil
	}
	bodies := map[int]*body{}
	var targets []target
	altersLocals := false
	ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || nameOf(call.Fun) != "After" || len(call.Args) != 2 {
			return true
		}
		if f := functionOf(call.Args[1], file, around[1]); f != nil {
			b := readBody(f, around)
			bodies[lines.Position(call.Lparen).Line] = b
			targets = append(targets, b.targets...)
			altersLocals = altersLocals || len(b.locals) > 0
		}
		return true
	})
	var build, run uses
	if len(targets) > 0 || altersLocals {
		files := append(filesWith(targets, siblings()), file)
		build = usesOf(files, builds)
		run = usesOf(files, func(f *ast.FuncType) bool { return f == nil || builds(f) || takes(f, "Host") || returns(f, "Resolved") })
	}
	// To compare a local variable takes another build, which must not reset what a function has collected.
	resets := map[ast.Node]bool{}
	isReset := func(t target) bool { return build.assigns[t.name] || build.assigns[t.holder] }
	for _, b := range bodies {
		resets[b.build] = resets[b.build] || slices.ContainsFunc(b.targets, isReset)
	}
	found := map[int]Effects{}
	for line, b := range bodies {
		e := b.effects(build, run)
		if !resets[b.build] {
			e.Field = cmp.Or(e.Field, b.localThatIsRead(len(build.assigns) > 0))
		}
		found[line] = e
	}
	return found
}

func returns(f *ast.FuncType, typeName string) bool {
	return f.Results.NumFields() > 0 && nameOf(f.Results.List[0].Type) == typeName
}

// filesWith parses the sources that have the name of a target, or a recipe.
func filesWith(targets []target, sources [][]byte) (files []*ast.File) {
	for _, source := range sources {
		named := slices.ContainsFunc(targets, func(t target) bool { return bytes.Contains(source, []byte(t.name)) })
		if !named && !bytes.Contains(source, []byte(") Build(")) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
		if err == nil {
			files = append(files, file)
		}
	}
	return files
}

// functionOf returns a literal itself, or the only function of that name in the file and in the
// declaration that has the expression, or nil.
func functionOf(e ast.Expr, file *ast.File, declaration ast.Node) *ast.FuncLit {
	if literal, ok := e.(*ast.FuncLit); ok {
		return literal
	}
	var named []*ast.FuncLit
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Name.Name == nameOf(e) && f.Body != nil {
			named = append(named, &ast.FuncLit{Type: f.Type, Body: f.Body})
		}
	}
	if id, plain := e.(*ast.Ident); plain {
		for _, value := range valuesOf(id.Name, declaration) {
			literal, _ := value.(*ast.FuncLit)
			named = append(named, literal)
		}
	}
	if len(named) != 1 {
		return nil
	}
	return named[0]
}

// body is what one function does with the names from outside it.
type body struct {
	function     *ast.FuncLit
	build        ast.Node        // the recipe or role around it
	aroundBuild  []ast.Node      // the path to that, from the file
	own, ofBuild map[string]bool // declared in each of them
	recipe       string          // the receiver, if it is part of a method Build on a pointer
	recipeType   string

	targets   []target
	locals    []local
	setsLocal bool // a variable of the build
	usesHost  bool
	acts      bool // it has a statement without the host
}

// target is something that a function sets, and that may outlive the build.
type target struct {
	place
	addsUp bool // the new value depends on the old one
	shared bool // it is a variable from outside the build, or part of the recipe
}

func readBody(f *ast.FuncLit, around []ast.Node) *body {
	b := &body{function: f, build: buildAround(around), own: declaredIn(f)}
	b.aroundBuild = slices.Clone(around[:slices.Index(around, b.build)])
	b.ofBuild = declaredIn(b.build)
	b.recipe, b.recipeType = recipeOf(around[1])
	hosts := hostsIn(f, around[1])
	b.usesHost = usesAny(f.Body, hosts)
	var calls []*ast.CallExpr // that get one of its own values, but no host
	for n := range ast.Preorder(f.Body) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, e := range n.Lhs {
				b.set(e, n.Tok != token.ASSIGN || slices.ContainsFunc(n.Rhs, func(value ast.Expr) bool { return mentions(value, placeOf(e)) }))
			}
		case *ast.UnaryExpr: // as for json.Unmarshal
			if n.Op == token.AND {
				b.set(n.X, false)
			}
		case *ast.IncDecStmt:
			b.set(n.X, true)
		case *ast.SendStmt:
			b.set(n.Chan, true)
		case *ast.ExprStmt:
			b.acts = b.acts || !usesAny(n, hosts)
			if call, ok := n.X.(*ast.CallExpr); ok && !usesAny(n, hosts) {
				b.noteReceiver(call)
			}
		case *ast.CallExpr:
			local, plain := n.Fun.(*ast.Ident)
			b.usesHost = b.usesHost || plain && b.ofBuild[local.Name] // a closure may have it
			if !plain && !usesAny(n, hosts) && usesAny(n, slices.Collect(maps.Keys(b.own))) {
				calls = append(calls, n)
			}
		}
	}
	if b.acts { // for a mere guess, it is not worth calling it again
		return b
	}
	for _, call := range calls {
		b.noteReceiver(call)
	}
	return b
}

func (b *body) set(e ast.Expr, addsUp bool) {
	root := rootOf(e)
	_, plain := e.(*ast.Ident)
	b.noteLocal(root, plain)
	switch {
	case root == "" || root == "_" || b.own[root]:
	case plain && b.ofBuild[root]:
		b.setsLocal = true
	default:
		b.targets = append(b.targets, target{placeOf(e), addsUp, plain || root == b.recipe})
	}
}

// effects takes the uses by the build, and by all of a recipe's code.
func (b *body) effects(build, run uses) Effects {
	if len(b.targets) == 0 {
		return Effects{None: len(b.locals) == 0 && !b.acts, Collects: b.acts && !b.setsLocal && !b.usesHost}
	}
	addsUp := slices.ContainsFunc(b.targets, func(t target) bool { return t.addsUp })
	e := Effects{Collects: true, Once: addsUp && !b.setsLocal}

	// Another build may reset what the program has collected, and another call may add to it.
	harmless := len(build.assigns) == 0 && !addsUp && !b.acts
	if e.Once {
		e.OnceIn = b.recipeType
	}
	for _, t := range b.targets {
		if build.reads[t.place] || harmless && build.mayRead(t.place) {
			e.Field = cmp.Or(e.Field, t.name)
		}
		survives := t.shared && !build.assigns[t.name] && !build.assigns[t.holder]
		if !run.mayRead(t.place) {
			continue
		}
		e.Once = e.Once && survives && t.holder == ""
		if !survives {
			e.OnceIn = ""
		}
	}
	return e
}

// rootOf returns "s" for an expression such as s.tokens[key].
func rootOf(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return rootOf(e.X)
	case *ast.StarExpr:
		return rootOf(e.X)
	case *ast.IndexExpr:
		return rootOf(e.X)
	}
	return ""
}

func recipeOf(declaration ast.Node) (name, typeName string) {
	f, ok := declaration.(*ast.FuncDecl)
	if !ok || f.Name.Name != "Build" || f.Recv.NumFields() != 1 {
		return "", ""
	}
	receiver := f.Recv.List[0]
	if _, pointer := receiver.Type.(*ast.StarExpr); !pointer || len(receiver.Names) == 0 {
		return "", ""
	}
	return receiver.Names[0].Name, nameOf(receiver.Type)
}

// hostsIn returns the names of the parameters that are hosts.
func hostsIn(code ...ast.Node) (names []string) {
	for _, part := range code {
		for n := range ast.Preorder(part) {
			if f, ok := n.(*ast.Field); ok && nameOf(f.Type) == "Host" && len(f.Names) > 0 {
				names = append(names, f.Names[0].Name)
			}
		}
	}
	return names
}

// usesAny reports whether code has one of the hosts for more than its name.
func usesAny(code ast.Node, hosts []string) (found bool) {
	ast.Inspect(code, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && slices.Contains(hosts, id.Name) {
			found = true
		}
		field, ok := n.(*ast.SelectorExpr)
		return !ok || field.Sel.Name != "Name"
	})
	return found
}

func mentions(code ast.Node, p place) bool {
	for n := range ast.Preorder(code) {
		if e, ok := n.(ast.Expr); ok && placeOf(e) == p {
			return true
		}
	}
	return false
}

func declaredIn(code ast.Node) map[string]bool {
	names := map[string]bool{}
	ast.PreorderStack(code, nil, func(n ast.Node, around []ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && declares(around[len(around)-1], id) {
			names[id.Name] = true
		}
		return true
	})
	return names
}

func declares(parent ast.Node, id *ast.Ident) bool {
	switch p := parent.(type) {
	case *ast.Field:
		return slices.Contains(p.Names, id)
	case *ast.ValueSpec:
		return slices.Contains(p.Names, id)
	case *ast.AssignStmt:
		return p.Tok == token.DEFINE && slices.Contains(p.Lhs, ast.Expr(id))
	case *ast.RangeStmt:
		return p.Tok == token.DEFINE && p.X != id
	}
	return false
}
