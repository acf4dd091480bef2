package captured

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
)

// A helper may call After for its caller, who gives it a callback, a pointer or a value to fill in.
// The effects on those count as the function's own.

// ReachesCallers reports whether the function may set something that only [File.Through] finds.
func (fn Function) ReachesCallers() bool {
	b := fn.body
	return fn.Field == "" && (b == nil || b.callsBack || b.passesOn || len(b.targets) > 0)
}

// Through adds the effects on what the call at a line has passed on to the function. Running has the
// other lines of the file that are on the stack.
func (f *File) Through(fn Function, line int, running []int) Function {
	call, around := f.callAt(line)
	if call == nil {
		return fn
	}
	given := arguments{file: f, declaration: around[1], running: running, seen: map[string]bool{}}
	given.add(call, around)
	helper := cmp.Or(fn.body, &body{callsBack: true, passesOn: true})
	b := f.newBody(call, around)
	if helper.callsBack {
		b.readCallbacks(given, helper)
	}
	if helper.passesOn || slices.ContainsFunc(helper.targets, func(t target) bool { return t.inside }) {
		for _, e := range given.addresses {
			b.set(e, false)
		}
	}
	build, run := f.usesFor(slices.Concat(b.targets, helper.targets))
	build, run = build.seenBy(b), run.seenBy(b)
	b.fill(given.values, helper.targets, build)
	outer := b.function(build, run, false)
	fn.Untouched = fn.Untouched && !build.altersAny()
	fn.AddsUp = fn.AddsUp || outer.AddsUp
	fn.UsesUp = fn.UsesUp || outer.UsesUp
	fn.Waits = fn.Waits || outer.Waits
	fn.Doubles = fn.Doubles || outer.Doubles
	fn.Lasts = fn.Lasts && b.lastsThrough(helper, given, build)
	fn.MayLast = fn.MayLast && b.lastsThrough(helper, given, build.unguarded())
	fn.SetsLocal = fn.SetsLocal || outer.SetsLocal
	fn.FillsKept = fn.FillsKept || outer.FillsKept
	fn.Collects = fn.Collects || len(b.parts) > 0 && outer.Collects
	fn.Idle = fn.Idle && outer.Idle
	fn.MayKeepHost = fn.Idle && (fn.MayKeepHost || helper.callsBack && b.passesHolder())
	fn.None = fn.None && outer.None
	fn.reset = fn.reset || len(build.calls) > 0 || f.resets(b.build, build) || slices.ContainsFunc(slices.Concat(b.targets, helper.targets), build.resets)
	late := cmp.Or(outer.Late, outer.LateField)
	switch {
	case late == "":
	case fn.reset || outer.Field == "" || b.repeats(fn): // a guess must not cost the program its results
		fn.Late = late
	default:
		fn.Effects = Effects{Collects: fn.Collects || outer.Collects, Field: outer.Field, Once: outer.Once, OnceIn: outer.OnceIn}
		fn.Late, fn.LateField = outer.Late, outer.LateField
	}
	return fn
}

// repeats reports whether another call of the helper may reach the program, or add to something that it keeps.
func (b *body) repeats(helper Function) bool {
	if b.callsBack || helper.body == nil {
		return b.callsBack
	}
	fresh := len(b.targets) <= len(b.locals) // each build gives it new values
	addsToKept := func(t target) bool {
		given := t.holder == "" && t.inside || slices.ContainsFunc(b.targets, func(own target) bool { return own.name == t.name })
		return t.addsUp && !(fresh && given)
	}
	return helper.body.callsBack && len(b.parts) == 0 || slices.ContainsFunc(helper.body.targets, addsToKept)
}

// callAt returns the outermost call whose arguments begin on a line, or nil, and the path to it.
func (f *File) callAt(line int) (found *ast.CallExpr, path []ast.Node) {
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, around []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if ok && found == nil && f.lineOf(call.Lparen) == line {
			found, path = call, slices.Clone(around)
		}
		return found == nil
	})
	return found, path
}

// arguments is what a call passes on, also in its receiver, in literals, and in the values of variables.
type arguments struct {
	callbacks []*ast.FuncLit
	addresses []ast.Expr // without the &
	values    []ast.Expr // variables and fields

	file        *File
	declaration ast.Node
	running     []int
	seen        map[string]bool
}

func (a *arguments) add(e ast.Expr, around []ast.Node) {
	ast.PreorderStack(e, around, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			first, last := a.file.lineOf(n.Pos()), a.file.lineOf(n.End())
			running := builds(n.Type) && slices.ContainsFunc(a.running, func(line int) bool { return first <= line && line <= last })
			if running {
				return first == last // it may have the call that is meant
			}
			if !runsAtOnce(around) {
				a.callbacks = append(a.callbacks, n)
			}
			return false
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				a.addresses = append(a.addresses, n.X)
			}
		case *ast.Ident, *ast.SelectorExpr:
			a.addValue(n.(ast.Expr), around)
		}
		return true
	})
}

func (a *arguments) addValue(e ast.Expr, around []ast.Node) {
	switch parent := around[len(around)-1].(type) {
	case *ast.CallExpr:
		if parent.Fun == e {
			return
		}
	case *ast.SelectorExpr:
		if parent.Sel == e {
			return
		}
	case *ast.KeyValueExpr:
		if parent.Key == e {
			return
		}
	}
	a.values = append(a.values, e)
	id, plain := e.(*ast.Ident)
	if !plain || a.seen[id.Name] {
		return
	}
	a.seen[id.Name] = true
	for _, value := range valuesOf(id.Name, a.declaration) {
		if value != nil {
			a.add(value, slices.Clone(around))
		}
	}
}

// readCallbacks reads the literals and the named functions among the arguments.
func (b *body) readCallbacks(given arguments, helper *body) {
	for _, callback := range given.callbacks {
		if !helper.parts[callback] {
			b.read(callback)
		}
	}
	for _, e := range given.values {
		if !b.declared[nameOf(e)] && b.file.declarationOf(e) != nil {
			b.readCallee(&ast.CallExpr{Fun: e})
		}
	}
	if len(b.parts) == 0 && len(b.call.Args) > 0 && helper.file != nil { // a callback usually comes last
		b.noteMethod(b.call.Args[len(b.call.Args)-1])
	}
}

// fill sets the fields and elements of values that a helper may set under other names, if the build reads them.
func (b *body) fill(values []ast.Expr, targets []target, build uses) {
	for _, value := range values {
		for _, t := range targets {
			var field ast.Expr = &ast.SelectorExpr{X: value, Sel: ast.NewIdent(t.name)}
			element := &ast.IndexExpr{X: value}
			if t.inside {
				field = &ast.IndexExpr{X: field}
			}
			switch {
			case t.holder != "" && build.isRead(placeOf(field)):
				b.set(field, false)
			case t.inside && build.isRead(placeOf(element)) && b.isContainer(value):
				b.set(element, false)
			}
		}
	}
}

// isContainer reports whether the declaration makes a value as a map or pointer, or has it as a field.
func (b *body) isContainer(value ast.Expr) bool {
	id, plain := value.(*ast.Ident)
	if !plain {
		return !slices.Contains(b.hosts, rootOf(value))
	}
	values := valuesOf(id.Name, b.declaration)
	return len(values) > 0 && isNew(values) && !slices.ContainsFunc(values, isStruct)
}

// isStruct reports whether a value is a literal of a named type, or the address of one.
func isStruct(e ast.Expr) bool {
	literal, ok := withoutAddress(e).(*ast.CompositeLit)
	return ok && nameOf(literal.Type) != ""
}
