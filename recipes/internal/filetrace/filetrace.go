// Package filetrace finds, in a recipe's source, the calls that get a value which the build has read from a local
// file. The run asks for that only where it cannot compare two builds.
//
// It goes by names, without types, and stays within one package.
package filetrace

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Lines returns the lines of those calls in a file. For Host.After, only its function counts. Siblings are the
// other files of the package. Invalid source counts as empty.
func Lines(source []byte, siblings [][]byte) map[int]bool {
	positions := token.NewFileSet()
	own := parse(positions, source)
	all := slices.Clone(own.Decls)
	for _, s := range siblings {
		if other := parse(positions, s); other.Name.Name == own.Name.Name {
			all = append(all, other.Decls...)
		}
	}
	t := newTrace(all)
	for known := -1; known < len(t.holders)+len(t.readers); {
		known = len(t.holders) + len(t.readers)
		inspect(all, t.spread)
	}
	lines := map[int]bool{}
	inspect(own.Decls, func(n ast.Node, around []ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return
		}
		args := call.Args
		if lastName(call.Fun) == "After" && len(args) == 2 {
			args = args[1:]
		}
		if slices.ContainsFunc(args, func(arg ast.Expr) bool { return t.holds(arg, around) }) {
			lines[positions.Position(call.Lparen).Line] = true
		}
	})
	return lines
}

func parse(positions *token.FileSet, source []byte) *ast.File {
	file, err := parser.ParseFile(positions, "", source, parser.SkipObjectResolution)
	if err != nil {
		return &ast.File{Name: ast.NewIdent("_")}
	}
	return file
}

// inspect visits each node, with those around it. The first of those is its declaration.
func inspect(all []ast.Decl, visit func(n ast.Node, around []ast.Node)) {
	for _, d := range all {
		ast.PreorderStack(d, []ast.Node{d}, func(n ast.Node, around []ast.Node) bool {
			visit(n, around)
			return true
		})
	}
}

// holder is a variable, a field or a function.
type holder struct {
	in   ast.Node // the declaration around a local variable, or nil
	name string   // that of a field or a method begins with a dot
}

type trace struct {
	holders   map[holder]bool // that have such a value, or use one from outside
	readers   map[holder]bool // functions that read a file when they are called
	global    map[string]bool
	functions map[holder][]*ast.FuncDecl
}

func newTrace(all []ast.Decl) *trace {
	t := &trace{map[holder]bool{}, map[holder]bool{}, map[string]bool{}, map[holder][]*ast.FuncDecl{}}
	inspect(all, func(n ast.Node, around []ast.Node) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			h := functionOf(n)
			t.global[h.name] = true
			t.functions[h] = append(t.functions[h], n)
		case *ast.ValueSpec:
			for _, id := range n.Names {
				t.global[id.Name] = t.global[id.Name] || around[len(around)-1] == around[0]
			}
		}
	})
	return t
}

func functionOf(f *ast.FuncDecl) holder {
	if f.Recv != nil {
		return holder{name: "." + f.Name.Name}
	}
	return holder{name: f.Name.Name}
}

// holderOf returns what an expression in a declaration names, or the zero value.
func (t *trace) holderOf(e, in ast.Node) holder {
	switch e := e.(type) {
	case *ast.Ident:
		if t.global[e.Name] {
			in = nil
		}
		return holder{in, e.Name}
	case *ast.SelectorExpr:
		return holder{name: "." + e.Sel.Name}
	case *ast.IndexExpr:
		return t.holderOf(e.X, in)
	}
	return holder{}
}

