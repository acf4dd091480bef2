// Package lint reads plays before any host is contacted: it finds invalid arguments and what
// hrun does not support, finds names that refer to nothing, and lists tasks and tags.
package lint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/diag/errpos"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Finding is something that fails when it is reached.
type Finding struct {
	Place   value.Place
	Problem string

	// Certain is set if the run selects it by its tags, and no condition, loop, rescue or
	// handler surrounds it. Working roles name other systems' modules in tasks that they skip.
	Certain bool

	Kind warning.Name // of its warning

	need   string // what has to be installed, or ""
	plugin string // that needs it, without its collection; empty if another argument may do as well
}

func (f Finding) Error() string { return f.Place.Errorf("%s", f.Problem).Error() }

// Unwrap lets the finding be shown with its line.
func (f Finding) Unwrap() error { return f.Place.Quoting(errpos.Within(0, errors.New(f.Problem))) }

// Checker finds what hrun does not support.
type Checker struct {
	walk.Walker

	Modules []module.Module
	Lookup  func(name string) bool // reports whether a lookup plugin exists

	// Constant evaluates a node without templates. If it is nil, the values of arguments are not checked.
	Constant func(value.Node) (any, error)

	// Listing says that nothing will run. As in Ansible, only an unknown module is certain then.
	Listing bool

	Simulated bool // no module will run, so neither ansible-core nor collections are needed

	Bridge *bridge.Bridge // runs what hrun does not implement; may be nil

	// Try tests a part of the bridge with the installed ansible-core. It may be nil.
	Try func(python.Part) error

	BecomeMethods, Connections []string // without their collection

	// Runs reports whether a play is certain to start on some host. If nil, all are.
	Runs func(*project.Play) bool

	// Local reports whether a play has a host on the control node. It may be nil.
	Local func(*project.Play) bool
}

// Check returns the findings of the plays in order, each once.
func (c Checker) Check(plays []*project.Play) []Finding {
	k := newCheck(c)
	k.plays(plays)
	return k.findings
}

func newCheck(c Checker) *check {
	k := &check{Checker: c, modules: map[string]module.Module{}, index: map[Finding]int{}, dirs: map[string]bool{}, texts: map[source][]problem{}}
	for _, m := range c.Modules {
		for _, name := range m.Names {
			k.modules[name], k.names = m, append(k.names, name)
		}
	}
	return k
}

func (k *check) plays(plays []*project.Play) {
	for _, play := range plays {
		k.Walk(play, func(walk.Visit) {}) // loads the roles, whose plugins serve all tasks
	}
	for _, play := range plays {
		k.play(play)
	}
}

type check struct {
	Checker
	modules map[string]module.Module
	names   []string // of the modules

	survey *survey // is told what runs in ansible-core; may be nil

	written bool // an earlier task may have written files on the control node

	systemIncludes []value.Place // the includes that only some systems reach

	findings []Finding
	index    map[Finding]int // of the findings, without Certain
	dirs     map[string]bool // the roles whose variables have been checked
	texts    map[source][]problem
}

func (k *check) add(at value.Place, certain bool, format string, args ...any) {
	k.record(Finding{Place: at, Problem: fmt.Sprintf(format, args...)}, certain && !k.Listing)
}

func (k *check) record(f Finding, certain bool) {
	f.Kind = cmp.Or(f.Kind, warning.PlaybookCheck)
	i, known := k.index[f]
	if !known {
		i, k.index[f], k.findings = len(k.findings), len(k.findings), append(k.findings, f)
	}
	k.findings[i].Certain = k.findings[i].Certain || certain
}

