package interp

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The handlers of a Go role are known only once its code has run, but an earlier task may notify one:
//
//	pre_tasks: [{command: ./rotate, notify: restart nginx}]
//	roles: [nginx]
//
// So among the play's handlers, the role has a stand-in, in whose place its own ones run. If a task may notify
// one before the host has reached the role, the role's code runs only to learn their names. If such a handler
// is then due, the code runs again, to learn what it does.

// goCondition is the module of a handler that never runs. It only records that a task with IfChanged is due.
const goCondition = "Go condition"

func (h handler) isStandIn() bool   { return h.task.Module == project.GoHandlers && h.owner == nil }
func (h handler) isCondition() bool { return h.task.Module == goCondition }

// handlers returns those of the role.
func (t *translator) handlers() (list []*project.Task) {
	for _, s := range t.work.Handlers {
		own := *s
		user, action := program.UserOf(s.Marker.Action)
		own.Title = s.Marker.Name
		own.Task = actionTask{name: s.Marker.Name, action: action}
		own.User = user
		task := t.start(&own, nil)
		task.Action = goTask
		task.Module = goTask
		if y := t.work.YAML(s); y != nil {
			task = writtenHandler(task, y)
		}
		list = append(list, task)
	}
	return list
}

func (t *translator) condition(s *program.Step) *project.Task {
	return &project.Task{Keywords: project.Keywords{Name: plain(s.Marker.Name), Code: s.Marker}, Action: goCondition, Module: goCondition}
}

// inherits reports whether h is a condition for whose task an earlier run has left a record under another name.
func (h handler) inherits(w *walker, r program.Record) bool {
	m, isCondition := h.task.Code.(*program.Marker)
	if !isCondition {
		return false
	}
	stored, key := stepid.CutKey(r.Name)
	for _, name := range program.NumberedNames(*m) {
		if stored == w.markerOf(&project.Task{Keywords: project.Keywords{Name: plain(name)}}, h.scope) {
			r.Name = name + key
			r.Origin.Task = strings.TrimPrefix(r.Origin.Task, h.scope.qualified(""))
			_, inherits := program.Inherit(*m, r)
			return inherits
		}
	}
	return false
}

// member returns the task that a condition is for, or nil.
func (h handler) member() *stepid.Member {
	m, isCondition := h.task.Code.(*program.Marker)
	if !isCondition {
		return nil
	}
	return program.MemberOf(*m)
}

// disowns reports whether a note in the record of a condition is for another step, as of another release.
func (h handler) disowns(line string) bool {
	n, _ := parseNote(line)
	member := h.member()
	return member != nil && member.Disowns([]string{n.Work})
}

// useName returns the name that the records of a role's conditions start with. A later use in the play gets
// another, or the earlier one would take what a failed run has left pending for it.
func (hs handlerSet) useName(r *project.Role) string {
	taken := func(name string) bool {
		prefix := plain(program.ConditionMarker(name + ": ").Name)
		return slices.ContainsFunc(hs, func(h handler) bool { return h.isCondition() && strings.HasPrefix(h.task.Name, prefix) })
	}
	base := filepath.Base(r.Dir)
	name := base
	for n := 2; taken(name); n++ {
		name = fmt.Sprintf("%s (%d)", base, n)
	}
	return name
}

// actionTask runs the action of a handler.
type actionTask struct {
	name   string
	action tasks.Action
	boot   string // the ID that a reboot has to change; empty for other actions
}

func (a actionTask) String() string               { return "handler " + a.name }
func (actionTask) Sample() (before, after string) { return "", "" }

// Action returns what the handler does.
func (a actionTask) Action() tasks.Action { return a.action }

func (a actionTask) Probe() sh.Script {
	return module.If(a.boot != "", readBootID)
}

func (a actionTask) Plan(got string) (tasks.Change, error) {
	steps := []tasks.Step{{Field: "handler", Was: "pending", Want: "done", Op: tasks.Run, Do: a.action.Do()}}
	switch r, reboots := a.action.(tasks.Rebooter); {
	case !reboots || a.boot == "":
		return tasks.Change{Steps: steps, Always: true}, nil
	case got == a.boot:
		return tasks.Change{Steps: steps, Reboots: r.Reboots()}, nil
	}
	return tasks.Change{}, nil
}

const readBootID sh.Script = "cat /proc/sys/kernel/random/boot_id"

// withBoot completes the task of a handler that reboots the host. It returns other tasks as they are.
func (c *call) withBoot(t tasks.Task) (tasks.Task, error) {
	a, _ := t.(actionTask)
	if _, reboots := a.action.(tasks.Rebooter); !reboots {
		return t, nil
	}
	o, err := c.doTyped(&program.Step{}, factProbe{name: "boot", script: readBootID})
	a.boot = o.Before
	return a, err
}

