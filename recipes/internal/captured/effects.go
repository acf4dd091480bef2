package captured

import (
	"cmp"
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
)

// Effects is what a function of Host.After does besides adding work, as far as the source shows.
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

// Function is a function of Host.After. The zero value is one whose source is not known.
type Function struct {
	Effects

	// These name a local variable and a field that it alters, and whose values the build goes on to use. They
	// may be empty. Unlike a local variable, a field may have its value in a later build.
	Late, LateField string

	Idle        bool // it adds no work through its own host
	MayKeepHost bool // it is idle, but seems to have a host from elsewhere; see holders.go

	KeepsNothing bool // it is known to do nothing else; see keeps.go
	Plain        bool // it is known to add no role, and no task with IfChanged
	Conceals     bool // it seems to make a secret of its step's output; see conceals.go
	KeepsRandom  bool // it seems to keep a random value for the program

	// Samples says that it sets a variable of the build, and reads something besides its result, such as a file.
	Samples bool

	// Untouched says that it collects nothing, or that the build alters nothing. Lasts says that another build
	// seems to leave what it has collected, and MayLast that it does so if its conditions are false.
	Untouched, Lasts, MayLast bool

	AddsUp  bool // it adds to a list or a count
	Doubles bool // another build seems to leave one of those

	UsesUp bool // a call may take what the next one needs, as with a sync.Once outside the build
	Waits  bool // for a lock that the build holds

	Acts      bool // it may have effects that are not known
	SetsLocal bool // it alters a variable of the build
	MayRead   bool // its own code may read a file
	Reads     bool // that code has a call such as os.ReadFile
	FillsKept bool // the build keeps such a variable for the program

	body  *body
	reset bool // its build resets what some function collects
}

// Known reports whether its source was found.
func (fn Function) Known() bool { return fn.body != nil }

// Functions returns those of the file, by the line of the call of After.
func (f *File) Functions() map[int]Function {
	var targets []target
	hasEffects := false
	for _, b := range f.bodies() {
		targets = append(targets, b.targets...)
		hasEffects = hasEffects || len(b.targets)+len(b.locals) > 0 || b.acts || b.callsBack || b.aliases
	}
	var build, run uses
	if hasEffects {
		build, run = f.usesFor(targets)
	}
	found := map[int]Function{}
	for line, b := range f.bodies() {
		build, run := build.seenBy(b), run.seenBy(b)
		fn, given := b.function(build, run, f.resets(b.build, build)), b.call.Args[1]
		sets := len(b.targets)+len(b.locals) > 0 // this includes the helpers that make its tasks
		fn.KeepsNothing = !sets && !fn.UsesUp && f.calleeOnlyAddsWork(given, b.declaration, map[*ast.BlockStmt]bool{})
		fn.Plain = f.isPlain(given, b.declaration, map[*ast.BlockStmt]bool{})
		fn.KeepsRandom = fn.Collects && b.keepsDrawnValue(f.functionOf(given, b.declaration))
		fn.Conceals = concealsOutput(f.functionOf(given, b.declaration))
		found[line] = fn
	}
	return found
}

// readBodies implements [File.bodies].
func (f *File) readBodies() map[int]*body {
	bodies := map[int]*body{}
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, around []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || nameOf(call.Fun) != "After" || len(call.Args) != 2 {
			return true
		}
		if function := f.functionOf(call.Args[1], around[1]); function != nil {
			b := f.newBody(call, around)
			b.copied = f.copiedFields(call.Args[1])
			b.read(function)
			if _, isMethod := call.Args[1].(*ast.SelectorExpr); isMethod { // for what it does with its receiver
				b.readCallee(&ast.CallExpr{Fun: call.Args[1]})
			}
			bodies[f.lineOf(call.Lparen)] = b
		}
		return true
	})
	return bodies
}

