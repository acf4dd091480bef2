package recipes

import (
	"fmt"
	"os"
	"path/filepath"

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
		return afterCalls{captured.Find(source), captured.FindEffects(source)}
	})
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
	b.pure = effects.None
	if effects.Field == "" {
		return
	}
	b.setter = &program.Setter{
		Key:    identity.Sum(h.within, b.caller.Short(), h.keyOf(b.source)),
		Caller: b.caller, Field: effects.Field, Repeatable: effects.Repeatable,
	}
	outline := program.OutlineOf(h.play.Context())
	outline.Setters = append(outline.Setters, b.setter)
	h.callEarly(b)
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
