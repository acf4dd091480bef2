package filetrace

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// This file finds the order of a recipe's reads and stages. If in doubt, it takes a read for the earlier one.

// ReadsAfter is like [Calls], but also counts file.Local. A call maps to true if its files are all read after the
// recipe has added a number of stages, at least 1. It maps to false if it may have one from before that.
func ReadsAfter(sources map[string][]byte, stages int) map[Call]bool {
	late := map[Call]bool{}
	for _, pkg := range parse(sources) {
		named, possible := newTrace(pkg, Named), newTrace(pkg, Possible)
		named.uploads, possible.uploads = true, true
		named.grow()
		possible.grow()
		maps.Copy(late, named.calls())
		for call := range possible.before(stages).calls() {
			late[call] = false
		}
	}
	return late
}

// before returns a trace of the reads that may precede the end of a stage, which is counted from 1.
func (t trace) before(stage int) trace {
	recipes := t.stageEnds()
	if len(recipes) == 0 {
		return t
	}
	early, reached := map[ast.Node]bool{}, map[ast.Node]bool{}
	for recipe, ends := range recipes {
		code := span{from: recipe.Pos(), to: recipe.End()}
		maps.Copy(reached, t.reachOf(code).calls)
		if stage <= len(ends) {
			code.to = ends[stage-1]
		}
		maps.Copy(early, t.reachOf(code).calls)
	}
	return t.limitedTo(func(call *ast.CallExpr, around []ast.Node) bool {
		if reached[call] {
			return early[call]
		}
		// Any stage may call a role, but one with late work belongs to a later stage.
		return t.reads(call, around) && t.inBuild(around) && !addsLateWork(around[1])
	})
}

func addsLateWork(declaration ast.Node) bool {
	for n := range ast.Preorder(declaration) {
		if takes(n, "Result") || takes(n, "Answer") {
			return true
		}
	}
	return false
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
