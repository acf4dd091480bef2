package vars

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Scope is what a playbook declares around a task. It is immutable. Each list has mappings,
// the weakest first.
type Scope struct {
	Defaults []value.Node // of roles: below the inventory
	Play     []value.Node // above the inventory and facts: vars of plays, roles, blocks and tasks, and vars_files
	Params   []value.Node // above include_vars and set_fact: parameters of roles and includes

	Locals *jinja.Dict   // final values above all others, such as item; may be nil
	Magic  jinja.Mapping // the same, computed on demand; may be nil

	LocalMarks map[string]Marks // by the names of Locals; may be nil

	Delegate string // has the connection variables that the host lacks; may be empty

	NoLog *value.Node // the keyword; may be nil

	Search []string // directories for [View.Find], nearest first; the last is the playbook's

	// Ahead says that the walk only looks ahead. Lookups with effects are then unknown, and
	// there are no warnings.
	Ahead bool

	// NoVault makes encrypted values and files unknown, since getting their password may run a program.
	NoVault bool

	Frozen *Frozen // may be nil

	// Volatile is called when a value is unknown or may differ the next time, as that of a
	// lookup may. It may be nil.
	Volatile func()

	// Sought is called for each absolute path at which [View.Find] looks, and Foreign when the
	// variables of another host are read. They may be nil.
	Sought  func(path string)
	Foreign func()

	// Acts is called when a walk ahead skips a lookup that will lead to [Options.Acted]. It may be nil.
	Acts func()

	// Altered returns, in check mode, the planned task that alters a resource of the control node, or
	// "". It may be nil.
	Altered func(effect.Resource) string

	// Regrouped returns, in check mode, the waiting task that may add hosts or groups, or "". It may be nil.
	Regrouped func() string

	Reads Reads  // may be nil
	Stage string // the name of the play, for an input that differs from a saved plan

	// Gather returns the facts of a host when a template reads one, in place of those of its state.
	// It may be nil.
	Gather func(*inventory.Host) (State, error)

	// Repeat is like Record, for the check and the run of a saved plan. It is only asked for values that
	// differ on each evaluation, with the place of their template. It may be nil.
	Repeat func(name string, at value.Place, compute func() (any, error)) (any, error)

	vary func(State) State // see [View.varied]; may be nil

	// Record is asked for each value from the clock, a random number or a lookup that may differ
	// the next time. It calls compute, or returns what that has returned for the same name in an
	// earlier evaluation. If a replay lacks an optional value, the error is [ErrNotRecorded].
	// It may be nil.
	Record func(name string, optional bool, compute func() (any, error)) (any, error)
}

// View evaluates templates for one task on one host. It computes each variable once, on first
// use. It is not safe for concurrent use.
type View struct {
	*evaluation
	host  *inventory.Host // its name is empty if there is none
	state State
	scope Scope

	foreign  bool          // it is an item of hostvars
	seeking  bool          // a lookup is looking for a file
	keywords LoginKeywords // of the last call of Login
	memo     memo
	decided  []decision // see [View.Values]
}

// evaluation is what a view shares with those in its hostvars.
type evaluation struct {
	run  *Run
	root *View
	task *evaluation // the one that fresh views descend from

	legacy bool
	quiet  bool // warns of nothing
	ahead  bool // runs no lookup with effects
	second bool // repeats another evaluation in the other mode
	wary   bool // see [View.warily]
	login  bool // is for connection variables, whose lookups run once

	vouches bool     // see [View.vouching]
	unsafe  []string // the texts tagged !unsafe that it has read, if it vouches

	printed map[printout]bool
	observe func(Access) // see [View.Observe]; may be nil

	readings *[]jinja.Reading // of the condition that is being evaluated; may be nil
	marks    Marks            // see [View.Marks]
	output   bool             // it has looked something up outside the playbook

	at      *value.Place // of the template that is running; may be nil
	read    provenance
	depth   int
	lent    int // how many templates have returned a collection
	others  map[string]*View
	mirror  *View            // see twin
	answers map[string][]any // of the lookups with effects, for the twin; nil unless differences are listed
}

// provenance says what an evaluation has read besides its author's text.
type provenance struct {
	locals bool // loop items and the like
	data   bool // anything else, which may come from a host
}