func (a actionTask) Secrets() []sh.Secret {
	if s, ok := a.action.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// declare gives the stand-in of a role its handlers. One that replaces a notified one of its name is notified too.
func (hs *handlerSet) declare(w *walker, role *project.Role, list []*project.Task) {
	at := slices.IndexFunc(*hs, func(h handler) bool { return h.isStandIn() && h.scope.role() == role })
	(*hs)[at].declared = true
	standIn := (*hs)[at]
	for _, t := range list {
		h := handler{task: t, scope: standIn.scope, group: standIn.group, marker: w.markerOf(t, standIn.scope), usage: &usage{}, owner: standIn.task}
		i := slices.IndexFunc(*hs, func(other handler) bool {
			return other.owner == h.owner && other.marker == h.marker && other.name(w) == h.name(w)
		})
		if i < 0 {
			h.order = hs.nextOrder()
			*hs = append(*hs, h)
			continue
		}
		old := (*hs)[i]
		replacesAction := actionOf(old.task) != actionOf(t)
		if old.notified && old.task.Module == goTask && replacesAction {
			w.notice(warning.PlaybookTask.Labelf("%s: the role %s has replaced its notified handler %q with a different one, and as in Ansible only that "+
				"one runs; give each use of the role its own name for it", t.Place, fullName(role), t.Name))
		}
		h.order = old.order
		h.notifications = old.notifications
		(*hs)[i] = h
	}
}

// actionOf returns the script of a typed handler, or "".
func actionOf(t *project.Task) sh.Script {
	if code, ok := t.Code.(*goStep); ok && code.own == nil {
		return code.Task.(actionTask).action.Do()
	}
	return ""
}

// warnOfNamesakes follows a change by a step. As in Ansible, it notifies the last handler of each name,
// and a Go role is unlikely to mean another role's.
func (c *call) warnOfNamesakes(s *program.Step) {
	for _, m := range s.Notify {
		found, _ := c.handlers.find(c.walker, plain(m.Name))
		_, own := program.UserOf(m.Action)
		for _, i := range found {
			h := c.handlers[i]
			if other := actionOf(h.task); other != "" && h.scope.role() != c.scope.role() && m.Action != (program.PlaybookHandler{}) && other != own.Do() {
				c.notice(warning.PlaybookTask.Labelf("%s: the handler %q of the role %s runs in place of this one, because it comes later in the play; "+
					"give them different names", c.task.Place, m.Name, fullName(h.scope.role())))
			}
		}
	}
}

// addGoHandlerNames adds the handlers of the Go roles that the host has not reached, so that they can be notified.
func (w *walker) addGoHandlerNames() {
	for i := range w.handlers {
		if h := w.handlers[i]; h.isStandIn() && !h.declared {
			sc := h.scope.enter(&h.task.Keywords)
			work, _ := w.buildLeniently(sc) // the role reports it, if the host reaches it
			list := w.translator(work, sc).handlers()
			for j, t := range list {
				list[j] = &project.Task{Keywords: h.task.Keywords, Action: project.GoHandlers, Module: project.GoHandlers, Listen: t.Listen}
				list[j].Name = handlerName(t)
				list[j].Code = t.Code
			}
			w.handlers.declare(w, sc.role(), list)
		}
	}
}

// runGoHandlerByName includes the handler as the role declares it now.
func runGoHandlerByName(c *call, _ *module.Args, _ *jinja.Dict) (module.Result, error) {
	work, err := c.buildKnowing(c.firstArrival())
	if err != nil {
		return nil, err
	}
	t := c.translator(work, c.scope)
	list := slices.DeleteFunc(t.handlers(), func(h *project.Task) bool { return handlerName(h) != c.task.Name })
	if len(list) == 0 {
		t.err = cmp.Or(t.err, fmt.Errorf("the role no longer declares the handler %q", c.task.Name))
	}
	if t.err != nil {
		return nil, invalidError{t.err}
	}
	return nil, c.include(&project.Included{Tasks: list}, false)
}

// runInPlace runs the handler that is written at a place in the list, or those of a stand-in.
func (w *walker) runInPlace(i int, at *scope) error {
	h := w.handlers[i]
	if h.owner != nil {
		return nil
	} else if !h.isStandIn() {
		return w.runHandler(i, at)
	}
	n := 0
	for j := 0; j < len(w.handlers); j++ {
		if w.handlers[j].owner == h.task {
			n++
			if err := w.runHandler(j, at.below(n)); err != nil {
				return err
			}
		}
	}
	return nil
}

// ifChanged runs a step if its condition is pending, and then removes the record of that.
func (w *walker) ifChanged(t *project.Task, code *goStep, sc *scope) error {
	name := plain(code.If.Marker.Name)
	i := slices.IndexFunc(w.handlers, func(h handler) bool { return h.isCondition() && h.task.Name == name && h.scope.role() == code.of.role })
	if trial := *w; !trial.selectsAny([]*project.Task{t}, sc) { // it stays pending
		w.handlers[i].own = nil
		return nil
	}
	w.endChain()
	w.handlers.claim(w, i)
	h := w.handlers[i]
	task := *t
	step := *code.Step
	own := *code
	step.If = nil
	own.Step = &step
	task.Code = &own
	switch {
	case h.notified || len(h.earlier) > 0:
	case h.maybe != nil:
		sc = sc.onlyIf(jinja.Unknown{Cause: "an earlier task"}, t.Place)
	default:
		task.When = extend([]value.Node{vars.Written(false).At(t.Place)}, t.When...)
	}
	if err := w.node(&task, sc); err != nil {
		w.handlers[i].own = nil // or the end of the play would remove it
		return err
	}
	w.handlers[i].notifications = notifications{keptPending: h.keptPending}
	return w.handlers.clearRecords(w, i, h.notifications)
}
