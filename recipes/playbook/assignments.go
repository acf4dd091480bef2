package playbook

import (
	"path/filepath"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
)

// assignments records what a Go role has assigned by the time that it adds each step. The play gets
// the values in that order, so a rescue sees those from before the step that has failed.
type assignments struct {
	added []assignment
	last  []ansible.Edit
}

type assignment struct {
	step   program.Caller
	values *ansible.Ranked // nil if they are those of the previous step
}

func (a *assignments) add(step program.Caller, values ansible.Ranked) {
	next := assignment{step: step}
	edits := ansible.Record(nil, values.Assign)
	if !reflect.DeepEqual(edits, a.last) {
		next.values = &values
		a.last = edits
	}
	a.added = append(a.added, next)
}

// before returns the values to assign before each step at which they have changed.
func (a *assignments) before(steps []*program.Step) map[*program.Step]*ansible.Ranked {
	all := map[*program.Step]*ansible.Ranked{}
	rest := a.added
	for s := range program.Walk(steps...) {
		n := 1 + slices.IndexFunc(rest, func(next assignment) bool { return next.step == s.Caller })
		if s.Kind == program.Try {
			continue
		}
		for _, next := range rest[:n] {
			if next.values != nil {
				all[s] = next.values
			}
		}
		rest = rest[n:]
	}
	return all
}

// inputs implements [interp.GoWork.Inputs].
func (b *building) inputs(work *interp.GoWork, among []string) (names []string) {
	for _, f := range b.bound {
		if b.port != nil || f.Assigned() || !slices.Contains(among, f.Name) {
			continue
		}
		uses := b.role.usesIn(slices.Concat(work.Steps, work.Handlers)...)
		if !onlyOverwrite(uses, f) {
			names = append(names, f.Name)
		}
	}
	return names
}

// afterCall records what one call of a function of Host.After assigns.
type afterCall struct {
	assignments
	assigned func() (ansible.Ranked, error) // so far
}

func (b *building) startCall() *afterCall {
	if b.scope == nil { // On has failed
		return &afterCall{assigned: func() (ansible.Ranked, error) { return ansible.Ranked{}, nil }}
	}
	start, _ := b.scope.Rank(b.bound) // an error that lasts shows after the call
	return &afterCall{assigned: func() (ansible.Ranked, error) { return b.scope.AssignedSince(start, b.bound) }}
}

func (c *afterCall) note(step program.Caller) {
	values, err := c.assigned()
	if err == nil { // the end of the call reports it
		c.add(step, values)
	}
}

// mayAssign implements [interp.GoWork.MayAssign].
func (b *building) mayAssign(s *program.Step) (names []string, hasBody bool) {
	if s.Branch.KeepsNothing || s.Caller.InHrun() {
		return nil, true
	}
	at := b.role.placeOf(s)
	b.role.running.Lock()
	defer b.role.running.Unlock()
	fn := b.role.afterFunctions(at.File)[at.Line]
	maySet := func(f decode.FlatField) bool { return fn.MaySet(f.Field.Name) }
	if !fn.Known() {
		uses := b.role.usesIn(s)
		maySet = func(f decode.FlatField) bool {
			awaitsValue := f.Assigned() && f.Value.IsZero() // a task that reads it would fail
			return awaitsValue || slices.ContainsFunc(uses, func(u *fieldUses) bool { return u.setsLate[f.Field.Name] })
		}
	}
	for _, f := range b.bound {
		if maySet(f) {
			names = append(names, f.Name)
		}
	}
	return names, fn.Known()
}

// afterFunctions returns those of a source file by their lines, or none if it cannot be read.
func (r *goRole) afterFunctions(file string) map[int]captured.Function {
	known, ok := r.sources.Load(file)
	if ok {
		return known.(map[int]captured.Function)
	}
	name := filepath.Base(file)
	files := packagefiles.Of(filepath.Dir(file), name).Read()
	functions := captured.Parse(files[name], func() [][]byte { return files.Except(name) }).Functions()
	r.sources.Store(file, functions)
	return functions
}
