package filetrace

import (
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// This file computes the paths of a [Cache] or a [PlainRead].

const (
	unknownPart = "\x00" // no path contains it
	maxValues   = 64     // of one expression
	maxDepth    = 6      // of variables that are made from each other
)

// Inputs is what a path may be made of, besides constants and the environment.
type Inputs struct {
	Dir    string                     // that Play.Path starts from
	Fields func(name string) []string // the values that the recipes have in a field

	IsRecipe func(typeName string) bool // only for a [PlainRead]
}

// Paths returns the files that the cache may read. Complete is false if it may read others.
func (c Cache) Paths(in Inputs) (paths []string, complete bool) {
	e := evaluator{assignments: c.assignments, reach: c.reach, changes: c.changes, Inputs: in}
	for _, read := range c.reads {
		call := read.expr.(*ast.CallExpr)
		args := call.Args
		if lastWord(call.Fun) != "ParseFiles" {
			args = args[:min(len(args), 1)]
		}
		for _, arg := range args {
			paths = append(paths, e.path(arg, read.around)...)
		}
	}
	count := len(paths)
	paths = slices.DeleteFunc(paths, func(path string) bool { return strings.ContainsAny(path, unknownPart+"*?[") })
	return paths, len(paths) == count
}

// assignments has the values that each variable and parameter gets anywhere in a package.
type assignments struct {
	names
	values map[name][]located
	open   set // may have others: a zero value, or one from a caller, a pointer or a loop
}

func assignmentsIn(files []*ast.File, declared names) assignments {
	all := assignments{declared, map[name][]located{}, set{}}
	inspect(files, all.add)
	return all
}

func (all assignments) add(n ast.Node, around []ast.Node) {
	assign := func(to name, value ast.Expr) {
		all.values[to] = append(all.values[to], located{value, append(slices.Clone(around), n)})
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			value := n.Rhs[min(i, len(n.Rhs)-1)]
			if n.Tok == token.ADD_ASSIGN {
				value = &ast.BinaryExpr{X: to, Op: token.ADD, Y: value}
			}
			assign(all.of(to, around), value)
		}
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			all.open[all.of(n.X, around)] = true
		}
	case *ast.RangeStmt:
		all.open[all.of(n.Key, around)] = true
		all.open[all.of(n.Value, around)] = true
		if list, ok := n.X.(*ast.CompositeLit); ok {
			for _, element := range list.Elts {
				assign(all.of(n.Value, around), element)
			}
		}
	case *ast.Field: // a parameter or a named result
		for _, id := range n.Names {
			all.open[all.of(id, around)] = true
		}
	case *ast.ValueSpec:
		for _, id := range n.Names[min(len(n.Values), len(n.Names)):] {
			all.open[all.of(id, around)] = true
		}
		for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
			assign(all.of(n.Names[i], around), value)
		}
	case *ast.CallExpr:
		for _, callee := range all.functions[all.of(n.Fun, around)] {
			each := parameters(callee)
			for i := range min(len(each), len(n.Args)) {
				assign(each[i], n.Args[i])
			}
		}
	}
}

type evaluator struct {
	assignments
	reach
	Inputs
	changes []located // see [trace.processChanges]
	within  []name    // the variables that are being evaluated
	strict  bool      // it must not miss a value, so it takes only those that nothing else can set
}

// evaluate returns the texts that an expression may have, at least one.
func (e evaluator) evaluate(expr ast.Expr, around []ast.Node) (texts []string) {
	switch expr := ast.Unparen(expr).(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(expr.Value)
		if err == nil {
			texts = []string{text}
		}
	case *ast.BinaryExpr:
		texts = e.combine([]ast.Expr{expr.X, expr.Y}, around, func(a, b string) string { return a + b })
	case *ast.CallExpr:
		texts = e.call(expr, around)
	case *ast.SelectorExpr:
		receiver := e.of(expr.X, around)
		if e.isReceiver(receiver) && (!e.strict || e.isParameter(receiver, e.of(expr, around))) {
			texts = e.Fields(expr.Sel.Name)
		}
	case *ast.Ident:
		if variable := e.of(expr, around); !e.strict || e.isFixed(variable) {
			texts = e.variable(variable)
		}
	}
	texts = slices.Compact(slices.Sorted(slices.Values(texts)))
	if len(texts) == 0 || len(texts) > maxValues {
		return []string{unknownPart}
	}
	return texts
}

// isParameter reports whether a field is that of a recipe which hrun builds, and keeps the value that the recipe was given.
func (e evaluator) isParameter(receiver, field name) bool {
	build := name{word: ".Build"}
	isRunning := e.ofFunction[receiver.in] == build && !e.called[build] && len(e.values[receiver]) == 0
	return isRunning && e.IsRecipe(lastWord(e.types[receiver])) && len(e.values[field]) == 0 && !e.open[field]
}

// isFixed reports whether a name is a constant, or a local variable whose values are all known.
func (e evaluator) isFixed(v name) bool {
	if v.in != nil {
		return !e.open[v]
	}
	return slices.ContainsFunc(e.values[v], func(value located) bool {
		declaration, is := value.around[1].(*ast.GenDecl)
		return is && declaration.Tok == token.CONST
	})
}

func (e evaluator) variable(v name) (texts []string) {
	if len(e.within) == maxDepth || slices.Contains(e.within, v) {
		return nil
	}
	e.within = append(slices.Clip(e.within), v)
	for _, value := range e.values[v] {
		call, isArgument := value.around[len(value.around)-1].(*ast.CallExpr)
		if isArgument && e.helpers[e.ofFunction[v.in]] && !e.calls[call] { // the helper reads another file there
			continue
		}
		texts = append(texts, e.evaluate(value.expr, value.around)...)
	}
	return texts
}

func (e evaluator) call(call *ast.CallExpr, around []ast.Node) (texts []string) {
	f, qualified := call.Fun.(*ast.SelectorExpr)
	switch {
	case !qualified:
		return nil
	case typeName(f) == "filepath.Join", typeName(f) == "path.Join":
		return e.combine(call.Args, around, func(a, b string) string { return filepath.Join(a, b) })
	case typeName(f) == "os.Getenv" && len(call.Args) == 1:
		for _, key := range e.evaluate(call.Args[0], around) {
			texts = append(texts, e.environment(key)...)
		}
	case typeName(f) == "os.Getwd":
		return []string{"."}
	case f.Sel.Name == "Path" && e.isOfHrun(e.of(f.X, around)):
		return e.combine(call.Args, around, func(_, path string) string { return e.besideSource(path) })
	}
	return texts
}

func (e evaluator) besideSource(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(e.Dir, path)
}

// combine joins each value of an operand to each result so far, starting from "".
func (e evaluator) combine(operands []ast.Expr, around []ast.Node, join func(a, b string) string) []string {
	texts := []string{""}
	for _, operand := range operands {
		var longer []string
		for _, b := range e.evaluate(operand, around) {
			for _, a := range texts {
				joined := unknownPart
				if a != unknownPart && b != unknownPart {
					joined = join(a, b)
				}
				longer = append(longer, joined)
			}
		}
		if len(longer) > maxValues {
			return nil
		}
		texts = longer
	}
	return texts
}