// View returns the variables of a task. The host "" has none of its own.
func (r *Run) View(host string, st State, sc Scope) *View {
	h, _ := sc.Frozen.roster(r.roster).Host(host)
	sc.Ahead = sc.Ahead || r.analysis != nil
	v := &View{host: h, state: st, scope: sc}
	v.evaluation = &evaluation{run: r, root: v, legacy: r.options.Legacy, quiet: sc.Ahead, ahead: sc.Ahead}
	v.task = v.evaluation
	if r.options.ListDifferences {
		v.answers = map[string][]any{}
	}
	return v
}

// fresh returns a view of the same variables that has computed nothing yet.
func (v *View) fresh() *View {
	c := &View{host: v.host, state: v.state, scope: v.scope, foreign: v.foreign, keywords: v.keywords}
	if v.foreign { // it takes the variables of the run from the task's own view
		c.evaluation = v.root.fresh().evaluation
		return c
	}
	c.evaluation = &evaluation{
		run: v.run, root: c, task: v.task, legacy: v.legacy, quiet: v.quiet, ahead: v.ahead, second: v.second,
		login: v.login, wary: v.wary, depth: v.depth, answers: v.answers,
	}
	return c
}

func (v *View) volatile() {
	if tell := v.root.scope.Volatile; tell != nil {
		tell()
	}
}

func (v *View) warn(name warning.Name, at value.Place, format string, args ...any) {
	if !v.quiet && name == warning.PlaybookTask && v.hidden() { // a plugin may quote its arguments
		format, args = "a template has a warning, which is hidden because the task has no_log", nil
	}
	if !v.quiet {
		v.run.warn(name.Label(at.Errorf(format, args...).Error()))
	}
}

// Value returns a node with all its templates evaluated, also those in the keys of a mapping
// at its top. Mappings are of type [*jinja.Dict], and what is omitted from them and from lists
// is left out. The error starts with a file and line, and may wrap [jinja.Undefined] or
// [jinja.Unknown].
func (v *View) Value(n value.Node) (any, error) { return v.argument(n, finishing{}, true) }

// Text is like [View.Value], as text. Null and omit are "".
func (v *View) Text(n value.Node) (string, error) {
	got, err := v.Value(n)
	if err != nil {
		return "", err
	}
	text, err := textOf(got)
	return text, located(n.Place, err)
}

// List returns the items of a loop. Their parts keep what is omitted, for the task to drop it.
func (v *View) List(n value.Node) ([]any, error) {
	return v.vouching().list(n)
}

func (v *View) list(n value.Node) ([]any, error) {
	got, err := v.argument(n, finishing{keepOmit: true}, false)
	if err != nil {
		return nil, err
	}
	list, ok := jinja.List(v.spelled(n, got))
	if !ok {
		return nil, n.Place.Errorf("expected a list, not %s", describe(got))
	}
	v.vouch(list...)
	v.keepPrinted("", n, list)
	return v.unomitted(list), nil
}

// unomitted leaves out the items of a loop that are omit. Older releases run the task for them too.
func (v *View) unomitted(items []any) []any {
	if v.legacy || !slices.ContainsFunc(items, isOmit) {
		return items
	}
	return slices.DeleteFunc(slices.Clone(items), isOmit)
}

// Terms returns the terms of with_NAME. They may hold [jinja.Undefined], which only some
// lookups accept.
func (v *View) Terms(n value.Node) ([]any, error) {
	v = v.vouching()
	got, err := v.argument(n, finishing{keepOmit: true, keepUndefined: true}, false)
	if err != nil {
		return nil, err
	}
	if u, ok := got.(jinja.Undefined); ok {
		return nil, u
	}
	got = v.spelled(n, got)
	terms, ok := jinja.List(got)
	if !ok {
		terms = []any{got}
	}
	v.vouch(terms...)
	v.keepPrinted("", n, terms)
	return terms, nil
}

// spelled returns the list or mapping that a template has written as text, or else its value.
func (v *View) spelled(n value.Node, got any) any {
	if text, ok := got.(string); ok && isTemplate(n) && jinja.Rereadable(text) {
		if parsed, ok := jinja.Literal(text); ok {
			v.warn(warning.AnsibleVersion, n.Place, "this is text that spells %s; Ansible 2.19 and later do not convert it", describe(parsed))
			return parsed
		}
	}
	return got
}

// Var returns a variable as [View.Value] would, and whether it is defined.
func (v *View) Var(name string) (any, bool, error) {
	got, err := v.variable(name)
	if _, undefined := got.(jinja.Undefined); undefined || err != nil {
		return nil, false, err
	}
	got, err = v.finish(got, finishing{})
	return got, err == nil, err
}

