package explain

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value"
)

// Status says whether something has a value. The words are part of the JSON output.
type Status string

// The statuses.
const (
	Known     Status = "known"
	Unknown   Status = "unknown" // until a run
	Undefined Status = "undefined"
	Failed    Status = "error"
)

// Variable is a variable, a part of one, an expression or a template file. Equal ones are the same.
type Variable struct {
	Name   string
	Status Status
	Value  value.Node // if it is known
	Reason string     // what an unknown one depends on, or why another has no value; may be empty

	Definitions []*Definition // the strongest first
	Uses        []*Variable

	root   string // the name of the variable that it is part of
	secret bool   // by its name or by no_log
	noLog  bool   // a task with no_log writes it, or what is made of it
	partOf string // the text of which the value is a line; may be empty

	outcome digest // equal for those that are sure to have the same value, from the same place
}

type digest [sha256.Size]byte

// isMissing reports whether nothing defines the variable.
func (v *Variable) isMissing() bool {
	return v.Status == Undefined && v.root != "" && len(v.Definitions) == 0
}

// usesAny reports whether the value may depend on one of the named variables.
func (v *Variable) usesAny(names []string) bool {
	seen := map[*Variable]bool{}
	var uses func(*Variable) bool
	uses = func(v *Variable) bool {
		first := !seen[v]
		seen[v] = true
		return first && (slices.Contains(names, v.root) || slices.ContainsFunc(v.Uses, uses))
	}
	return len(names) > 0 && uses(v)
}

// set notes the outcome of an evaluation.
func (v *Variable) set(got any, err error) {
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		v.Status, v.Reason = Unknown, unknown.Cause
	} else if undefined, ok := errors.AsType[jinja.Undefined](err); ok && undefined.Variable() == v.root && v.root != "" {
		v.Status = Undefined
	} else if ok {
		v.Status, v.Reason = Undefined, err.Error()
	} else if err != nil {
		v.Status, v.Reason = Failed, err.Error()
	} else {
		v.Status, v.Value = Known, vars.Written(got)
	}
}

// pool holds one of each set of equal variables, and what else the tasks of an inquiry can share.
type pool struct {
	variables map[digest]*Variable
	constants map[string]*Variable // by [Variable.constantKey]
	templates map[string]*reading  // by their text

	definitions map[string]definitions // by the name of a variable
	numbers     map[string]uint64      // see [pool.number]

	earlier map[visit]*Variable // what set_fact tasks have read, which is the same for all later tasks
	budget  *budget
}

func newPool() pool {
	return pool{
		variables: map[digest]*Variable{}, constants: map[string]*Variable{}, templates: map[string]*reading{},
		definitions: map[string]definitions{}, numbers: map[string]uint64{}, earlier: map[visit]*Variable{}, budget: &budget{},
	}
}

// constantKey identifies a variable whose value is written out in a file, which may be a large table.
// It returns "" for any other.
func (v *Variable) constantKey() string {
	key := v.Name
	for i, d := range v.Definitions {
		if d.Counts != (i == 0) || len(d.Doubts) > 0 || d.Place.Line == 0 || d.Value == nil || d.Place.Extra || d.Level == "set_fact" {
			return ""
		}
		key += fmt.Sprintf(";%s %s %t", d.Level, d.Place, d.hidden)
	}
	if len(v.Definitions) == 0 || v.Definitions[0].Level == "add_host" || v.Definitions[0].Value.Typed().HasTemplate() {
		return ""
	}
	return key
}

// reading is what a template refers to, in all its branches.
type reading struct {
	references []reference
	indirect   bool // it may read other variables too
}

// references returns what a template refers to.
func (p pool) references(c code) *reading {
	f := p.templates[c.Text]
	if f == nil {
		f = &reading{}
		if tree, err := c.parse(); err == nil { // evaluating it reports the error
			f.references = referencesIn(tree, nil)
			f.indirect = tree.Loads || slices.ContainsFunc(tree.Calls, (*syntax.Call).Lookup) || slices.ContainsFunc(f.references, reference.isOpaque)
		}
		p.templates[c.Text] = f
	}
	return f
}

func (p pool) intern(v *Variable) *Variable {
	outcome, rest := sha256.New(), sha256.New()
	_, _ = fmt.Fprintf(outcome, "%s%s%s%t", stable.Quote(v.Name), v.Status, stable.Quote(v.Reason), v.secret)
	v.Value.Fingerprint(outcome)
	var counting, overridden []byte
	for _, d := range v.Definitions {
		if d.Counts {
			counting = binary.AppendUvarint(counting, p.number(d))
		} else {
			overridden = binary.AppendUvarint(overridden, p.number(d))
		}
	}
	outcome.Write(append(counting, 0))
	rest.Write(append(overridden, 0))
	for _, used := range v.Uses {
		_, _ = fmt.Fprintf(rest, "%p", used)
		if v.Status == Unknown {
			outcome.Write(used.outcome[:])
		}
	}
	v.outcome = digest(outcome.Sum(nil))
	rest.Write(v.outcome[:])
	key := digest(rest.Sum(nil))
	if p.variables[key] == nil {
		p.variables[key] = v
	}
	return p.variables[key]
}

// tracer explains the subject for one task.
type tracer struct {
	pool pool
	done map[visit]*Variable // nil while it is being explained
	open []value.Place       // of the set_fact tasks whose variables are being explained
}

type visit struct {
	view *vars.View
	name string
}

func newTracer(p pool) *tracer { return &tracer{pool: p, done: map[visit]*Variable{}} }

