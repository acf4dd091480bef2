package interp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// A handler's variables are of three kinds. Those of -e, of a role's use and of an include say which
// instance it is, so each instance has its own record. Those that tasks have set are gone after the run,
// so the record has a note of them. All others are the project's: the next run takes them as they
// are then, since an edit may be the fix for what has failed. For the same reason, what the next run
// sets itself replaces a noted value, unless that tells what the failed run has changed.

const (
	noteVersion  = 1
	instanceMark = " #"
	renderedName = "" // stands for the handler's own name among its variables
)

// note is a line of a record. It has no text of any value; see package memento.
type note struct {
	Version  int               `json:"version"`
	Instance map[string]string `json:"instance,omitempty"` // digests, by variable
	Values   map[string]any    `json:"values,omitempty"`
	Held     bool              `json:"held,omitempty"` // the handler has a condition, and it was true

	Repeatable []string `json:"repeatable,omitempty"` // of Values; see [walker.isRepeatable]
}

func parseNote(line string) (n note, ok bool) {
	if json.Unmarshal([]byte(line), &n) != nil || n.Version != noteVersion {
		return note{}, false
	}
	return n, true
}

// notification is this run's part of a record.
type notification struct {
	name   string
	note   note // zero if the handler has no variables
	varies bool // it depends on earlier tasks
}

func (n notification) line() string {
	if n.note.Version == 0 {
		return ""
	}
	line, _ := json.Marshal(n.note) // of plain values
	return string(line)
}

// usage says which variables and keys a handler may read.
type usage struct {
	names []string        // sorted
	work  map[string]bool // those that are not only in its condition; nil until they are known
}

func (u *usage) has(name string) bool {
	_, found := slices.BinarySearch(u.names, name)
	return found
}

// usageOf includes what the handler includes, and the handlers that it notifies.
func (w *walker) usageOf(h *handler) *usage {
	u := h.usage
	if u.work != nil {
		return u
	}
	u.work = map[string]bool{}
	all := map[string]bool{}
	own := []string{}
	w.forEachWithin(h.task, h.scope, func(found foundTask) {
		t := found.task
		k := &found.scope.keywords
		view := w.quietVariables(found.scope, nil)
		nodes := slices.Concat(t.Args, k.Environment, k.Notify, []value.Node{{Kind: value.Text, Text: t.Name + t.Action}})
		nodes = extendBy(extendBy(nodes, k.DelegateTo), k.BecomeUser)
		if t.Loop != nil {
			nodes = append(nodes, t.Loop.Items)
		}
		for _, n := range nodes {
			view.Mention(u.work, n, false)
		}
		for _, key := range []string{"var", "that"} { // of debug and assert
			for _, args := range t.Args {
				n, _ := args.Get(key)
				view.Mention(u.work, n, true)
			}
		}
		for _, n := range k.When {
			if t == h.task {
				view.Mention(all, n, true)
			} else {
				view.Mention(u.work, n, true)
			}
		}
		if t.Register != nil {
			own = append(own, t.Register.Text)
		}
		for _, n := range k.Notify {
			for _, name := range (&keyword.Evaluator{View: view}).Strings(&n) {
				next, _ := w.handlersFor(name)
				for _, i := range next {
					for _, name := range w.usageOf(&w.handlers[i]).names {
						all[name] = true
					}
				}
			}
		}
	})
	maps.Copy(all, u.work)
	for _, name := range own {
		delete(all, name)
	}
	u.names = slices.Sorted(maps.Keys(all))
	return u
}

// instanceOf returns digests of the variables that tell apart the uses of a handler's definition.
// It leaves out secrets, and switches such as -e debug=true.
func (w *walker) instanceOf(h *handler) map[string]string {
	u := w.usageOf(h)
	sc := h.scope
	if len(u.work) == 0 {
		return nil
	}
	view := w.quietVariables(sc.enter(&h.task.Keywords), nil)
	digests := map[string]string{}
	for _, name := range append([]string{renderedName}, u.names...) {
		_, set := w.state.Set(name)
		_, local := sc.locals.Lookup(name)
		fromUse := local || hasKey(sc.params, name) || !set && hasKey(sc.vars, name)
		switch {
		case name == renderedName && jinja.IsTemplate(h.task.Name):
		case !u.work[name]:
			continue
		case fromUse || view.Extra(name):
		default:
			continue
		}
		v, err := instanceValue(view, h, name)
		text, _ := jinja.String(v)
		_, isSwitch := value.ParseBool(text)
		if err != nil || v == nil || isSwitch {
			continue
		}
		mayBeSecret := secret.IsCoreName(name) || w.isSecret(text) || view.Extra(name) && handlerHasNoLog(h)
		if !mayBeSecret {
			digests[name] = memento.Digest(v)
		}
	}
	return digests
}

