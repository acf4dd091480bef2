// Package filetrace finds, in a recipe's source, the calls that get a value which the build has read from a local
// file. The run asks for that only where it cannot compare two builds.
//
// It goes by names, without types, and stays within one package.
package filetrace

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Reads says which calls count as reads.
type Reads int

const (
	Named           Reads = iota // those of [IsRead]
	Possible                     // also those of unknown code, such as a library or an interface
	WithEnvironment              // also those of the environment, which a build has changed
)

// Call is the place of a call. Host.After often shares its line with the task that it follows.
type Call struct {
	File  string
	Line  int
	After bool
}

// Calls returns those of a directory, given the text of each file by its name. For Host.After, only
// its function counts. Invalid source counts as empty. The ignored places are those of a [PlainRead].
func Calls(sources map[string][]byte, reads Reads, ignored ...token.Pos) map[Call]bool {
	calls := map[Call]bool{}
	for _, pkg := range parse(sources) {
		t := newTrace(pkg, reads)
		t.ignored = ignored
		t.grow()
		maps.Copy(calls, t.calls())
	}
	return calls
}

// source is one package.
type source struct {
	positions *token.FileSet
	files     []*ast.File
}

// parse returns the packages of a directory.
func parse(sources map[string][]byte) (all []source) {
	positions := token.NewFileSet()
	packages := map[string][]*ast.File{}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		file, err := parser.ParseFile(positions, name, sources[name], parser.SkipObjectResolution)
		if err == nil {
			packages[file.Name.Name] = append(packages[file.Name.Name], file)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		all = append(all, source{positions, packages[name]})
	}
	return all
}

func (s source) callAt(pos token.Pos, after bool) Call {
	at := s.positions.Position(pos)
	return Call{filepath.Base(at.Filename), at.Line, after}
}

func (t trace) calls() map[Call]bool {
	calls := map[Call]bool{}
	inspect(t.files, func(n ast.Node, around []ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return
		}
		args := call.Args
		after := isAfter(call)
		if after {
			args = args[1:]
		}
		if slices.ContainsFunc(args, func(arg ast.Expr) bool { return t.holds(arg, around) }) {
			calls[t.callAt(call.Lparen, after)] = true
		}
	})
	return calls
}

func isAfter(call *ast.CallExpr) bool { return lastWord(call.Fun) == "After" && len(call.Args) == 2 }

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
	source
	names
	counted  Reads
	ignored  []token.Pos
	uploads  bool // file.Local counts too
	known    set  // variables whose methods are known; see [trace.isKnown]
	holders  set  // that have such a value; for a function, it uses one from outside
	filled   set  // holders that a caller may share; see [trace.fill]
	partial  set  // structs with a field that is a holder
	readers  set  // functions that read a file when they are called
	building set  // functions that a build calls

	outsideUsers set // functions for which [trace.usesOutside] is true

	assignments func() assignments

	// only replaces the usual test for a read, and applies outside a build too. It may be nil.
	only func(call *ast.CallExpr, around []ast.Node) bool
}

func newTrace(pkg source, reads Reads) trace {
	declared := namesIn(pkg.files)
	return trace{
		source: pkg, names: declared, counted: reads,
		known: set{}, holders: set{}, filled: set{}, partial: set{}, readers: set{}, building: set{}, outsideUsers: set{},
		assignments: sync.OnceValue(func() assignments { return assignmentsIn(pkg.files, declared) }),
	}
}

func (t trace) grow() {
	for known := -1; known < t.size(); {
		known = t.size()
		inspect(t.files, t.spread)
	}
}

// findBuilding is the part of grow that [trace.inBuild] needs, and takes a fraction of its time.
func (t trace) findBuilding() {
	for known := -1; known < len(t.building); {
		known = len(t.building)
		inspect(t.files, t.spreadToCallee)
	}
}

func (t trace) size() int {
	return len(t.containers) + len(t.holders) + len(t.filled) + len(t.partial) + len(t.readers) + len(t.building) + len(t.outsideUsers)
}

func (t trace) spread(n ast.Node, around []ast.Node) {
	t.spreadToFunctions(n, around)
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			value := n.Rhs[min(i, len(n.Rhs)-1)]
			t.assign(t.of(to, around), value, around)
			t.fillThrough(to, value, around)
			if n.Tok != token.DEFINE {
				t.choose(to, around)
			}
		}
	case *ast.IncDecStmt:
		t.choose(n.X, around)
	case *ast.SendStmt:
		if t.holds(n.Value, around) {
			t.fill(t.of(n.Chan, around))
		}
	case *ast.ValueSpec:
		for i := 0; i < len(n.Names) && len(n.Values) > 0; i++ {
			t.assign(t.of(n.Names[i], around), n.Values[min(i, len(n.Values)-1)], around)
		}
	case *ast.RangeStmt:
		t.assign(t.of(n.Key, around), n.X, around)
		t.assign(t.of(n.Value, around), n.X, around)
	case *ast.KeyValueExpr:
		literal := around[len(around)-1].(*ast.CompositeLit)
		if _, imported := literal.Type.(*ast.SelectorExpr); !imported && lastWord(n.Key) != "" {
			t.assign(name{word: "." + lastWord(n.Key)}, n.Value, around)
		}
	case *ast.UnaryExpr: // as in json.Unmarshal(text, &settings)
		if call, ok := around[len(around)-1].(*ast.CallExpr); ok && n.Op == token.AND {
			t.assign(t.of(n.X, around), call, around)
		}
	case *ast.CallExpr:
		t.spreadByCall(n, around)
	}
}

