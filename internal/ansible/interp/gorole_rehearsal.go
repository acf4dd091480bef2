package interp

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file runs the code of Go roles before any host is contacted. Run-time values are unknown at that point.

// UsesGo reports whether a loader of the run has found a Go role.
func (r *Run) UsesGo() bool { return r.usesGo.Load() }

// MissingGoRoles returns a [*NotCompiledError] for each Go role that a play names and the program lacks.
func (r *Run) MissingGoRoles(tree *project.Play) error {
	p := &Play{run: r, tree: tree}
	var dirs []string
	var errs []error
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		if r := v.task.Role; r != nil && r.Go {
			if dir := paths.Real(r.Dir); p.run.options.GoRoles[dir] == nil && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
				errs = append(errs, &NotCompiledError{Name: fullName(r), Dir: dir})
			}
		}
	})
	return errors.Join(errs...)
}

// Rehearsal finds the errors that the Go roles of a run are certain to have. The zero value is ready to use.
type Rehearsal struct {
	state  vars.State // has what earlier tasks may set as unknown
	doubts bool       // an earlier task may set any variable

	makesFiles bool // an earlier task may make one on the control node

	faults []*rehearsed
}

// rehearsed is an error that some hosts have.
type rehearsed struct {
	role  string
	err   error
	hosts []string
}

// Play goes through the next play of the run.
func (h *Rehearsal) Play(p *Play, hosts []string) {
	conditional := map[value.Place]bool{}
	mayEnd := false
	hasLocalHost := slices.ContainsFunc(hosts, func(name string) bool { return p.run.vars.Host(name).Connection.Kind == inventory.Local })
	h.markUnknown("ansible_failed_task", "ansible_failed_result")
	for _, q := range p.tree.Prompts {
		h.markUnknown(q.Name)
	}
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		t := v.task
		sc := v.scope
		conditional[t.Place] = len(t.When) > 0 || t.Loop != nil
		mayEnd = mayEnd || t.Module == "meta" && strings.HasPrefix(metaAction(t), "end_")
		switch {
		case t.Module == project.GoHandlers:
		case t.Module != project.GoRole || sc.role() == nil:
			h.note(p, v)
		case sc.keywords.RunOnce != nil || sc.keywords.NoLog != nil: // few hosts may run its code, or its errors may show a secret
			h.doubt()
		case !v.selected || mayEnd || sc.keywords.IgnoreErrors != nil || slices.ContainsFunc(sc.followedIncludes, func(at value.Place) bool { return conditional[at] }):
			h.doubt()
		default:
			h.role(p, sc, hosts)
		}
		if t.Block == nil && !sc.handler && t.Module != project.GoHandlers {
			h.makesFiles = h.makesFiles || hasLocalHost || sc.keywords.DelegateTo != nil || sc.keywords.Connection != nil || fetches(t)
		}
	})
}

func (h *Rehearsal) markUnknown(names ...string) {
	for _, name := range names {
		h.state = h.state.WithSet(name, jinja.Unknown{Cause: theRun})
	}
}

func (h *Rehearsal) doubt() {
	h.state = h.state.WithUnknownNames(theRun)
	h.doubts = true
}

// note accounts for the variables that a task may set.
func (h *Rehearsal) note(p *Play, v foundTask) {
	t := v.task
	if t.Register != nil {
		h.markUnknown(t.Register.Text)
		for _, e := range t.Register.Pairs {
			h.markUnknown(e.Key)
		}
	}
	m, native := p.run.modules[t.Module]
	a := p.run.actions[t.Module]
	isUnknownWork := v.opaque || !native
	definesVariables := a.defines || a.addsHosts || len(m.Facts) > 0 || t.Module == "include_role"
	switch {
	case t.Block != nil:
	case t.Module == "set_fact":
		for _, args := range t.Args {
			for _, e := range args.Pairs {
				h.markUnknown(e.Key)
				if jinja.IsTemplate(e.Key) {
					h.doubt()
				}
			}
			if args.Kind != value.Mapping {
				h.doubt()
			}
		}
	case isUnknownWork || definesVariables:
		h.doubt()
	}
}