func instanceValue(view *vars.View, h *handler, name string) (any, error) {
	if name == renderedName {
		return view.Text(value.Node{Place: h.task.Place, Kind: value.Text, Text: h.task.Name})
	}
	v, _, err := view.Var(name)
	v, _ = memento.WithoutSecrets(v)
	return v, err
}

func handlerHasNoLog(h *handler) bool { return h.task.NoLog != nil || h.scope.keywords.NoLog != nil }

// isSecret also finds the secrets that are too short to be masked, since a digest would reveal them.
func (w *walker) isSecret(text string) bool {
	return w.driver.Mask(text) != text || w.run.vars.HoldsSecret(text)
}

// notification returns what the call records of a handler. That is before its change, so it
// assumes the result.
func (c *call) notification(i int) notification {
	h := &c.handlers[i]
	if n, ok := c.notifications[i]; ok {
		return n
	}
	n := notification{name: h.marker}
	if !c.isCertain() || len(c.usageOf(h).names) == 0 {
		return n
	}
	n.note = note{Version: noteVersion, Instance: c.instanceOf(h)}
	if len(n.note.Instance) > 0 {
		n.name += instanceMark + memento.Digest(fmt.Sprint(n.note.Instance))[:6]
	}
	var assumed *jinja.Dict
	if r := c.task.Register; r != nil && r.Kind != value.Mapping {
		result := jinja.DictOf("changed", true)
		if c.item != nil {
			result = jinja.DictOf("changed", true, "results", extend(c.scope.progress.done, any(withLocals(result, c.locals))))
		}
		assumed = jinja.DictOf(r.Text, result)
		if c.hasNoLog() {
			c.hide(r.Text)
		}
	}
	c.noteValues(h, &n, assumed)
	if c.notifications == nil {
		c.notifications = map[int]notification{}
	}
	c.notifications[i] = n
	return n
}

// noteValues notes the variables that tasks have set, and whether the handler's condition holds.
func (w *walker) noteValues(h *handler, n *notification, assumed *jinja.Dict) {
	u := w.usageOf(h)
	sc := h.scope.enter(&h.task.Keywords)
	assumed = withLocals(h.inherited, assumed)
	k := keyword.Evaluator{View: w.quietVariables(sc, assumed)}
	holds, _ := k.Conditions(sc.keywords.When)
	n.note.Held = holds && len(sc.keywords.When) > 0 && h.task.Loop == nil
	n.note.Values = map[string]any{}
	n.note.Repeatable = nil
	for _, name := range u.names {
		v, set := assumed.Lookup(name)
		isAssumed := set
		if !set {
			v, set = w.state.Set(name)
		}
		if k.View.Extra(name) { // a switch that has allowed the handler is part of its condition
			v, _, _ = k.View.Var(name)
			text, _ := jinja.String(v)
			v, set = value.ParseBool(text)
			set = set && n.note.Held && !u.work[name]
		}
		if !set {
			continue
		}
		hidden := handlerHasNoLog(h)
		w.run.with(w.host, func(s *hostState) { hidden = hidden || s.hidden[name] })
		keeper := memento.Keeper{Reads: u.has, Secret: func(text string) bool { return hidden || w.isSecret(text) }}
		n.note.Values[name] = keeper.Keep(name, v)
		n.varies = true
		if !isAssumed && w.isRepeatable(name, w.assignments) {
			n.note.Repeatable = append(n.note.Repeatable, name)
		}
	}
}

// hide keeps the values of variables out of the host's records.
func (w *walker) hide(names ...string) {
	w.run.with(w.host, func(s *hostState) {
		if s.hidden == nil {
			s.hidden = map[string]bool{}
		}
		for _, name := range names {
			s.hidden[name] = true
		}
	})
}