// resets reports whether a build resets what a function of that recipe or role collects.
func (f *File) resets(recipe ast.Node, build uses) bool {
	for _, b := range f.bodies() {
		if b.build == recipe && slices.ContainsFunc(b.targets, build.resets) {
			return true
		}
	}
	return false
}

func (u uses) resets(t target) bool { return u.isAssigned(t.name) || u.isAssigned(t.holder) }

func (b *body) function(build, run uses, resets bool) Function {
	fn := Function{Effects: b.effects(build, run), Idle: !b.usesHost, body: b, reset: resets}
	fn.MayKeepHost = fn.Idle && b.usesKeptHost()
	fn.Late = cmp.Or(b.lateLocal(), b.lateReceiver())
	fn.LateField = b.lateField()
	fn.Untouched = fn.None && !b.callsBack && !b.aliases || !build.altersAny()
	fn.Lasts = b.lasts(build)
	fn.MayLast = b.lasts(build.unguarded())
	fn.Acts = b.acts || b.callsBack || b.aliases
	fn.UsesUp = b.usesHost && b.usesUp()
	fn.None = fn.None && !fn.UsesUp
	fn.Waits = b.waitsForBuild()
	fn.SetsLocal = len(b.localNames()) > 0
	fn.Samples = fn.SetsLocal && b.samples
	fn.MayRead = b.samples || b.reads
	fn.Reads = b.reads
	fn.FillsKept = b.keeps(b.localNames())
	fn.AddsUp = b.addsUp()
	fn.Doubles = !fn.FillsKept && slices.ContainsFunc(b.targets, func(t target) bool { return t.addsUp && !build.resets(t) })
	if !resets { // to compare a local variable takes another build
		fn.Field = cmp.Or(fn.Field, b.localThatIsRead(len(build.assigns) > 0))
	}
	return fn
}

// body is what one function, and those that it calls, do with the names from outside it.
type body struct {
	file         *File
	call         *ast.CallExpr     // that gets the function
	parts        map[ast.Node]bool // the functions that have been read
	declaration  ast.Node          // at the top level, around the call
	build        ast.Node          // the recipe or role around the call
	aroundBuild  []ast.Node        // the path to that, from the file
	own, ofBuild map[string]bool   // declared in the part that is being read, and in the build
	declared     map[string]bool   // anywhere in the declaration
	hosts        []string
	recipe       string // the receiver, if it is part of a method Build on a pointer
	recipeType   string
	copied       []place // see [File.copiedFields]

	targets   []target
	locals    []local
	receivers []place           // of unknown methods
	lent      map[ast.Expr]bool // a known function gets their addresses
	setsLocal bool              // a variable of the build
	aliases   bool              // it alters a part of its own variable, which may point to anything
	usesHost  bool
	samples   bool // it assigns a value that another call may not give
	reads     bool // a file
	acts      bool // it has a statement without the host
	callsBack bool // it calls unknown code through a variable from outside it
	passesOn  bool // it gives unknown code such a variable, and a value of its own
}

// target is something that a function sets, and that may outlive the build.
type target struct {
	place
	addsUp bool // the new value depends on the old one
	shared bool // it is a variable from outside the build, or part of the recipe
}

func (f *File) newBody(call *ast.CallExpr, around []ast.Node) *body {
	b := &body{file: f, call: call, parts: map[ast.Node]bool{}, declaration: around[1], build: buildAround(around), own: map[string]bool{}}
	b.aroundBuild = slices.Clone(around[:slices.Index(around, b.build)])
	b.ofBuild = declaredIn(b.build)
	b.lent = map[ast.Expr]bool{}
	b.declared = declaredIn(b.declaration)
	b.hosts = parametersIn(b.declaration, "Host")
	b.recipe, b.recipeType = recipeOf(b.declaration)
	return b
}