// Setting returns a variable that configures hrun, or nil. Unlike for [View.Var], a check assumes
// that no waiting task defines it, since all later tasks would have to wait.
func (v *View) Setting(name string) (any, error) {
	for d := range v.declarations(name) {
		if _, unknown := d.final.(jinja.Unknown); unknown {
			continue
		}
		got, err := v.evaluate(name, d)
		if _, undefined := got.(jinja.Undefined); undefined || err != nil {
			return nil, err
		}
		return v.finish(got, finishing{})
	}
	return nil, nil
}

// SetByPlaybook reports whether a setting has a value from somewhere other than the inventory and the command
// line. The place is zero if a task has set it.
func (v *View) SetByPlaybook(name string) (at value.Place, isSet bool) {
	for d := range v.declarations(name) {
		if _, unknown := d.final.(jinja.Unknown); !unknown {
			return d.node.Place, !d.listed
		}
	}
	return at, false
}

// All returns the variables as a mapping, whose values are evaluated on first use.
func (v *View) All() jinja.Mapping { return variables{v} }

// variable returns a variable, whose parts may still be lazy, or [jinja.Undefined].
func (v *View) variable(name string) (any, error) {
	got, err := v.resolveVariable(name)
	if tell := v.task.observe; tell != nil && v.at != nil && !v.foreign {
		tell(Access{Name: name, File: v.at.File, Missing: err == nil && isMissing(got)})
	}
	return got, err
}

func (v *View) resolveVariable(name string) (any, error) {
	if s := v.run.analysis; s != nil {
		s.noteRead(v, name)
	}
	if got, ok := v.scope.Locals.Lookup(name); ok {
		v.read.locals = true
		v.noteLocal(name, got)
		return known(got)
	}
	got, err := v.remember(&v.memo, name, name, func() (any, error) {
		if err := v.admitVariable(name); err != nil {
			return nil, err
		}
		v.noteOrigin(name)
		if got, err := v.magic(name); err != nil || !isMissing(got) {
			v.read.data = true
			return got, err
		}
		d, ok := v.declared(name)
		if !ok {
			return jinja.Undefined{}, nil
		}
		got, err := v.evaluate(name, d)
		v.noteValue(got, v.run.evidenceOf(name), v.run.kindOf(name))
		return got, err
	})
	if err != nil || !isMissing(got) {
		return got, err
	}
	if got, err = v.connectionVariable(name); err != nil || !isMissing(got) {
		return got, err
	}
	if got, err = v.gatheredVariable(name); err != nil || !isMissing(got) {
		return got, err
	}
	if v.mayBeFact(name) {
		return nil, jinja.Unknown{Cause: v.state.analyzed.facts}
	}
	if v.state.lacking != "" && strings.HasPrefix(name, factPrefix) && !v.run.isSetting(name) {
		return nil, jinja.Unknown{Cause: v.state.lacking}
	}
	v.noteMissing(name, false)
	return known(v.state.missing())
}

// names returns the sorted names of the variables that contain a text, which may be empty.
func (v *View) names(containing string) (names []string, err error) {
	if v.state.unknown != "" {
		return nil, jinja.Unknown{Cause: v.state.unknown}
	}
	if s := v.run.analysis; s != nil && v.foreign {
		s.noteListing()
	}
	v.read.data = true
	add := func(name string) {
		if strings.Contains(name, containing) {
			names = append(names, name)
		}
	}
	magic, err := v.magicNames()
	for _, name := range v.state.set.names(v.state.included.names(magic)) {
		add(name)
	}
	for name := range v.host.Vars {
		add(name)
	}
	for _, name := range v.state.facts.names(nil) {
		if _, ok := v.run.injected(v.state, name); ok {
			add(name)
		}
	}
	for _, mapping := range slices.Concat(v.scope.Defaults, v.scope.Play, v.scope.Params) {
		for i := range mapping.Pairs {
			add(mapping.Pairs[i].Key)
		}
	}
	for key := range v.scope.Locals.All {
		add(fmt.Sprint(key))
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// variables is a view as a mapping.
type variables struct{ view *View }

func (m variables) Get(key any) (any, error) {
	name, _ := key.(string)
	return m.view.variable(name)
}

func (m variables) Keys() ([]any, error) {
	if m.view.memo.cyclic {
		return nil, errContainsItself
	}
	names, err := m.view.names("")
	return listOf(names), err
}
