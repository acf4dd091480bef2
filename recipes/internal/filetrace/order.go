package filetrace

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// This file finds the order of a recipe's reads and stages.

// Order says which work of a package asks for the files that some stages have made.
type Order struct {
	Early map[string]bool // by file: its package may read something before it has added those

	HasFile    map[Call]bool // like [Calls], but file.Local counts too
	InReader   map[Call]bool // in a role or a helper that may read something
	MayRestore map[Call]bool // with a function that adds a cleanup or delegates
}

// OrderAfter returns the order for a number of stages, at least 1. It takes the same sources as [Calls].
func OrderAfter(sources map[string][]byte, stages int) Order {
	o := Order{Early: map[string]bool{}, HasFile: map[Call]bool{}, InReader: map[Call]bool{}, MayRestore: map[Call]bool{}}
	for _, pkg := range parse(sources) {
		named, t := newTrace(pkg, Named), newTrace(pkg, Possible)
		named.uploads, t.uploads = true, true
		named.grow()
		t.grow()
		maps.Copy(o.HasFile, named.calls())
		early := t.readsBefore(stages)
		for _, file := range t.files {
			o.Early[t.callAt(file.Pos(), false).File] = early
		}
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return
			}
			at := t.callAt(call.Lparen, isAfter(call))
			o.InReader[at] = !slices.ContainsFunc(around, t.isRecipe) && t.readers[t.ofFunction[around[1]]]
			if at.After && t.mayRestore(call.Args[1], around, set{}) {
				o.MayRestore[at] = true
			}
		})
	}
	return o
}

// readsBefore reports whether a read may precede the end of a stage. It ignores where the value goes, since the
// trace can lose it.
func (t trace) readsBefore(stage int) bool {
	reached := map[ast.Node]bool{}
	for recipe, ends := range t.stageEnds() {
		code := span{from: recipe.Pos(), to: recipe.End()}
		maps.Copy(reached, t.reachOf(code).calls)
		if stage <= len(ends) {
			code.to = ends[stage-1]
		}
		if len(t.reachOf(code).calls) > 0 {
			return true
		}
	}
	// Any stage may call a role, which may keep a file in a field or a package variable.
	ofRoles := t.limitedTo(func(call *ast.CallExpr, around []ast.Node) bool {
		return !reached[call] && t.reads(call, around) && t.inBuild(around)
	})
	return slices.ContainsFunc(slices.Collect(maps.Keys(ofRoles.holders)), func(holder name) bool { return holder.in == nil })
}

// mayRestore also looks into the functions that the code names.
func (t trace) mayRestore(code ast.Node, outer []ast.Node, seen set) (found bool) {
	ast.PreorderStack(code, slices.Clip(outer), func(n ast.Node, around []ast.Node) bool {
		if member, ok := n.(*ast.SelectorExpr); ok {
			found = found || slices.Contains([]string{"Always", "Delegated", "DoOn", "On", "Rescue", "Rollback"}, member.Sel.Name)
		}
		if used := t.of(n, around); !seen[used] {
			seen[used] = true
			found = found || slices.ContainsFunc(t.functions[used], func(f ast.Node) bool { return t.mayRestore(f, around, seen) })
		}
		return !found
	})
	return found
}

// ListedAfter returns the calls that get a directory's entries, if the function that has a call lists them after it.
func ListedAfter(sources map[string][]byte, earlier Call) map[Call]bool {
	calls := map[Call]bool{}
	for _, pkg := range parse(sources) {
		t := newTrace(pkg, Named).limitedTo(func(call *ast.CallExpr, _ []ast.Node) bool {
			return slices.Contains([]string{"Glob", "ReadDir", "Walk", "WalkDir"}, lastWord(call.Fun))
		})
		var rest span
		inspect(t.files, func(n ast.Node, around []ast.Node) {
			if call, ok := n.(*ast.CallExpr); ok && t.callAt(call.Lparen, false) == earlier {
				rest = span{from: call.End(), to: around[1].End()}
			}
		})
		later := t.limitedTo(func(call *ast.CallExpr, around []ast.Node) bool { return rest.contains(call) && t.reads(call, around) })
		maps.Copy(calls, later.calls())
	}
	return calls
}

// stagesBeforeUse returns how many stages precede the first use of a file in any recipe, or 0 if there is no use.
func (t trace) stagesBeforeUse() int {
	recipes := t.stageEnds()
	var counts []int
	inspect(t.files, func(n ast.Node, around []ast.Node) {
		i := slices.IndexFunc(around, t.isRecipe)
		if i >= 0 && (t.holders[t.of(n, around)] || t.reads(n, around)) {
			count, _ := slices.BinarySearch(recipes[around[i]], n.Pos())
			counts = append(counts, count)
		}
	})
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(counts)
}

// stageEnds returns the ends of the calls that always add a stage, for each recipe.
func (t trace) stageEnds() map[ast.Node][]token.Pos {
	ends := map[ast.Node][]token.Pos{}
	inspect(t.files, func(n ast.Node, around []ast.Node) {
		if t.isRecipe(n) && !slices.ContainsFunc(around, t.isRecipe) {
			ends[n] = t.stageEndsIn(n, around)
		}
	})
	return ends
}

// isRecipe reports whether a node is a function that builds a play, other than as a helper.
func (t trace) isRecipe(n ast.Node) bool {
	function, named := t.ofFunction[n]
	return takes(n, "Play") && (!named || function.word == ".Build" || !t.called[function])
}

// stageEndsIn repeats the end of a helper's call for each of its stages.
func (t trace) stageEndsIn(function ast.Node, outer []ast.Node) (ends []token.Pos) {
	ast.PreorderStack(function, slices.Clip(outer), func(n ast.Node, around []ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			ends = append(ends, slices.Repeat([]token.Pos{call.End()}, t.stagesOf(call, around))...)
		}
		_, isBlock := n.(*ast.BlockStmt)
		return !isBlock || around[len(around)-1] == function // an inner block may not run
	})
	slices.Sort(ends)
	return ends
}

func (t trace) stagesOf(call *ast.CallExpr, around []ast.Node) int {
	f, qualified := call.Fun.(*ast.SelectorExpr)
	onPlay := qualified && lastWord(t.types[t.of(f.X, around)]) == "Play"
	if onPlay && (f.Sel.Name == "On" || strings.HasPrefix(f.Sel.Name, "Stage")) {
		return 1
	}
	callees := t.functions[t.of(call.Fun, around)]
	if len(callees) != 1 || !takes(callees[0], "Play") || slices.Contains(around, callees[0]) || mayReturnEarly(callees[0]) {
		return 0
	}
	return len(t.stageEndsIn(callees[0], around))
}

// mayReturnEarly reports whether a function has "return" or "return nil" in an inner block.
func mayReturnEarly(function ast.Node) (early bool) {
	ast.PreorderStack(function, nil, func(n ast.Node, around []ast.Node) bool {
		if r, ok := n.(*ast.ReturnStmt); ok && len(around) > 2 && functionAround(around) == function {
			early = early || len(r.Results) == 0 || lastWord(r.Results[len(r.Results)-1]) == "nil"
		}
		return !early
	})
	return early
}