// subject returns nil for a template that the task cannot see.
func (t *tracer) subject(view *vars.View, s subject) *Variable {
	switch {
	case s.variable != nil:
		return t.variable(view, *s.variable)
	case s.file != "" && isFile(s.file):
		return t.pool.intern(t.file(view, s.text, paths.Abs(s.file), nil))
	case s.file != "":
		found, err := view.Find("templates", s.file)
		if err != nil {
			return nil
		}
		return t.pool.intern(t.file(view, s.text, found, nil))
	}
	v := &Variable{Name: s.text}
	t.follow(v, view, *s.expression, nil)
	v.set(s.expression.evaluate(view))
	return t.pool.intern(v)
}

// file explains a template file. The options are the arguments of its task. The result is not yet in the pool.
func (t *tracer) file(view *vars.View, name, path string, options map[string]any) *Variable {
	v, loaded := &Variable{Name: name}, map[string]bool{}
	parse := func(path string) *syntax.Tree {
		if loaded[path] {
			return nil
		}
		loaded[path], v.secret = true, v.secret || view.IsEncrypted(path)
		return view.ParseFile(path, options)
	}
	included := func(name string) *syntax.Tree {
		found, err := view.Find("templates", name)
		if err != nil {
			found = filepath.Join(filepath.Dir(path), name)
		}
		return parse(found)
	}
	var named []reference
	if tree := parse(path); tree != nil {
		named = referencesIn(tree, included)
	}
	render := func() { v.set(view.Render(path, options)) }
	t.use(v, view, named, render, view.TemplateNames())
	return v
}

func (t *tracer) variable(view *vars.View, r reference) *Variable {
	v := &Variable{Name: r.String(), root: r.name, secret: redact.IsName(r.name)}
	if host := view.Foreign(); host != "" {
		v.Name = reference{vars.HostVars, slices.Concat([]any{host, r.name}, r.path)}.String()
	}
	for _, key := range r.path {
		v.secret = v.secret || redact.IsName(fmt.Sprint(key))
	}
	at, explained := visit{view, v.Name}, t.done
	if len(t.open) > 0 {
		explained = t.pool.earlier
	}
	if done, started := explained[at]; done != nil {
		return done
	} else if started {
		_, _, _ = view.Var(r.name) // so that the errors of the cycle start here
		v.Status, v.Reason = Failed, "it refers to itself"
		return t.pool.intern(v)
	}
	explained[at] = nil
	all, shown := view.Definitions(r.name), t.pool.definitionsOf(v.Name)
	v.Definitions = slices.Grow(v.Definitions, len(all))
	for _, d := range all {
		if d.Counts || !d.AnyName {
			t.definition(v, view, d, shown.get(r, d))
		}
	}
	t.pool.budget.parts += len(v.Definitions)
	explained[at] = t.evaluate(v, view, r)
	return explained[at]
}

// evaluate gives a variable its value, and returns the equal one of the pool.
func (t *tracer) evaluate(v *Variable, view *vars.View, r reference) *Variable {
	key := v.constantKey()
	if constant := t.pool.constants[key]; constant != nil {
		return constant
	}
	if t.pool.budget.exceeded() { // there will be no answer
		return v
	}
	got, err := view.Expression(value.Node{Kind: value.Text, Text: r.String()})
	v.set(got, err)
	if v.secret {
		view.Conceal(got)
	}
	t.pool.budget.addValue(v.Value)
	v = t.pool.intern(v)
	if key != "" {
		t.pool.constants[key] = v
	}
	return v
}

// definition adds a definition and, if it counts, the variables that it uses.
func (t *tracer) definition(v *Variable, view *vars.View, d *vars.Definition, shown *Definition) {
	v.Definitions = append(v.Definitions, shown)
	v.secret = v.secret || d.Hidden && d.Counts
	if len(shown.templates) == 0 {
		return
	}
	if d.Written != nil || d.View != nil { // it was evaluated when its task ran
		if d.View == nil || slices.Contains(t.open, d.Place) { // an include in a loop repeats it many times
			return
		}
		view, t.open = d.View, append(t.open, d.Place)
		defer func() { t.open = t.open[:len(t.open)-1] }()
	}
	for _, c := range shown.templates {
		t.follow(v, view, c, d.Items)
	}
}

// follow adds the variables that a template uses, except for some.
func (t *tracer) follow(v *Variable, view *vars.View, c code, except []string) {
	f := t.pool.references(c)
	t.use(v, view, f.references, func() {
		if f.indirect || len(t.open) > 0 { // what filters have made of secrets for set_fact must be concealed too
			_, _ = c.evaluate(view)
		}
	}, except)
}

// use adds the variables that a template names, and those that it turns out to read in other ways,
// as through hostvars. The named ones come first, so that secrets are known before filters get them.
func (t *tracer) use(v *Variable, view *vars.View, named []reference, evaluate func(), except []string) {
	add := func(view *vars.View, r reference) {
		if r.isOpaque() || r.name == "omit" || jinja.IsFunction(r.name) || slices.Contains(except, r.name) {
			return
		}
		if used := t.variable(view, r); !slices.Contains(v.Uses, used) {
			v.Uses = append(v.Uses, used)
		}
	}
	for _, r := range named {
		add(view, r)
	}
	for _, read := range view.Reads(evaluate) {
		if read.View != view || !slices.ContainsFunc(named, func(r reference) bool { return r.name == read.Name }) {
			add(read.View, reference{name: read.Name})
		}
	}
}