func (k *check) play(p *project.Play) {
	runs := k.Runs == nil || k.Runs(p)
	k.written = k.written || k.Local != nil && k.Local(p)
	k.keywords(p.Keywords, false)
	k.values(runs, p.Hosts, p.Serial)
	k.list(false, p.VarsFiles)
	k.Walk(p, func(v walk.Visit) {
		v.Reached = v.Reached && runs
		k.survey.visit(v)
		if v.Err != nil {
			broken := Finding{Place: v.Place, Problem: strings.ReplaceAll(v.Err.Error(), "\n", "; "), Kind: warning.BrokenInclude}
			k.record(broken, v.Certain() && !k.written && !k.Listing)
		}
		if v.Block == nil && strings.HasPrefix(v.Module, "include_") && k.isForSomeSystems(v) {
			k.systemIncludes = append(k.systemIncludes, v.Place)
		}
		if r := v.Role; r != nil {
			k.values(false, r.Params)
			if !k.dirs[r.Dir] {
				k.dirs[r.Dir] = true
				k.values(false, r.Defaults, r.Vars)
			}
		}
		k.written = k.written || v.DelegateTo != nil || v.Connection != nil || v.Module == "fetch"
		if v.Block != nil {
			k.keywords(v.Keywords, false)
			return
		}
		k.call(v)
	})
}

// keywords checks what tasks inherit. Since a task can override them, only its own are certain.
func (k *check) keywords(w project.Keywords, certain bool) {
	k.choice("become method", w.BecomeMethod, k.BecomeMethods)
	k.choice("connection", w.Connection, k.Connections)
	k.conditions(false, w.When)
	k.values(certain, w.DelegateTo, w.Become, w.CheckMode, w.NoLog, w.RunOnce)
	k.values(false, w.Vars, w.BecomeUser, w.RemoteUser, w.IgnoreErrors)
	k.list(false, w.Environment, w.ModuleDefaults, w.Notify, w.Tags)
}

// choice is never certain, because a host's variables override the keyword.
func (k *check) choice(what string, n *value.Node, supported []string) {
	if n != nil && !n.IsTemplate() && !slices.Contains(supported, project.ShortName(n.Text)) {
		k.add(n.Place, false, "the %s %s is not supported; hrun has %s", what, n.Text, strings.Join(supported, ", "))
	}
}

func (k *check) call(v walk.Visit) {
	certain := v.Certain()
	k.module(v, certain)
	k.keywords(v.Keywords, certain)
	if v.Apply != nil {
		k.keywords(*v.Apply, false)
	}
	if len(v.When) > 0 {
		k.conditions(v.Reached && v.Loop == nil, v.When[:1])
	}
	if l := v.Loop; l != nil {
		entered := v.Reached && len(v.When) == 0
		k.addProblems(l.Items.Place, entered, k.lookup(l.Lookup, true))
		k.values(entered, &l.Items)
		k.values(false, l.Label)
		k.conditions(false, l.BreakWhen)
	}
	k.conditions(false, slices.Concat(v.ChangedWhen, v.FailedWhen, v.Until))
	for _, args := range v.Args {
		if that, ok := args.Get("that"); ok && v.Module == "assert" && that.Kind == value.List {
			k.conditions(false, that.Items)
		}
		k.values(certain, &args)
	}
	if v.Module == "template" {
		k.templateFile(v, certain && !k.written)
	}
}

func (k *check) module(v walk.Visit, certain bool) {
	t := v.Task
	if jinja.IsTemplate(t.Module) || t.Module == "include_tasks" || t.Module == "include_role" || v.IsGo() || v.IsTyped() {
		return
	}
	m, ok := k.modules[t.Module]
	if !ok || k.Bridge != nil && k.Bridge.Replaces(t.Action, t.Collections) {
		k.bridged(v, certain)
		return
	}
	k.arguments(v, m, certain)
	k.background(v, m, certain)
}

var systemFact = lazyregexp.New(`(\b|_)(os_family|distribution|system|pkg_mgr|service_mgr)\b`)

// isForSomeSystems reports whether the operating system decides if a task runs.
func (k *check) isForSomeSystems(v walk.Visit) bool {
	return slices.ContainsFunc(v.Inherited.When, func(n value.Node) bool { return systemFact().MatchString(n.Text) }) ||
		slices.ContainsFunc(v.Includes, func(at value.Place) bool { return slices.Contains(k.systemIncludes, at) })
}