// updateRecords follows a task that may have set variables of the handlers that are notified.
func (w *walker) updateRecords(t *project.Task, sc *scope, o *outcome) error {
	if t.Register == nil && len(o.varChanges) == 0 {
		return nil
	}
	if sc.keywords.NoLog != nil || o.noLog {
		if t.Register != nil {
			w.hide(t.Register.Text)
			for _, e := range t.Register.Pairs {
				w.hide(e.Key)
			}
		}
		for _, e := range o.varChanges {
			for _, edit := range vars.Record(nil, e) {
				w.hide(edit.Name)
			}
		}
	}
	var stale []program.Record
	for i := range w.handlers {
		h := &w.handlers[i]
		if len(h.own) == 0 || h.own[len(h.own)-1].note.Version == 0 {
			continue
		}
		n := h.own[len(h.own)-1]
		w.noteValues(h, &n, nil)
		if h.add(n) {
			stale = append(stale, h.record(n.name, n.line()))
		}
	}
	return w.driver.Mark(true, stale...)
}

// add makes a notification the latest, and reports whether the host needs to be told.
func (ns *notifications) add(n notification) bool {
	i := slices.IndexFunc(ns.own, func(other notification) bool { return other.name == n.name })
	isNew := i < 0 || ns.own[i].line() != n.line()
	if i >= 0 {
		ns.own = slices.Delete(slices.Clone(ns.own), i, i+1)
	}
	ns.own = extend(ns.own, n)
	return isNew
}

// has reports whether this run has written a record.
func (ns *notifications) has(name string) bool {
	return slices.ContainsFunc(ns.own, func(n notification) bool { return n.name == name })
}

// record returns a record with the notes of earlier runs, and a line of this one, which may be empty.
func (ns *notifications) record(name, line string) program.Record {
	r := program.Record{Name: name}
	for _, e := range slices.Concat(ns.keptPending, ns.earlier, []earlierRun{{record: name, line: line}}) {
		if e.record == name && e.line != "" {
			r.Notes = append(r.Notes, e.line)
		}
	}
	return r
}

// recordOf returns the record by which the call notifies a handler. It names the task as it is written,
// since its values may be secret.
func (c *call) recordOf(h *handler, n notification) program.Record {
	r := h.record(n.name, n.line())
	r.Origin = program.Origin{Task: c.scope.qualified(cmp.Or(c.task.Name, c.task.Action)), Source: c.task.Place.String()}
	return r
}

// current returns a record as it should be on the host, and whether it is needed at all.
func (ns *notifications) current(name string) (program.Record, bool) {
	for _, n := range ns.own {
		if n.name == name {
			return ns.record(name, n.line()), true
		}
	}
	return ns.record(name, ""), slices.ContainsFunc(slices.Concat(ns.keptPending, ns.earlier), func(e earlierRun) bool { return e.record == name })
}

// clearRecords removes from the host what a handler has just done.
func (w *walker) clearRecords(i int, done notifications) error {
	rewrite, remove := w.recordsAfter(i, done)
	if err := w.driver.Mark(true, rewrite...); err != nil {
		return err
	}
	return w.driver.Mark(false, remove...)
}

// recordsAfter returns what becomes of a handler's records once it has run for some notifications.
func (w *walker) recordsAfter(i int, done notifications) (rewrite, remove []program.Record) {
	var names []string
	for _, n := range done.own {
		names = append(names, n.name)
	}
	for _, e := range done.earlier {
		names = append(names, e.record)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		r, needed := w.handlers[i].current(name)
		for j := 0; j < len(w.handlers) && !needed; j++ { // handlers of one name share a record
			if strings.HasPrefix(name, w.handlers[j].marker) {
				r, needed = w.handlers[j].current(name)
			}
		}
		if !needed {
			remove = append(remove, r)
		} else if len(r.Notes) > 0 || done.has(name) && len(done.earlier) > 0 {
			rewrite = append(rewrite, r)
		}
	}
	return rewrite, remove
}

// recordsToClear implements [program.Ordering.RemovesRecords]. The call must be all that a handler does, and only its exit
// status may decide whether that has succeeded.
func (c *call) recordsToClear() []program.Record {
	h := c.scope.lastRun
	if h == nil || c.run.worker {
		return nil
	}
	isWholeHandler := h.task == c.task && c.task.Loop == nil && len(c.scope.keywords.Notify) == 0
	statusDecides := c.run.modules[c.task.Module].Chains && c.chainCanContinue(true) && !c.readsResult()
	if !isWholeHandler || !statusDecides {
		return nil
	}
	return h.records
}

// lastRun is the run of a handler after which its records are removed.
type lastRun struct {
	task    *project.Task
	records []program.Record
}
