package interp

import (
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// This file gives the play the fields that a Go role assigns.

// lateAssignment says that a function of Host.After has assigned a variable. That runs once the code
// around it has returned, so the values from that code are out of date. Lookaheads share the list.
type lateAssignment struct {
	by      *translator
	name    string
	unknown *jinja.Unknown // check mode: why its value is not known; may be nil
	earlier *lateAssignment
}

// outdates reports whether the list has a newer value for a variable than the code of t. The list may be nil.
func (a *lateAssignment) outdates(t *translator, name string) bool {
	for ; a != nil; a = a.earlier {
		if a.name == name && a.by.work == t.work && a.by.depth > t.depth {
			return true
		}
	}
	return false
}

func (t *translator) noteLate(w *walker, names []string, unknown *jinja.Unknown) {
	for _, name := range names {
		w.late = &lateAssignment{by: t, name: name, unknown: unknown, earlier: w.late}
	}
}

// runAndAssign runs the steps of a Go role, and calls assign unless they fail. A lookahead that passes
// their end calls it too.
func (w *walker) runAndAssign(run func(*walker) error, assign func(*walker)) error {
	done := w.pushContinuation(func(w *walker) error {
		assign(w)
		return nil
	})
	err := run(w)
	done()
	if err == nil || err == errEndRole {
		assign(w)
	}
	return err
}

// assignFor gives the host the variables that the role had assigned when it added a step.
func (w *walker) assignFor(code *goStep) {
	if code.assigned != nil {
		code.of.assign(w, *code.assigned)
	}
	if code.own != nil {
		code.of.give(w, *code.own)
	}
}

// assign gives the host what the code of t has assigned.
func (t *translator) assign(w *walker, all vars.Ranked) {
	t.give(w, all)
	if t.depth > 0 {
		t.noteLate(w, assignedNames(all), nil)
	}
}

// give sets the variables that are not out of date.
func (t *translator) give(w *walker, all vars.Ranked) {
	current := vars.Ranked{Set: &jinja.Dict{}, Included: all.Included}
	for name, v := range all.Set.All {
		if !w.late.outdates(t, name.(string)) {
			current.Set.Set(name, v)
		}
	}
	current.Included.Pairs = slices.DeleteFunc(slices.Clone(all.Included.Pairs), func(e value.Entry) bool { return w.late.outdates(t, e.Key) })
	if len(assignedNames(current)) > 0 {
		w.changeVars(current.Assign)
		t.noteAssigned(w, current.Set)
	}
}

// goAssignment is a value that the Go role in some directory has given a variable.
type goAssignment struct {
	dir   string
	value any
}

func (t *translator) noteAssigned(w *walker, set *jinja.Dict) {
	if w.ahead != nil || t.role == nil {
		return
	}
	w.run.with(w.host, func(h *hostState) {
		if h.goAssigned == nil {
			h.goAssigned = map[string]goAssignment{}
		}
		for name, v := range set.All {
			h.goAssigned[name.(string)] = goAssignment{t.role.Dir, v}
		}
	})
}

// warnOfOwnValues warns of each input that has its value from an earlier use of the role. That may be a default
// for other parameters, but the role may also add to it on purpose, so the value has to stay.
func (c *call) warnOfOwnValues(work *GoWork, a Arrival) {
	role := c.scope.role()
	var assigned map[string]goAssignment
	c.run.with(c.host, func(h *hostState) { assigned = maps.Clone(h.goAssigned) })
	var own []string
	for name, last := range assigned {
		v, isSet := c.state.Set(name)
		if isSet && last.dir == role.Dir && reflect.DeepEqual(last.value, v) {
			own = append(own, name)
		}
	}
	if own == nil {
		return
	}
	for _, name := range work.Inputs(own) {
		_, outranked := a.View(vars.Ranked{}).Outranked(name)
		if !outranked {
			c.notice(warning.DerivedDefault.Labelf("the role %s gets %s from its own earlier use, since a field that it assigns lasts like set_fact; "+
				"derive a default in a local variable, or give the field the tag `hrun:\"assigned\"` if the value is meant to last", fullName(role), name))
		}
	}
}

func assignedNames(r vars.Ranked) (names []string) {
	for name := range r.Set.All {
		names = append(names, name.(string))
	}
	for _, e := range r.Included.Pairs {
		names = append(names, e.Key)
	}
	return names
}

// unsureAssignments are those of a function of Host.After whose input a check does not know.
type unsureAssignments struct {
	names []string
	why   jinja.Unknown
}

// unsureAssignments returns nil if the function of a branch gets what it would get in a run. Besides its
// result, it may read a field that an earlier function would have assigned.
func (c *call) unsureAssignments(code *goStep) *unsureAssignments {
	why := c.outer.reachUnknown
	for a := c.late; a != nil && why == nil; a = a.earlier {
		if a.by.work == code.of.work {
			why = a.unknown
		}
	}
	if why == nil {
		return nil
	}
	names, hasBody := code.of.work.MayAssign(code.Step)
	if !hasBody && c.check != nil { // later results are provisional, since it may assign any other
		predict(c).task(program.Declaration{Alters: effects.Anything.All()}, false, false)
	}
	return &unsureAssignments{names: names, why: *why}
}

// mark makes the variables unknown. U may be nil.
func (u *unsureAssignments) mark(w *walker, t *translator) {
	if u != nil {
		w.markUnknown(u.names, u.why.Cause)
		t.noteLate(w, u.names, &u.why)
	}
}
