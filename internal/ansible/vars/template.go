package vars

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/value"
)

// isTemplate is stricter than an inventory: a delimiter that is not closed is an error, and
// does not reach a host as text.
func isTemplate(n value.Node) bool {
	return n.Kind == value.Text && strings.IndexByte(n.Text, '{') >= 0 &&
		(strings.Contains(n.Text, "{{") || strings.Contains(n.Text, "{%") || strings.Contains(n.Text, "{#") && strings.Contains(n.Text, "#}"))
}

// isWhole reports whether a template is one expression, without text around it.
func isWhole(text string) bool {
	text = strings.TrimSpace(text)
	return strings.HasPrefix(text, "{{") && closing(text) == len(text)
}

type templateKey struct {
	source     string
	syntax     jinja.Syntax
	expression bool
}

type parsed struct {
	template *jinja.Template
	err      error
}

func (r *Run) parse(key templateKey) (*jinja.Template, error) {
	p, ok := r.templates.get(key)
	if !ok {
		if key.expression {
			p.template, p.err = jinja.ParseExpression(key.source, key.syntax)
		} else {
			p.template, p.err = jinja.Parse(key.source, key.syntax)
		}
		r.templates.set(key, p)
	}
	return p.template, p.err
}

// environment returns what a template at some place can reach.
func (v *View) environment(at value.Place) jinja.Environment {
	return jinja.Environment{
		Variables: variables{v},
		Legacy:    v.legacy,
		Native:    v.legacy && v.run.config.Native,
		Budget:    &jinja.Budget{Context: v.run.options.Context},
		Query: func(plugin string, terms []any, options *jinja.Dict) ([]any, error) {
			return v.query(at, plugin, terms, options)
		},
		Plugin: func(name string, isTest, builtin bool) (jinja.Plugin, error) {
			return v.plugin(at, name, isTest, builtin)
		},
		Printed:  v.isPrinted,
		Derived:  v.run.derive,
		Sliced:   v.run.noteSlice,
		Absent:   func(of *jinja.Dict, key string) { v.noteAbsent(at, of, key) },
		Conceal:  v.run.secrets.add,
		Contains: v.membership(),
		Vaulted:  &v.run.vaulted,
		Unaltered: func(path string, tree bool) error {
			if tree {
				return v.Unaltered(effect.Tree, path)
			}
			return v.Unaltered(effect.Path, path)
		},
		Admit:    func(path string) error { return v.ControlNode().Admit(path, planinput.Existence) },
		Glob:     func(dir, pattern string) ([]string, error) { return v.ControlNode().Glob(dir, pattern) },
		Load:     v.loader(""),
		Warn:     func(text string) { v.warn(warning.PlaybookTask, at, "%s", text) },
		Volatile: v.volatile,
		Varies:   v.varies,
		Record:   v.volatiles(at),

		RecordsInputs: v.root.scope.Repeat != nil || v.freezesVolatiles(),
		NoSuggestions: v.run.analysis != nil, // it meets many names that are not defined yet
	}
}

// template returns the value of a template, whose parts may still be lazy.
func (v *View) template(n value.Node) (any, error) {
	t, err := v.run.parse(templateKey{source: n.Text})
	if err != nil {
		return nil, err
	}
	got, err := v.execute(n.Place, func(env jinja.Environment) (any, error) { return env.Value(t) })
	if got == nil && err == nil {
		err = v.refuseNull()
	}
	if v.legacy && !v.run.config.Native {
		got = v.inClear(got)
	}
	if _, isList := jinja.List(got); isList {
		v.lent++
	} else if _, isMapping := got.(jinja.Mapping); isMapping {
		v.lent++
	}
	return got, err
}

// execute runs a template, and lists it if its value depends on the mode.
func (v *View) execute(at value.Place, run func(jinja.Environment) (any, error)) (any, error) {
	outer, env := v.at, v.environment(at)
	v.at, env.Readings, v.readings = &at, v.readings, nil // not those of the variables that it reads
	got, err := run(env)
	v.at, v.readings = outer, env.Readings
	if isUnknown(err) { // the caller may drop the error
		v.volatile()
	}
	if v.run.options.ListDifferences && !v.quiet && !isUnknown(err) {
		v.compare(at, got, err, run)
	}
	return got, err
}

// twin returns a view of the same variables in the other mode. It runs no lookup with effects,
// but has the answers that this view got.
func (v *View) twin() *View {
	if v.mirror == nil {
		t := v.root.fresh()
		t.legacy, t.second, t.quiet, t.ahead, t.login = !v.legacy, true, true, true, false
		v.mirror = t
	}
	if v.foreign {
		return v.mirror.other(v.host)
	}
	return v.mirror
}

// compare warns if a template has another value in the other mode.
func (v *View) compare(at value.Place, got any, err error, run func(jinja.Environment) (any, error)) {
	twin := v.twin()
	other, otherErr := run(twin.environment(at))
	if isUnknown(otherErr) || err != nil && otherErr != nil {
		return
	}
	if err == nil && otherErr == nil && alike(got, other, 0) {
		return
	}
	if err == nil && otherErr == nil { // it may be random, or read the clock
		if again, err := run(twin.environment(at)); err != nil || !alike(other, again, 0) {
			return
		}
	}
	now, before := outcomeOf(got, err), outcomeOf(other, otherErr)
	if v.legacy {
		now, before = before, now
	}
	if now == before {
		v.warn(warning.AnsibleVersion, at, "this has another value in Ansible 2.19 and later than in 2.18")
	} else {
		v.warn(warning.AnsibleVersion, at, "this is %s in Ansible 2.19 and later, but %s in 2.18", now, before)
	}
}

func outcomeOf(got any, err error) string {
	if err != nil {
		return "an error"
	}
	return describe(got)
}

// alike reports whether two values have the same types and content. It does not evaluate
// what is lazy, whose templates are compared when they are read.
func alike(a, b any, depth int) bool {
	if describe(a) != describe(b) {
		return false
	}
	if x, ok := jinja.List(a); ok {
		y, _ := jinja.List(b)
		for i := 0; i < len(x) && len(x) == len(y) && depth < value.MaxDepth; i++ {
			if !alike(x[i], y[i], depth+1) {
				return false
			}
		}
		return len(x) == len(y)
	}
	x, isDict := a.(*jinja.Dict)
	y, both := b.(*jinja.Dict)
	if isDict && both {
		for key, item := range x.All {
			if other, _ := y.Get(key); x != y && depth < value.MaxDepth && !alike(item, other, depth+1) {
				return false
			}
		}
		return true
	}
	if _, lazy := a.(jinja.Mapping); lazy || isUndefined(a) {
		return true
	}
	return reflect.DeepEqual(a, b) || jinja.Equal(a, b)
}