func (b *body) read(f *ast.FuncLit) {
	if b.parts[f] {
		return
	}
	b.parts[f] = true
	outer := b.own
	defer func() { b.own = outer }()
	b.own = declaredIn(f)
	b.hosts = append(b.hosts, parametersIn(f, "Host")...)
	if own := f.Type.Params.List; len(own) == 2 && nameOf(b.call.Fun) == "After" && slices.Contains(b.call.Args, ast.Expr(f)) {
		b.hosts = append(b.hosts, parametersIn(f, nameOf(own[0].Type))...) // it may be an alias of Host
	}
	b.usesHost = b.usesHost || usesAny(f.Body, b.hosts)
	var calls []*ast.CallExpr // that get one of its own values, but no host
	for n := range ast.Preorder(f.Body) {
		for _, w := range writesOf(n) {
			if isField(w.to) && slices.Contains(b.copied, placeOf(w.to)) {
				continue
			}
			b.set(w.to, w.addsUp)
			b.aliases = b.aliases || b.isAlias(w.to, f)
		}
		switch n := n.(type) {
		case *ast.AssignStmt:
			b.samples = b.samples || slices.ContainsFunc(n.Rhs, b.isSample)
		case *ast.ExprStmt:
			b.acts = b.acts || !usesAny(n, b.hosts)
			if call, ok := n.X.(*ast.CallExpr); ok && !usesAny(n, b.hosts) {
				b.noteStatement(call)
			}
		case *ast.CallExpr:
			b.reads = b.reads || filetrace.IsRead(n)
			local, plain := n.Fun.(*ast.Ident)
			b.usesHost = b.usesHost || plain && b.ofBuild[local.Name] // a closure may have it
			if !plain && !usesAny(n, b.hosts) && b.usesOwn(n) {
				calls = append(calls, n)
			}
			if _, literal := n.Fun.(*ast.FuncLit); !literal && !b.own[rootOf(n.Fun)] { // this loop reads its own closures
				b.readCallee(n)
			}
		}
	}
	if b.acts { // for a mere guess, it is not worth calling it again
		return
	}
	for _, call := range calls {
		b.noteReceiver(call)
	}
}

// isSample reports whether an expression reads a file, or has a call that does not depend on the function's own values.
func (b *body) isSample(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		call, ok := n.(*ast.CallExpr)
		if !ok || slices.Contains([]string{"append", "len", "string", "fmt", "strings", "strconv"}, rootOf(call.Fun)) { // these only compute
			continue
		}
		if !b.usesOwn(call) || nameOf(call.Fun) == "ReadFile" {
			return true
		}
	}
	return false
}

func (b *body) isAlias(e ast.Expr, in *ast.FuncLit) bool {
	_, plain := e.(*ast.Ident)
	values := valuesOf(rootOf(e), in)
	if isElement(e) {
		values = slices.DeleteFunc(values, isClone)
	}
	return !plain && b.own[rootOf(e)] && !isNew(values)
}

func (b *body) usesOwn(code ast.Node) bool { return usesAny(code, slices.Collect(maps.Keys(b.own))) }

func (b *body) set(e ast.Expr, addsUp bool) {
	root := rootOf(e)
	_, plain := e.(*ast.Ident)
	b.noteLocal(local{root, plain, b.lent[e]})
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
	addsUp := b.addsUp()
	e := Effects{Collects: true, Once: addsUp && !b.setsLocal}

	// Another build may reset what the program has collected, and another call may add to it.
	harmless := len(build.assigns) == 0 && !addsUp && !b.acts
	if e.Once {
		e.OnceIn = b.recipeType
	}
	for _, t := range b.targets {
		if build.isRead(t.place) || harmless && build.mayRead(t.place) {
			e.Field = cmp.Or(e.Field, t.name)
		}
		survives := t.shared && !build.resets(t)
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

// parametersIn returns the names of the parameters that have one of the types.
func parametersIn(code ast.Node, types ...string) (names []string) {
	for n := range ast.Preorder(code) {
		if f, ok := n.(*ast.Field); ok && slices.Contains(types, nameOf(f.Type)) && len(f.Names) > 0 {
			names = append(names, f.Names[0].Name)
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
