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

// Reads says which calls count as reads.
type Reads int

const (
	Named    Reads = iota // those of [IsRead]
	Possible              // also those of unknown code, such as a library or an interface
)

// Call is the place of a call. Host.After often shares its line with the task that it follows.
type Call struct {
	Line  int
	After bool
}

// Calls returns those of a file. For Host.After, only its function counts. Siblings are the
// other files of its directory. Invalid source counts as empty.
func Calls(source []byte, siblings [][]byte, reads Reads) map[Call]bool {
	positions := token.NewFileSet()
	own := parse(positions, source)
	files := []*ast.File{own}
	for _, s := range siblings {
		other := parse(positions, s)
		if other.Name.Name == own.Name.Name {
			files = append(files, other)
		}
	}
	t := trace{namesIn(files), reads, map[name]bool{}, map[name]bool{}, map[name]bool{}, map[name]bool{}}
	for known := -1; known < t.size(); {
		known = t.size()
		inspect(files, t.spread)
	}
	calls := map[Call]bool{}
	inspect(files[:1], func(n ast.Node, around []ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return
		}
		args := call.Args
		after := lastWord(call.Fun) == "After" && len(args) == 2
		if after {
			args = args[1:]
		}
		if slices.ContainsFunc(args, func(arg ast.Expr) bool { return t.holds(arg, around) }) {
			calls[Call{positions.Position(call.Lparen).Line, after}] = true
		}
	})
	return calls
}

func parse(positions *token.FileSet, source []byte) *ast.File {
	file, err := parser.ParseFile(positions, "", source, parser.SkipObjectResolution)
	if err != nil {
		return &ast.File{Name: ast.NewIdent("_")}
	}
	return file
}

var reader = lazyregexp.New(`(?i)^((read|load|render)(file|fs|dir|link|config)?|open|glob|entries|parsefiles)$`)

// IsRead reports whether the name of a call suggests that it reads a file. It leaves out file.Local, whose
// result the run tests itself.
func IsRead(call *ast.CallExpr) bool {
	f, qualified := call.Fun.(*ast.SelectorExpr)
	switch {
	case qualified && f.Sel.Name == "Local":
		return lastWord(f.X) == "command"
	case qualified && lastWord(f.X) == "rand":
		return false
	}
	return len(call.Args) > 0 && reader().MatchString(lastWord(call.Fun))
}

// trace grows until no node adds to it.
type trace struct {
	names
	counted  Reads
	known    map[name]bool // variables whose methods are known; see [trace.isKnown]
	holders  map[name]bool // that have such a value; for a function, it uses one from outside
	readers  map[name]bool // functions that read a file when they are called
	building map[name]bool // functions that a build calls
}

func (t trace) size() int { return len(t.holders) + len(t.readers) + len(t.building) }

func (t trace) spread(n ast.Node, around []ast.Node) {
	t.spreadToFunctions(n, around)
	assign := func(to name, value ast.Node) {
		if t.counted == Possible && t.isKnown(value, around) {
			t.known[to] = true
		}
		isValue := to.word != "" && to.word != "_" && to.word != "err"
		if isValue && !t.holders[to] && t.holds(value, around) {
			t.holders[to] = true
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			assign(t.of(to, around), n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
			assign(t.of(n.Names[i], around), value)
		}
	case *ast.RangeStmt:
		assign(t.of(n.Key, around), n.X)
		assign(t.of(n.Value, around), n.X)
	case *ast.KeyValueExpr:
		literal := around[len(around)-1].(*ast.CompositeLit)
		if _, imported := literal.Type.(*ast.SelectorExpr); !imported {
			assign(name{word: "." + lastWord(n.Key)}, n.Value)
		}
	case *ast.UnaryExpr: // as in json.Unmarshal(text, &settings)
		if call, ok := around[len(around)-1].(*ast.CallExpr); ok && n.Op == token.AND {
			assign(t.of(n.X, around), call)
		}
	case *ast.CallExpr:
		for _, callee := range t.functions[t.of(n.Fun, around)] {
			all := parameters(callee)
			for i := 0; i < len(n.Args) && len(all) > 0; i++ {
				assign(all[min(i, len(all)-1)], n.Args[i])
			}
		}
	}
}

func (t trace) spreadToFunctions(n ast.Node, around []ast.Node) {
	if call, ok := n.(*ast.CallExpr); ok && t.inBuild(around) {
		t.building[t.of(call.Fun, around)] = true
	}
	used := t.of(n, around)
	reads, holds := t.reads(n, around), used.in == nil && t.holders[used]
	for _, outer := range around {
		function, named := t.ofFunction[outer]
		if named && reads {
			t.readers[function] = true
		}
		if named && holds {
			t.holders[function] = true
		}
	}
}

// reads goes by the code of the package's own functions, and by the names of those from other packages.
func (t trace) reads(n ast.Node, around []ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return false
	}
	isEmbedded := func(arg ast.Expr) bool { return t.types[name{word: lastWord(arg)}] == "FS" }
	f, qualified := call.Fun.(*ast.SelectorExpr)
	switch {
	case qualified && isEmbedded(f.X):
		return false
	case t.counted == Possible && t.isUnknown(call, around):
		return !slices.ContainsFunc(call.Args, isEmbedded)
	case qualified && t.isPackage(f.X, around):
		return IsRead(call) && !slices.ContainsFunc(call.Args, isEmbedded)
	}
	return t.readers[t.of(call.Fun, around)]
}

// holds reports whether code names a holder, or reads a file during the build.
func (t trace) holds(code ast.Node, around []ast.Node) (found bool) {
	ast.PreorderStack(code, slices.Clip(around), func(n ast.Node, around []ast.Node) bool {
		if takes(n, "Play") { // a whole recipe is not a value
			return false
		}
		found = found || t.holders[t.of(n, around)] || t.reads(n, around) && t.inBuild(around)
		return !found
	})
	return found
}

// inBuild reports whether code runs while a play is built, and not before that or when a step is reached.
func (t trace) inBuild(around []ast.Node) (builds bool) {
	for _, n := range around {
		function, named := t.ofFunction[n]
		switch {
		case takes(n, "Host") && takes(n, "Result"), takes(n, "Answer"):
			return false
		case takes(n, "Play"), takes(n, "Host") && (!named || function.word == ".On" || !t.called[function]):
			builds = true
		case named:
			builds = t.building[function]
		}
	}
	return builds
}
