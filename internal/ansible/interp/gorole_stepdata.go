package interp

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// This file says what is compared of the steps of a Go role; see gorole_rebuild.go.

// variableUse says that the steps in YAML with some text read a variable.
type variableUse struct{ text, name string }

// dataOf returns what the Go code has put into a step of some build, or nil.
func (b *builtSteps) dataOf(work *GoWork, s *program.Step) any {
	switch {
	case s.Kind == program.Task:
		return s.Task
	case s.Kind != program.Stream && s.Kind != program.Handler:
		return nil
	case work.YAML(s) != nil:
		return b.dataOfYAML(s, work.YAML(s))
	case s.Kind == program.Stream:
		return nil
	}
	return s.Marker.Action.Do()
}

// dataOfYAML returns the text or the arguments of a step, and the variables that it uses. A role
// usually passes all of its variables to each task, so the others show nothing.
func (b *builtSteps) dataOfYAML(s *program.Step, y *GoYAML) []any {
	source, text := sourceOfYAML(s)
	words := wordsOf(text)
	used := variablesOf(y.Vars)
	maps.DeleteFunc(used, func(name string, _ any) bool {
		return !slices.Contains(words, name) && !b.indirect[variableUse{text, name}]
	})
	return []any{source, used}
}

func sourceOfYAML(s *program.Step) (source any, text string) {
	if s.Kind == program.Handler {
		source = s.Marker.Action
	} else if data, ok := callData(s).([]any); ok {
		source = data[0] // the variables follow
	}
	return source, strings.Join(stepid.Of(source).Texts, " ")
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func variablesOf(given vars.Ranked) map[string]any {
	all := map[string]any{}
	for _, e := range slices.Concat(given.Defaults.Pairs, given.Vars.Pairs, given.Included.Pairs) {
		all[e.Key] = e.Value
	}
	for name, v := range withLocals(given.Set, given.Locals).All {
		all[name.(string)] = v
	}
	return all
}

// noteIndirectUses finds the variables that a call of a step reads through template files, other variables
// or included tasks. It reports whether one is new.
func (b *builtSteps) noteIndirectUses(c *call, s *program.Step) bool {
	if s.Kind != program.Stream && s.Kind != program.Handler || b.work.YAML(s) == nil {
		return false
	}
	_, text := sourceOfYAML(s)
	words, read := wordsOf(text), namesReadBy(c)
	known := len(b.indirect)
	for name := range variablesOf(b.work.YAML(s).Vars) {
		if read[name] && !slices.Contains(words, name) {
			b.indirect[variableUse{text, name}] = true
		}
	}
	return len(b.indirect) > known
}

// namesReadBy returns the names that the templates of a call's arguments and files contain or compute.
func namesReadBy(c *call) map[string]bool {
	view := trialView(c.walker, c.scope, c.locals)
	var templates []string
	kind, sources := inputs.SourcesOf(c.run.modules[c.task.Module], c.task)
	for _, n := range sources {
		name, _ := view.Text(n) // the module reports these errors
		if path, err := view.Find(kind, name); err == nil && kind == "templates" {
			templates = append(templates, path)
		}
	}
	return view.NamesRead(valuesOfCall(c), templates...)
}

// trialView evaluates the arguments of a task without an effect on it.
func trialView(w *walker, sc *scope, locals *jinja.Dict) *vars.View {
	layers := w.layers(sc, locals)
	layers.Ahead = true
	layers.Record = nil
	layers.Repeat = nil // a saved plan has its random values only for the task itself
	return w.run.vars.View(w.host, w.state, layers)
}
