package recipes

import (
	"cmp"
	"fmt"
	"reflect"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// sourceFile is what a file shows of its calls of [Host.After], by line.
type sourceFile struct {
	*captured.File
	reads     map[int]captured.Read
	functions map[int]captured.Function
	shared    map[int]captured.Shared
}

func (p *Play) sourceFile(file string) sourceFile {
	return program.PerJob(p.Context(), file, func() sourceFile {
		text := p.readSource(file)
		f := captured.Parse(text.own(), text.siblings)
		return sourceFile{f, f.Reads(), f.Functions(), f.Shared()}
	})
}

// sourceOf returns the zero value for a method of another package, since the source may have a namesake of that.
func (p *Play) sourceOf(b *branch) captured.Function {
	if b.isForeign {
		return captured.Function{}
	}
	file, line := b.caller.Position()
	return p.sourceFile(file).functions[line]
}

// afterFunction is a function of [Host.After], and the call that has given it what it sets.
type afterFunction struct {
	captured.Function
	caller program.Caller
}

// afterFunction returns that of the call of After that is under way.
func (p *Play) afterFunction(b *branch) afterFunction {
	fn := afterFunction{p.sourceOf(b), b.caller}
	if !fn.ReachesCallers() {
		return fn
	}
	stack := program.UserStack()
	return program.PerJob(p.Context(), stack, func() afterFunction {
		running := map[string][]int{}
		for _, c := range stack {
			if c == 0 || !fn.ReachesCallers() {
				break
			}
			file, line := c.Position()
			through := p.sourceFile(file).Through(fn.Function, line, running[file])
			if through.Field != fn.Field || through.Late != fn.Late {
				fn.caller = c
			}
			fn.Function = through
			running[file] = append(running[file], line)
		}
		return fn
	})
}

const afterHint = "add that work inside the function, or use Play.Result in a later stage"

// checkCaptured looks for a build that reads what the branch's function sets. Mostly, only a comparison
// during the run can tell; see [program.Setter]. Where there can be none, the source decides.
func (h *Host) checkCaptured(b *branch) {
	fn := h.play.afterFunction(b)
	fn.Once = fn.Once || pointsTo(h.play.recipe, fn.OnceIn)
	b.effects, b.usesUp = fn.Effects, fn.UsesUp
	inPlaybook := program.BuildOf(h.play.Context()).OrderScope != ""
	callable := !inPlaybook && !fn.Waits && (h.frame == nil || fn.Idle) // a frame would keep the tasks in YAML that it adds
	compared := (fn.Field != "" || fn.Late != "" && (fn.SetsLocal || !fn.Lasts)) && callable && !fn.Once

	file, line := b.caller.Position()
	read, certain := h.play.sourceFile(file).reads[line]
	switch {
	case certain && (!read.HasDefault || !compared || fn.Field == ""):
		h.AddError(fmt.Errorf("%s: line %d reads %s before this function of After has set it; %s", b.caller.Short(), read.Line, read.Name, afterHint))
	case !compared && fn.Late != "", !callable && fn.LateField != "":
		h.play.Warn("%s", warning.AfterVariable.Labelf("%s: a function of After may set %s, which the build reads before that; if a task needs the new value, %s",
			fn.caller.Short(), cmp.Or(fn.Late, fn.LateField), afterHint))
	}

	outline := program.OutlineOf(h.play.Context())
	outline.MayReset = outline.MayReset || !fn.Untouched
	outline.LacksSource = outline.LacksSource || !fn.Known()
	b.function = h.newAfterFunc(b, fn.Function)
	b.previews = fn.Known() && !fn.Idle && !fn.Collects && !fn.SetsLocal && !h.section.cleansUp()
	fn.Field = cmp.Or(fn.Field, fn.Late) // a value that outlives the build shows without another call
	if fn.Field != "" {
		b.setter = &program.Setter{Key: stepid.Sum(h.setterKey(b), fn.caller.Short()), Caller: fn.caller, Field: fn.Field, Repeatable: compared}
		outline.Setters = append(outline.Setters, b.setter)
		h.callEarly(b, b.setter.Key)
	}
}

func (h *Host) setterKey(b *branch) string {
	return stepid.Sum(b.within, b.caller.Short(), h.keyOf(b.source))
}

// pointsTo reports whether a recipe, or a variant of it, is a pointer to the named type. It is false for
// one from [Bind], which each build copies.
func pointsTo(r Recipe, typeName string) bool {
	if variants, ok := r.(perHost); ok {
		r = variants.Recipes[0]
	}
	t := reflect.TypeOf(r)
	return typeName != "" && t != nil && t.Kind() == reflect.Pointer && t.Elem().Name() == typeName
}

// callEarly calls the function of a setter, and those of its nested branches, if the build has been given their results.
func (h *Host) callEarly(b *branch, key string) {
	given := func(key string) (program.Result, bool) {
		fact, known := h.play.known[program.PastHost][key]
		r, err := program.ParseResult(fact)
		return r, known && err == nil
	}
	if r, known := given(key); known {
		h.callAgain(b, r, func(nested *branch) (program.Result, bool) { return given(h.setterKey(nested)) })
	}
}
