package scope

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// Difference says how two uses of a task differ. The names are those of variables, and sorted.
type Difference struct {
	Certain  []string // they give a template of the task another result
	Possible []string // they may do so, but only the run can tell
}

// Use is what one use of a task has given it.
type Use struct {
	Vars  vars.Ranked
	Given Snapshot // from the time of the use, which may be before Vars were read
}

// Snapshot identifies the values of fields, by name.
type Snapshot map[string]string

// SnapshotOf evaluates nothing, so it has no effects.
func SnapshotOf(fields []decode.FlatField) Snapshot {
	sums := Snapshot{}
	for _, f := range fields {
		if !f.Assigned() {
			sums[f.Name] = stepid.Of(f.Value.Interface()).Sum()
		}
	}
	return sums
}

// overwritten returns the fields that two uses have given different values, but that are equal by now.
func overwritten(a, b Use) (names []string) {
	for name, sum := range a.Given {
		if other, has := b.Given[name]; has && other != sum && definition(a.Vars, name) == definition(b.Vars, name) {
			names = append(names, name)
		}
	}
	return names
}

// Compare evaluates the templates of a task with the variables of two uses. Source is the task's YAML.
// Assigned variables do not count, since the host has only their latest values.
func (s *Scope) Compare(t *project.Task, source value.Node, earlier, later Use) (d Difference) {
	a, b := earlier.Vars, later.Vars
	lost := overwritten(earlier, later)
	differing := slices.Concat(otherDefinitions(a, b), lost)
	// These modules evaluate templates or expressions themselves.
	if slices.Contains([]string{"assert", "debug", "include_role", "include_tasks", "template"}, t.Module) {
		d.Possible = slices.Clone(differing)
	}
	if t.Loop != nil && t.Loop.Lookup == "template" {
		d.Possible = slices.Clone(differing)
	}
	for _, n := range templatesOf(t, source) {
		mentioned := s.mentioned(n, a)
		maps.Copy(mentioned, s.mentioned(n, b))
		if mentioned["lookup"] || mentioned["query"] || mentioned["q"] || mentioned["vars"] { // it may read any variable, or have effects
			d.Possible = append(d.Possible, differing...)
			continue
		}
		names := slices.DeleteFunc(slices.Clone(differing), func(name string) bool { return !mentioned[name] })
		if len(names) == 0 {
			continue
		}
		first, again, second := s.try(t, n, a), s.try(t, n, a), s.try(t, n, b)
		switch {
		case first.provisional || second.provisional || !jinja.Equal(first.value, again.value):
			d.Possible = append(d.Possible, names...)
		case !jinja.Equal(first.value, second.value):
			d.Certain = append(d.Certain, names...)
		case first.readsOthers || second.readsOthers: // a task may set those
			d.Possible = append(d.Possible, names...)
		case slices.ContainsFunc(lost, func(name string) bool { return mentioned[name] }):
			d.Possible = append(d.Possible, names...)
		}
	}
	return Difference{sortedOnce(d.Certain), sortedOnce(d.Possible)}
}

func (s *Scope) mentioned(n value.Node, r vars.Ranked) map[string]bool {
	names := map[string]bool{}
	s.View(r).Mention(names, n, false)
	return names
}

// trial is what a template of a task gives before the run.
type trial struct {
	value       any
	provisional bool // it has failed or may vary, or has read a variable that only the run can set
	readsOthers bool // than the values from Go
}

func (s *Scope) try(t *project.Task, n value.Node, r vars.Ranked) (result trial) {
	view := s.View(r)
	view.Observe(func(read vars.Access) {
		_, fromGo := r.Locals.Lookup(read.Name)
		result.readsOthers = result.readsOthers || !fromGo
		result.provisional = result.provisional || read.Missing || isLoopVariable(t, read.Name)
	})
	var err error
	result.value, err = view.Value(n)
	result.provisional = result.provisional || err != nil || view.Marks().Has(vars.Varies)
	return result
}

func sortedOnce(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// otherDefinitions returns the variables of which two uses say different things. A name may be repeated.
func otherDefinitions(a, b vars.Ranked) (names []string) {
	for _, r := range []vars.Ranked{a, b} {
		for name := range r.Locals.All {
			names = append(names, name.(string))
		}
		for _, e := range slices.Concat(r.Vars.Pairs, r.Defaults.Pairs) {
			names = append(names, e.Key)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return definition(a, name) == definition(b, name) })
}

func definition(r vars.Ranked, name string) string {
	local, _ := r.Locals.Lookup(name)
	fixed, _ := r.Vars.Get(name)
	standard, _ := r.Defaults.Get(name)
	return inputs.Fingerprint(value.Node{Kind: value.List, Items: []value.Node{vars.Written(local), fixed, standard}}.At(value.Place{}))
}

func isLoopVariable(t *project.Task, name string) bool {
	if t.Loop == nil {
		return false
	}
	if t.Loop.Var != nil {
		return name == t.Loop.Var.Text
	}
	return name == "item"
}

// templatesOf returns the scalars of a task, and its conditions as templates.
func templatesOf(t *project.Task, source value.Node) (all []value.Node) {
	for _, n := range slices.Concat(t.When, t.ChangedWhen, t.FailedWhen, t.Until) {
		if n.Kind == value.Text && !jinja.IsTemplate(n.Text) {
			n.Text = "{{ " + n.Text + " }}"
			all = append(all, n)
		}
	}
	return appendScalars(all, source)
}

func appendScalars(all []value.Node, n value.Node) []value.Node {
	for _, item := range n.Items {
		all = appendScalars(all, item)
	}
	for _, e := range n.Pairs {
		all = appendScalars(all, e.Value)
	}
	if n.Kind < value.List {
		all = append(all, n)
	}
	return all
}