// spread adds the holders that get a value at a node.
func (t *trace) spread(n ast.Node, around []ast.Node) {
	in := around[0]
	assign := func(to holder, value ast.Node) {
		isValue := to.name != "" && to.name != "_" && to.name != "err"
		if isValue && !t.holders[to] && t.holds(value, around) {
			t.holders[to] = true
		}
	}
	if f, ok := in.(*ast.FuncDecl); ok {
		t.spreadToFunction(f, n)
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			assign(t.holderOf(to, in), n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
			assign(t.holderOf(n.Names[i], in), value)
		}
	case *ast.RangeStmt:
		assign(t.holderOf(n.Key, in), n.X)
		assign(t.holderOf(n.Value, in), n.X)
	case *ast.KeyValueExpr:
		literal := around[len(around)-1].(*ast.CompositeLit)
		if _, imported := literal.Type.(*ast.SelectorExpr); !imported {
			assign(holder{name: "." + lastName(n.Key)}, n.Value)
		}
	case *ast.UnaryExpr: // as in json.Unmarshal(text, &settings)
		if call, ok := around[len(around)-1].(*ast.CallExpr); ok && n.Op == token.AND {
			assign(t.holderOf(n.X, in), call)
		}
	case *ast.CallExpr:
		for _, callee := range t.functions[t.holderOf(n.Fun, in)] {
			names := parameters(callee)
			for i := 0; i < len(n.Args) && len(names) > 0; i++ {
				assign(t.holderOf(names[min(i, len(names)-1)], callee), n.Args[i])
			}
		}
	}
}

func (t *trace) spreadToFunction(f *ast.FuncDecl, n ast.Node) {
	if t.reads(n, f) {
		t.readers[functionOf(f)] = true
	}
	if h := t.holderOf(n, f); h.in == nil && t.holders[h] {
		t.holders[functionOf(f)] = true
	}
}

func (t *trace) reads(n, in ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && (IsRead(call) || t.readers[t.holderOf(call.Fun, in)])
}

func parameters(f *ast.FuncDecl) (names []*ast.Ident) {
	for _, field := range f.Type.Params.List {
		names = append(names, field.Names...)
	}
	return names
}

var reader = lazyregexp.New(`(?i)^((read|load|render)(file|fs|dir|link|all|config)?|open|glob|entries|parsefiles)$`)

// IsRead reports whether a call seems to read a file. It leaves out file.Local, whose result the run tests itself.
func IsRead(call *ast.CallExpr) bool {
	if f, ok := call.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "Local" {
		return lastName(f.X) == "command"
	}
	return len(call.Args) > 0 && reader().MatchString(lastName(call.Fun))
}

// holds reports whether code names a holder, or reads a file during the build.
func (t *trace) holds(code ast.Node, around []ast.Node) (found bool) {
	ast.PreorderStack(code, slices.Clip(around), func(n ast.Node, around []ast.Node) bool {
		if f, ok := n.(*ast.FuncLit); ok && slices.ContainsFunc(f.Type.Params.List, isPlay) { // a whole recipe is not a value
			return false
		}
		found = found || t.holders[t.holderOf(n, around[0])] || t.reads(n, around[0]) && inBuild(around)
		return !found
	})
	return found
}

// inBuild reports false for code that runs before the build, as in main, or when a step is reached.
func inBuild(around []ast.Node) (builds bool) {
	for _, n := range around {
		var signature *ast.FuncType
		switch f := n.(type) {
		case *ast.FuncDecl:
			signature = f.Type
			builds = f.Name.Name != "main" && f.Name.Name != "init"
		case *ast.FuncLit:
			signature = f.Type
			builds = true
		default:
			continue
		}
		if slices.ContainsFunc(signature.Params.List, isFromTheRun) {
			return false
		}
	}
	return builds
}

func isPlay(parameter *ast.Field) bool { return lastName(parameter.Type) == "Play" }

func isFromTheRun(parameter *ast.Field) bool {
	name := lastName(parameter.Type)
	return name == "Result" || name == "Answer"
}

// lastName returns that of an expression such as []recipes.Answer, or "".
func lastName(e ast.Expr) (name string) {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok {
			name = id.Name
		}
	}
	return name
}