func (t trace) assign(to name, value ast.Node, around []ast.Node) {
	if t.counted >= Possible && t.isKnown(value, around) {
		t.known[to] = true
	}
	if to.isValue() && (makesContainer(value) || t.returnsContainer(value, around)) {
		t.containers[to] = true
	}
	t.derive(to, value, around)
	t.fillAliased(to, value, around)
}

func (t trace) derive(to name, from ast.Node, around []ast.Node) {
	if to.isValue() && !t.holders[to] && t.holds(from, around) {
		t.holders[to] = true
	}
}

// choose follows a file that decides whether a variable changes.
func (t trace) choose(variable ast.Expr, around []ast.Node) {
	for _, condition := range conditionsAround(around) {
		t.derive(t.of(variable, around), condition, around)
	}
}

func (t trace) spreadByCall(call *ast.CallExpr, around []ast.Node) {
	callees := t.functions[t.of(call.Fun, around)]
	if len(callees) == 0 || t.isKnown(call.Fun, around) {
		t.fillByCall(call, around)
		t.feedCallbacks(call, around)
	}
	t.fillOutside(call, around)
	for _, callee := range callees {
		all := parameters(callee)
		for i := 0; i < len(call.Args) && len(all) > 0; i++ {
			t.assign(all[min(i, len(all)-1)], call.Args[i], around)
		}
	}
}

func (t trace) spreadToCallee(n ast.Node, around []ast.Node) {
	if call, ok := n.(*ast.CallExpr); ok && t.inBuild(around) {
		t.building[t.of(call.Fun, around)] = true
	}
}

func (t trace) spreadToFunctions(n ast.Node, around []ast.Node) {
	t.spreadToCallee(n, around)
	used := t.of(n, around)
	reads, holds := t.reads(n, around), used.in == nil && t.holders[used]
	usesOutside := t.usesOutside(n, around)
	if !reads && !holds && !usesOutside {
		return
	}
	for _, outer := range around {
		function, named := t.ofFunction[outer]
		if named && reads {
			t.readers[function] = true
		}
		if named && usesOutside {
			t.outsideUsers[function] = true
		}
		if named && holds {
			t.holders[function] = true
		}
	}
}

// reads goes by the code of the package's own functions, and by the names of those from other packages.
func (t trace) reads(n ast.Node, around []ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || slices.Contains(t.ignored, call.Lparen) {
		return false
	}
	f, qualified := call.Fun.(*ast.SelectorExpr)
	switch {
	case t.only != nil:
		return t.only(call, around) || !t.isImported(call.Fun, around) && t.readers[t.of(call.Fun, around)]
	case t.uploads && typeName(call.Fun) == "file.Local":
		return true
	case qualified && t.isEmbedded(f.X):
		return false
	case t.counted >= Possible && t.isUnknown(call, around):
		return !slices.ContainsFunc(call.Args, t.isEmbedded)
	case t.isImported(call.Fun, around):
		return IsRead(call) && !slices.ContainsFunc(call.Args, t.isEmbedded)
	}
	return t.readers[t.of(call.Fun, around)]
}

// isEmbedded takes an fs.FS for unknown code, unless it starts as an embed.FS.
func (t trace) isEmbedded(e ast.Expr) bool {
	variable := name{word: lastWord(e)}
	isEmbedFS := func(v name) bool { return typeName(t.types[v]) == "embed.FS" }
	return isEmbedFS(variable) || isEmbedFS(t.copies[variable]) || t.counted == Named && lastWord(t.types[variable]) == "FS"
}

// holds reports whether code names a holder, or reads a file during the build.
func (t trace) holds(code ast.Node, around []ast.Node) (found bool) {
	ast.PreorderStack(code, slices.Clip(around), func(n ast.Node, around []ast.Node) bool {
		if takes(n, "Play") { // a whole recipe is not a value
			return false
		}
		found = found || t.holders[t.of(n, around)] || t.holdsInField(n, around) || t.holdsOutside(n, around) ||
			t.reads(n, around) && (t.only != nil || t.inBuild(around))
		return !found
	})
	return found
}

// inBuild reports whether code runs while a play is built, and not before that or when a step is reached.
func (t trace) inBuild(around []ast.Node) (builds bool) {
	for _, n := range around {
		if signatureOf(n) == nil {
			continue
		}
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