// role runs the code of the scope's role for the hosts that are certain to reach it.
func (h *Rehearsal) role(p *Play, sc *scope, hosts []string) {
	var assigned []string
	doubts, delegates := false, false
	for _, host := range hosts {
		w := p.previewWalker(host)
		w.state = h.state
		layers, complete := w.early(sc)
		k := keyword.Evaluator{View: p.run.vars.View(host, w.state, layers)}
		if holds, _ := k.Conditions(sc.keywords.When); !holds || k.Err != nil || !complete || !w.ahead.certain {
			doubts = doubts || k.Err != nil || !complete || !w.ahead.certain
			continue
		}
		work, err := w.build(sc, w.arrival(sc, layers))
		t := w.translator(work, sc)
		t.tasks(work.Steps, nil)
		faults := leaves(errors.Join(err, t.err))
		sure := !h.doubts && w.ahead.certain && len(work.Needs) == 0 && !slices.ContainsFunc(faults, isUnknown)
		sure = sure && (!h.makesFiles || !errors.Is(err, fs.ErrNotExist))
		for _, fault := range faults {
			if sure || errors.As(fault, new(*inventory.ParameterError)) && !isUnknown(fault) && !errors.As(fault, new(jinja.Undefined)) {
				h.add(fullName(sc.role()), host, fault)
			}
		}
		for s := range program.Walk(work.Steps...) {
			doubts = doubts || s.Kind == program.Stream || s.Kind == program.After
			delegates = delegates || s.Delegated
		}
		for _, edit := range vars.Record(nil, work.Assigned.Assign) {
			assigned = append(assigned, edit.Name)
			doubts = doubts || edit.Kind != vars.EditSet
		}
		doubts = doubts || !sure
	}
	h.markUnknown(assigned...)
	h.makesFiles = h.makesFiles || delegates
	if doubts {
		h.doubt()
	}
}

// early returns the variables of a scope as they are known before the run, and whether the play's files could be read.
func (w *walker) early(sc *scope) (l vars.Scope, complete bool) {
	complete = w.readVarsFiles(w.scope()) == nil
	l = w.layers(sc, nil)
	l.Magic = earlyMagic{l.Magic}
	l.Foreign = w.endChain
	l.Gather = func(*inventory.Host) (vars.State, error) {
		w.endChain()
		return vars.State{}, jinja.Unknown{Cause: theFacts}
	}
	return l, complete
}

// earlyMagic lacks the variables that only a running play has.
type earlyMagic struct{ jinja.Mapping }

func (m earlyMagic) Get(key any) (any, error) {
	switch key {
	case "ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts", "ansible_check_mode", "ansible_run_tags",
		"ansible_skip_tags", "ansible_forks", "ansible_limit":
		return nil, jinja.Unknown{Cause: theRun}
	}
	return m.Mapping.Get(key)
}

// leaves returns the errors that one joins.
func leaves(err error) (all []error) {
	if input, ok := err.(*program.InputError); ok {
		err = input.Err
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok && err != nil {
		return []error{err}
	} else if ok {
		for _, inner := range joined.Unwrap() {
			all = append(all, leaves(inner)...)
		}
	}
	return all
}

func (h *Rehearsal) add(role, host string, err error) {
	i := slices.IndexFunc(h.faults, func(f *rehearsed) bool { return f.role == role && f.err.Error() == err.Error() })
	if i < 0 {
		i = len(h.faults)
		h.faults = append(h.faults, &rehearsed{role: role, err: err})
	}
	if f := h.faults[i]; !slices.Contains(f.hosts, host) {
		f.hosts = append(f.hosts, host)
	}
}

// Err returns each error once.
func (h *Rehearsal) Err() error {
	errs := make([]error, len(h.faults))
	for i, f := range h.faults {
		hosts := f.hosts[0]
		if len(f.hosts) > 1 {
			hosts += fmt.Sprintf(" and %d more", len(f.hosts)-1)
		}
		errs[i] = fmt.Errorf("role %s on %s: %w", f.role, hosts, f.err)
	}
	return errors.Join(errs...)
}

// GoTasks returns the tasks or the handlers that a Go role of the play has for its first host, as far as
// that is known before the run.
func (p *Play) GoTasks(role *project.Role, handlers bool) []*project.Task {
	if p.outlines == nil {
		p.outlines = map[string][2][]*project.Task{}
		w := p.previewWalker(cmp.Or(p.candidates()...))
		p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
			if r := v.scope.role(); v.task.Module == project.GoRole && r != nil {
				layers, _ := w.early(v.scope)
				a := w.arrival(v.scope, layers)
				a.Lenient = true
				work, _ := w.build(v.scope, a) // a rehearsal reports it
				t := w.translator(work, v.scope)
				p.outlines[r.Key] = [2][]*project.Task{t.tasks(work.Steps, nil), t.handlers()}
			}
		})
	}
	if handlers {
		return p.outlines[role.Key][1]
	}
	return p.outlines[role.Key][0]
}
