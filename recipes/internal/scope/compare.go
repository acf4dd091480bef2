package scope

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Difference says how two uses of a task differ. The names are those of variables, and sorted.
type Difference struct {
	Certain  []string // they give a template of the task another result
	Possible []string // they may do so, but only the run can tell
}

// Compare evaluates the templates of a task with the variables of two uses. Source is the task's YAML.
// Assigned variables do not count, since the host has only their latest values.
func (s *Scope) Compare(t *project.Task, source value.Node, a, b vars.Ranked) (d Difference) {
	differing := slices.DeleteFunc(otherDefinitions(a, b), func(name string) bool { return hides(t, name) })
	if slices.Contains([]string{"template", "include_tasks", "include_role"}, t.Module) {
		d.Possible = slices.Clone(differing)
	}
	first, second := s.View(a), s.View(b)
	for _, n := range templatesOf(t, source) {
		mentioned := map[string]bool{}
		for _, view := range []*vars.View{first, second} {
			own := map[string]bool{}
			view.Mention(own, n, false)
			maps.Copy(mentioned, own)
		}
		names := slices.DeleteFunc(slices.Clone(differing), func(name string) bool { return !mentioned[name] })
		if len(names) == 0 {
			continue
		}
		hasEffects := mentioned["lookup"] || mentioned["query"] || mentioned["q"]
		if hasEffects || mentioned["random"] || mentioned["now"] {
			d.Possible = append(d.Possible, names...)
			continue
		}
		x, errFirst := first.Value(n)
		y, errSecond := second.Value(n)
		if errFirst != nil || errSecond != nil {
			d.Possible = append(d.Possible, names...)
		} else if !jinja.Equal(x, y) {
			d.Certain = append(d.Certain, names...)
		}
	}
	return Difference{sortedOnce(d.Certain), sortedOnce(d.Possible)}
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

// hides reports whether a task's loop sets a variable.
func hides(t *project.Task, name string) bool {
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
