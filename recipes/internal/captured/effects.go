package captured

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
)

// Effects is what a function of Host.After does besides adding work, as far as its own body shows.
// The zero value is that of a function whose source is not known.
type Effects struct {
	None bool

	// Field names something that it sets, and that other functions can reach: a field, an element, what a
	// pointer points to, or a variable of the package. It may be empty.
	Field string

	// Repeatable says that hrun may call it again to see whether the build reads Field: either that
	// changes nothing, unlike appending or printing, or code of the build uses that name.
	Repeatable bool
}

// FindEffects returns the effects of the functions in a file, by the line of the call of After.
func FindEffects(source []byte) map[int]Effects {
	lines := token.NewFileSet()
	file, err := parser.ParseFile(lines, "", source, parser.SkipObjectResolution)
	if err != nil { // it has been edited since it was compiled
		return nil
	}
	found, inBuild := map[int]Effects{}, namesInBuild(file)
	for _, declaration := range file.Decls {
		for n := range ast.Preorder(declaration) {
			call, ok := n.(*ast.CallExpr)
			if !ok || nameOf(call.Fun) != "After" || len(call.Args) != 2 {
				continue
			}
			if f := functionOf(call.Args[1], file); f != nil {
				b := body{own: declaredIn(f), around: declaredIn(declaration)}
				b.read(f)
				found[lines.Position(call.Lparen).Line] = b.effects(inBuild)
			}
		}
	}
	return found
}

// functionOf returns a literal itself, the only function or method of that name in the file, or nil.
func functionOf(e ast.Expr, file *ast.File) *ast.FuncLit {
	if literal, ok := e.(*ast.FuncLit); ok {
		return literal
	}
	var named []*ast.FuncLit
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Name.Name == nameOf(e) && f.Body != nil {
			named = append(named, &ast.FuncLit{Type: f.Type, Body: f.Body})
		}
	}
	if len(named) != 1 {
		return nil
	}
	return named[0]
}

// body is what one function does with the names from outside it.
type body struct {
	own, around map[string]bool // declared in it, and in the declaration that it is part of

	fields []string
	sets   bool // anything
	addsUp bool // a second call may do more than the first
}

func (b *body) read(f *ast.FuncLit) {
	for n := range ast.Preorder(f.Body) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				b.set(target)
				_, name := endsOf(target)
				usesOld := n.Tok != token.ASSIGN || slices.ContainsFunc(n.Rhs, func(e ast.Expr) bool { return mentions(e, name) })
				b.addsUp = b.addsUp || usesOld && b.isOuter(target)
			}
		case *ast.UnaryExpr: // as for json.Unmarshal
			if n.Op == token.AND {
				b.set(n.X)
			}
		case *ast.IncDecStmt:
			b.addsUp = b.addsUp || b.isOuter(n.X)
		case *ast.SendStmt:
			b.addsUp = true
		case *ast.ExprStmt: // without the host, it adds no work
			b.addsUp = b.addsUp || !mentions(n, firstParameter(f))
		}
	}
}

func (b *body) isOuter(e ast.Expr) bool {
	root, _ := endsOf(e)
	return root != "" && root != "_" && !b.own[root]
}

func (b *body) set(target ast.Expr) {
	if !b.isOuter(target) {
		return
	}
	b.sets = true
	_, name := endsOf(target)
	if _, plain := target.(*ast.Ident); !plain || !b.around[name] { // Find judges a local variable
		b.fields = append(b.fields, name)
	}
}

func (b *body) effects(inBuild map[string]bool) Effects {
	if len(b.fields) == 0 {
		return Effects{None: !b.sets && !b.addsUp}
	}
	used := slices.IndexFunc(b.fields, func(name string) bool { return inBuild[name] })
	return Effects{Field: b.fields[max(used, 0)], Repeatable: used >= 0 || !b.addsUp}
}

// endsOf returns "s" and "tokens" for an expression such as s.tokens[key].
func endsOf(e ast.Expr) (root, last string) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name, e.Name
	case *ast.SelectorExpr:
		root, _ = endsOf(e.X)
		return root, e.Sel.Name
	case *ast.StarExpr:
		return endsOf(e.X)
	case *ast.IndexExpr:
		return endsOf(e.X)
	}
	return "", ""
}

func firstParameter(f *ast.FuncLit) string {
	if all := f.Type.Params.List; len(all) > 0 && len(all[0].Names) > 0 {
		return all[0].Names[0].Name
	}
	return ""
}

func mentions(code ast.Node, name string) bool {
	for n := range ast.Preorder(code) {
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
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

// namesInBuild returns those in the functions that take a play or a host, but no result.
func namesInBuild(file *ast.File) map[string]bool {
	names := map[string]bool{}
	ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok {
			_, scope := timeOf(around)
			names[id.Name] = names[id.Name] || builds(scope)
		}
		return true
	})
	return names
}
