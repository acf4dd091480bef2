package interp

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// unstable has the marks of a value that the next run may not get, although the project is the same.
const unstable = vars.Result | vars.Varies

// isPlace reports whether a parameter is the path that a module works on, if its value is absolute.
func isPlace(param string) bool {
	return slices.Contains([]string{"dest", "path", "name", "destfile", "creates", "link"}, param)
}

// isNaming reports whether a parameter decides what a module works on, as opposed to what it makes of that.
func isNaming(param string) bool {
	return isPlace(param) ||
		slices.Contains([]string{"src", "url", "repo", "user", "file", "filename", "cron_file", "sysctl_file", "tasks_from"}, param)
}

// namingArguments returns those arguments of a task as they are written. One without a key is a template
// of several.
func namingArguments(t *project.Task) (all []value.Entry) {
	for _, args := range t.Args {
		if args.Kind != value.Mapping {
			all = append(all, value.Entry{Value: args})
		}
		for _, e := range args.Pairs {
			if isNaming(e.Key) || e.Key == project.FreeForm && t.Module == "include_tasks" {
				all = append(all, e)
			}
		}
	}
	return all
}

// writtenKey returns the key of a task's module and its naming arguments, as they are written.
func writtenKey(t *project.Task) prune.Key {
	var parts []string
	for _, e := range namingArguments(t) {
		parts = append(parts, e.Key+"="+e.Value.Text)
	}
	slices.Sort(parts)
	return prune.KeyOf(append(parts, "written", t.Module)...)
}

// naming is what the naming arguments of one call come to.
type naming struct {
	key     prune.Key
	name    string   // the argument "name" or "user"
	places  []string // absolute, or with a wildcard for each part that cannot be evaluated
	unknown bool     // an argument cannot be evaluated
	marks   vars.Marks
}

func (n naming) varies() bool { return n.unknown || n.marks.Has(unstable) }

// nameCall evaluates the naming arguments of a task by themselves, without any effect on the run. It may be
// one that the host has left out.
func nameCall(w *walker, t *project.Task, sc *scope, locals *jinja.Dict) (n naming) {
	arguments := namingArguments(t)
	parts := []string{"call", t.Module}
	add := func(param string, v any) {
		text, _ := jinja.String(v) // what cannot be printed names nothing
		parts = append(parts, param+"="+text)
		if param == "name" || param == "user" {
			n.name = text
		}
		if isPlace(param) && path.IsAbs(text) {
			n.places = append(n.places, text)
		}
	}
	view := inertVariables(w, sc, locals)
	for _, e := range arguments {
		v, err := view.Value(e.Value)
		several, isMapping := v.(*jinja.Dict)
		switch {
		case err != nil:
			n.unknown = true
			if isPlace(e.Key) {
				n.places = append(n.places, patternOf(view, e.Value)...)
			}
		case e.Key == "" && isMapping:
			for param, v := range several.All {
				if isNaming(fmt.Sprint(param)) {
					add(fmt.Sprint(param), v)
				}
			}
		default:
			add(e.Key, v)
		}
	}
	slices.Sort(parts)
	n.key = prune.KeyOf(parts...)
	n.marks = view.Marks()
	return n
}

// inertVariables is like [walker.quietVariables], and also leaves a saved plan as it is.
func inertVariables(w *walker, sc *scope, locals *jinja.Dict) *vars.View {
	layers := w.layers(sc, locals)
	layers.Ahead = true
	layers.Record = nil
	layers.Repeat = nil
	layers.Reads = nil
	return w.run.vars.View(w.host, w.state, layers)
}

var templateParts = lazyregexp.New(`(?s)\{\{.*?\}\}|\{[%#].*`)

// partialText evaluates a template, with a wildcard for each expression that cannot be evaluated.
func partialText(view *vars.View, template value.Node) string {
	if template.Text == "" {
		return ""
	}
	whole, err := view.Text(template)
	if err == nil {
		return whole
	}
	return templateParts().ReplaceAllStringFunc(template.Text, func(part string) string {
		expression := template
		expression.Text = part
		text, err := view.Text(expression)
		if err != nil {
			return effects.Wildcard
		}
		return text
	})
}

// patternOf returns the [partialText] of a path, or none unless that starts at the root.
func patternOf(view *vars.View, template value.Node) []string {
	pattern := partialText(view, template)
	if !strings.HasPrefix(pattern, "/") {
		return nil
	}
	return []string{pattern}
}
