package interp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// A later run must run a pending handler as this one would have, but its variables may be gone by then:
//
//	- name: restart
//	  service: {name: "{{ service_name }}", state: restarted}
//	  when: upgrade.changed
//
// They are of three kinds.
//
//   - Those of -e, of a role's use and of an include say which instance of the handler is meant, such as
//     service_name if it is a parameter of the role. Each instance has its own record.
//   - Those that tasks have set, such as upgrade, end with the run. The record has a note of them. What the
//     next run sets itself replaces a noted value, unless that tells what the failed run has changed.
//   - All others are the project's. The next run takes them as they are then, since an edit may be the fix
//     for what has failed.
//
// A record never has the text of a value, which may be secret.

const (
	noteVersion  = 1
	instanceMark = program.InstanceMark
	renderedName = "" // stands for the handler's own name among its variables
)

// note is a line of a record. It has no text of any value; see package memento.
type note struct {
	Version  int               `json:"version"`
	Instance map[string]string `json:"instance,omitempty"` // digests, by variable
	Values   map[string]any    `json:"values,omitempty"`
	Held     bool              `json:"held,omitempty"` // the handler has a condition, and it was true

	Repeatable []string `json:"repeatable,omitempty"`  // of Values; see [assignment.isRepeatable]
	MaskedName string   `json:"masked_name,omitempty"` // see [handler.maskedName]
	Work       string   `json:"work,omitempty"`        // whose it is; see [handler.id] and [handler.disowns]
}

func parseNote(line string) (n note, ok bool) {
	if json.Unmarshal([]byte(line), &n) != nil || n.Version != noteVersion {
		return note{}, false
	}
	return n, true
}

// notification is this run's part of a record.
type notification struct {
	name   string // of the record: the handler's marker, and a digest of its instance if it has one
	note   note   // zero unless the handler has variables or is a condition
	varies bool   // the note has values that tasks have set
}

func (n notification) line() string {
	if n.note.Version == 0 {
		return ""
	}
	line, _ := json.Marshal(n.note) // of plain values
	return string(line)
}

func (h *handler) hasNoLog() bool { return h.task.NoLog != nil || h.scope.keywords.NoLog != nil }

// isSecret also finds the secrets that are too short to be masked, since a digest would reveal them.
func (w *walker) isSecret(text string) bool {
	return w.driver.Mask(text) != text || w.run.vars.HoldsSecret(text)
}

// notification returns what a record has to say of the handler now. For assumed, see [handler.noteValues].
func (h *handler) notification(w *walker, assumed *jinja.Dict) notification {
	n := h.plainNotification()
	if len(h.reads(w).names) == 0 {
		return n
	}
	n.note = note{Version: noteVersion, Instance: h.instance(w), MaskedName: h.maskedName(w), Work: cmp.Or(n.note.Work, h.id(w).Note())}
	if len(n.note.Instance) > 0 || n.note.MaskedName != "" {
		n.name += instanceMark + memento.Digest(fmt.Sprint(n.note.Instance) + n.note.MaskedName)[:6]
	}
	h.noteValues(w, &n, assumed)
	return n
}

// plainNotification is that of a handler without variables, such as a Go role's condition.
func (h *handler) plainNotification() notification {
	n := notification{name: h.marker}
	if member := h.member(); member != nil {
		n.note = note{Version: noteVersion, Work: member.WorkNote()}
	}
	return n
}

// noteValues notes the variables that tasks have set, and whether the handler's condition holds. Assumed
// has those that the current call is about to set, and may be nil.
func (h *handler) noteValues(w *walker, n *notification, assumed *jinja.Dict) {
	u := h.reads(w)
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
		hidden := h.hasNoLog()
		w.run.with(w.host, func(s *hostState) { hidden = hidden || s.hidden[name] })
		keeper := memento.Keeper{Reads: u.has, Secret: func(text string) bool { return hidden || w.isSecret(text) }}
		n.note.Values[name] = keeper.Keep(name, v)
		n.varies = true
		if !isAssumed && w.assignments.isRepeatable(w, name) {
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
func (h *handler) record(w *walker, name, line string) program.Record {
	r := program.Record{Name: name, Owner: h.id(w).Note()}
	for _, e := range slices.Concat(h.keptPending, h.earlier, []earlierRun{{record: name, line: line}}) {
		if e.record == name && e.line != "" {
			r.Notes = append(r.Notes, e.line)
		}
	}
	return r
}

// current returns a record as it should be on the host, and whether it is needed at all.
func (h *handler) current(w *walker, name string) (program.Record, bool) {
	for _, n := range h.own {
		if n.name == name {
			return h.record(w, name, n.line()), true
		}
	}
	return h.record(w, name, ""), slices.ContainsFunc(slices.Concat(h.keptPending, h.earlier), func(e earlierRun) bool { return e.record == name })
}
