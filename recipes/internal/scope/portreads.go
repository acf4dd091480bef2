package scope

import (
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
)

// A role evaluates a variable in each task that reads it, and a port evaluates all of them at its start.

// judgeByReads corrects the faults of each binding by where the port's source reads its field.
func (s *Scope) judgeByReads(r vars.Ranked, all []*binding, faults [][]decode.Fault) {
	if !s.exact || s.Incomplete {
		return
	}
	source := portsource.Of(s.build, s.at.File)
	if source == nil {
		for i, b := range all {
			if faults[i] == nil {
				s.watchForLoop(r, b)
			}
		}
		return
	}
	view := s.View(r)
	values := map[string]any{}
	for i, b := range all {
		n, _, _ := view.Declaration(b.field.Name) // its error is among the faults
		mayChange := n.HasTemplate() && source.Reads("Rebind")
		if kind := b.field.Value.Type(); faults[i] == nil && !mayChange && (kind == reflect.TypeFor[bool]() || kind == reflect.TypeFor[string]()) {
			values[b.field.Field.Name] = b.field.Value.Interface()
		}
	}
	for i, b := range all {
		loops, reached := source.Reach(b.field.Field.Name, values)
		switch {
		case faults[i] == nil && loops != nil:
			faults[i] = s.readsLoopVariable(r, b, loops)
		case s.old != nil && !reached && b.inexact: // newer ports have deferred fields for this
			faults[i] = nil
		}
	}
}

// loopWatch is for a field whose template reads item, in a port without its source. That is correct
// outside a loop, so it is refused only once the running code has shown one.
type loopWatch struct {
	faults []error
	needed map[[64]uintptr]bool // the call stacks of [Scope.Need]
}

func (s *Scope) watchForLoop(r vars.Ranked, b *binding) {
	faults := s.readsLoopVariable(r, b, []string{"item"})
	if faults == nil {
		return
	}
	if _, defined, _ := s.View(r).Var("item"); defined { // it is not that of the role's own loop
		return
	}
	b.loop = &loopWatch{b.errors(faults), map[[64]uintptr]bool{}}
	if !b.field.Deferred() {
		s.warnOfLoop(b)
	}
}

// neededInLoop returns the faults of a watched field if the same call has needed it before.
func (s *Scope) neededInLoop(b *binding) []error {
	if b.loop == nil {
		return nil
	}
	var stack [64]uintptr
	runtime.Callers(0, stack[:])
	if b.loop.needed[stack] && !program.Built(s.build) { // later, hrun itself may repeat a call
		return b.loop.faults
	}
	b.loop.needed[stack] = true
	s.warnOfLoop(b)
	return nil
}

func (s *Scope) warnOfLoop(b *binding) {
	program.PlayOf(s.host).Warn("%s", warning.AnsibleDifference.Labelf("the template of %s reads item, so its value is wrong if the Go code "+
		"reads it in a loop; deploy the role's source with the program, so that hrun can tell", b.field.Name))
}

var wordStart = lazyregexp.New(`([a-z0-9])([A-Z])`)

// readsLoopVariable returns a fault if the site's template for a field reads one of these variables,
// which have their Go names.
func (s *Scope) readsLoopVariable(r vars.Ranked, b *binding, loops []string) []decode.Fault {
	f := b.field
	n, _, _ := s.View(r).Declaration(f.Name) // it has just been bound
	if !n.HasTemplate() || reflect.DeepEqual(n, b.node) || decode.IsYAML(f.Value.Type()) || f.Assigned() {
		return nil
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(loops))) {
		name = strings.ToLower(wordStart().ReplaceAllString(name, "${1}_$2"))
		item := jinja.Unknown{Cause: "the loop variable " + name}
		r.Locals = jinja.DictOf(name, item)
		_, err := s.View(r).Final(f.Name, n)
		if read, ok := errors.AsType[jinja.Unknown](err); ok && read.Cause == item.Cause {
			cause := fmt.Errorf("its template reads %s, but the Go code evaluates it before the loop; run the tasks that read it with playbook.Task", name)
			return []decode.Fault{{Place: n.Place, Cause: cause}}
		}
	}
	return nil
}
