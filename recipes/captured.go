package recipes

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/identity"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// afterCalls is what a source file shows of its calls of [Host.After], by line.
type afterCalls struct {
	reads   map[int]captured.Read
	effects map[int]captured.Effects
}

func (p *Play) afterCallsIn(file string) afterCalls {
	return program.PerBuild(p.Context(), file, func() afterCalls {
		dir := program.SourceDir(p.Context(), p.Inventory, file)
		source, _ := os.ReadFile(filepath.Join(dir, filepath.Base(file))) // a program may run without its source
		siblings := func() [][]byte { return siblingsOf(dir, filepath.Base(file)) }
		return afterCalls{captured.Find(source), captured.FindEffects(source, siblings)}
	})
}

// siblingsOf returns the other Go files of a directory, without tests and those that cannot be read.
func siblingsOf(dir, file string) (sources [][]byte) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		name := e.Name()
		if name != file && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			source, _ := os.ReadFile(filepath.Join(dir, name))
			sources = append(sources, source)
		}
	}
	return sources
}

// checkCaptured fails the build if that reads a local variable which the branch's function sets. Whether it
// reads a field only shows during the run; see [program.Setter].
func (h *Host) checkCaptured(b *branch) {
	file, line := b.caller.Position()
	calls := h.play.afterCallsIn(file)
	if read, found := calls.reads[line]; found {
		h.AddError(fmt.Errorf("%s: line %d reads %s before this function of After has set it; add that work inside the function, or use Play.Result in a later stage",
			b.caller.Short(), read.Line, read.Name))
	}
	effects := calls.effects[line]
	effects.Once = effects.Once || pointsTo(h.play.recipe, effects.OnceIn)
	b.effects = effects
	if effects.Field == "" {
		return
	}
	b.setter = &program.Setter{
		Key:    identity.Sum(h.within, b.caller.Short(), h.keyOf(b.source)),
		Caller: b.caller, Field: effects.Field, Repeatable: !effects.Once,
	}
	outline := program.OutlineOf(h.play.Context())
	outline.Setters = append(outline.Setters, b.setter)
	h.callEarly(b)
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

// callEarly calls the function of a setter if the build has been given its result.
func (h *Host) callEarly(b *branch) {
	fact, known := h.play.known[program.PastHost][b.setter.Key]
	if !known || h.frame != nil { // a frame would keep the tasks in YAML that it adds
		return
	}
	parsed, _ := program.ParseResult(fact) // the function has had this result, so it is valid and whole
	r, _ := resultOf(b.of, parsed)
	defer func() { _ = recover() }() // it may need what the rest of the build sets
	_, _, _ = h.expand(b, r, nil)    // the run has reported any error
}
