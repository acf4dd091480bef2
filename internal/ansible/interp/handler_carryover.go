package interp

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// A run has failed between a change and its handler:
//
//	- {get_url: {url: "{{ release }}", dest: /opt/app.tar}, register: download, notify: unpack}
//	- {command: ./step-that-fails}
//
// The next run finds the file in order, so nothing notifies unpack, and download.changed is false. But it
// claims the handler's record, restores the variables from the note in that, and runs the handler with them.
// That is a carryover.
//
// A record is removed only when its work is done. If this run cannot do what the earlier one would have, the
// handler stays pending, with a warning. It must not fail: it would then fail every later run.

// earlierRun is what one failed run has left in a handler's record.
type earlierRun struct {
	record  string          // the record's name
	claimed *program.Record // the record as it was found on the host
	line    string          // the run's note; empty if the record has none
	scope   *scope          // of the handler, when the record was claimed
}

// carryover is a handler as an earlier run has notified it.
type carryover struct {
	earlierRun
	task            *project.Task
	values          *jinja.Dict // the earlier run's variables that differ from this one's; may be nil
	mustRun         bool        // it is not done if it is skipped, since the earlier run might have run it
	valuesReplaced  bool        // this run has replaced values of the earlier one, or has a failed result for it
	conditionWaived bool        // its condition held and cannot be evaluated again, so it is taken to hold
	mayBeNotified   bool        // check mode: this run may notify it too, and then define more

	begun   bool  // an item of its loop has run
	worked  bool  // a task has run for it that does more than include others
	missing error // what it lacks to run; nil if nothing
}

var errNoInstance = errors.New("its record is from an older release, and does not say which use of the role has notified it; " +
	"do its work by hand where that is needed")

// leftover returns the record of the earlier run that the scope's tasks run for, or nil.
func (sc *scope) leftover() *program.Record {
	if sc.carryover == nil {
		return nil
	}
	return sc.carryover.claimed
}

// isPlain reports whether the handler runs with the values of this run.
func (carry *carryover) isPlain() bool { return carry.values == nil && carry.missing == nil }

// carryovers returns the earlier runs for which the handler has to run. Those with this run's values are
// covered instead if this run has notified the handler too.
func (h *handler) carryovers(w *walker) (all, covered []*carryover) {
	for _, e := range h.earlier {
		carry := h.recall(w, e)
		same := slices.IndexFunc(all, func(other *carryover) bool {
			return carry.missing == nil && other.missing == nil && sameInstance(other.record, e.record) && sameValues(carry.values, other.values)
		})
		isRenewed := slices.ContainsFunc(h.own, func(n notification) bool { return sameInstance(n.name, e.record) })
		switch {
		case h.notified && carry.isPlain() && (e.scope == h.scope || isRenewed):
			covered = append(covered, carry)
		case same < 0:
			all = append(all, carry)
		case carry.mustRun && !all[same].mustRun: // its note is the one to keep
			all[same] = carry
		}
	}
	return all, covered
}

func sameValues(a, b *jinja.Dict) bool { return a == b || a != nil && b != nil && jinja.Equal(a, b) }

// recall restores the variables of an earlier run.
func (h *handler) recall(w *walker, e earlierRun) *carryover {
	carry := &carryover{earlierRun: e, task: h.task, mayBeNotified: h.maybe != nil}
	if e.line == "" { // nothing tells what the condition was
		carry.mustRun = slices.ContainsFunc(h.reads(w).names, func(name string) bool { _, set := w.state.Set(name); return set })
		if jinja.IsTemplate(h.task.Name) && w.handlers.hasOtherInstance(w, h) {
			carry.missing = errNoInstance
		}
		return carry
	}
	then, ok := parseNote(e.line)
	if !ok {
		carry.missing = errors.New("its record cannot be read")
		return carry
	}
	latest := *carry
	carry.restore(w, h, then, false)
	if then.Held || h.task.Loop != nil || len(h.task.When)+len(e.scope.keywords.When) == 0 {
		return carry
	}
	// The earlier values must not skip a handler whose condition holds with those of this run.
	latest.restore(w, h, then, true)
	if !carry.mayRun(w) && latest.mayRun(w) {
		return &latest
	}
	return carry
}

// mayRun reports whether the condition of the carryover holds, or may.
func (carry *carryover) mayRun(w *walker) bool {
	sc := carry.scope.enter(&carry.task.Keywords)
	k := keyword.Evaluator{View: w.quietVariables(sc, carry.values)}
	holds, _ := k.Conditions(sc.keywords.When)
	return holds || isUnknown(k.Err)
}

// restore gives a carryover the values of its note. With latest, all that this run has set replaces them.
func (carry *carryover) restore(w *walker, h *handler, then note, latest bool) {
	u := h.reads(w)
	view := w.quietVariables(carry.scope.enter(&h.task.Keywords), nil)
	restorer := memento.Restorer{Literals: w.literals, Again: h.notified, Latest: latest}
	var undecided, failing, unrecorded bool
	for _, name := range u.names {
		if view.Extra(name) {
			continue
		}
		now, set := w.state.Set(name)
		kept, noted := then.Values[name]
		if !noted {
			unrecorded = unrecorded || set && tellsMoreThanChange(u, name, now)
			continue
		}
		if !set {
			now = jinja.Undefined{}
			if declared, defined, _ := view.Var(name); defined {
				now = declared
			}
		}
		v, differs, complete := restorer.Restore(kept, now)
		failing = failing || isFailure(v)
		isResult, _ := memento.Outcome(kept)
		switch {
		case complete && !differs:
		case set && !isResult && (latest || slices.Contains(then.Repeatable, name)):
			carry.valuesReplaced = true
		case complete:
			carry.values = withLocals(carry.values, jinja.DictOf(name, v))
		case u.work[name] || h.task.Loop != nil:
			carry.missing = fmt.Errorf("%s was different then", name)
		default:
			undecided = true
		}
	}
	carry.valuesReplaced = carry.valuesReplaced || restorer.Replaced || failing
	conditionHeld := then.Held && !restorer.Recovered
	itemsMayDiffer := carry.valuesReplaced && h.task.Loop != nil
	carry.mustRun = failing || unrecorded || conditionHeld || itemsMayDiffer
	overridden := slices.ContainsFunc(u.names, func(name string) bool { return !u.work[name] && view.Extra(name) })
	carry.conditionWaived = undecided && then.Held && !overridden && !carry.valuesReplaced
}

// tellsMoreThanChange reports whether a handler reads more of a variable than whether a task has changed something.
func tellsMoreThanChange(u *usage, name string, v any) bool {
	keeper := memento.Keeper{Reads: u.has, Secret: func(string) bool { return true }}
	isResult, detailed := memento.Outcome(keeper.Keep(name, v))
	return !isResult || detailed
}

func isFailure(v any) bool {
	result, ok := v.(jinja.Mapping)
	if !ok {
		return false
	}
	failed, _ := result.Get("failed")
	return failed == true
}

// literals calls f for the values that the project spells out.
func (w *walker) literals(f func(any)) {
	w.run.mu.Lock()
	sources := slices.Sorted(maps.Keys(w.run.sources))
	w.run.mu.Unlock()
	for _, path := range sources {
		if n, err := w.run.vars.InspectYAML(path); err == nil {
			vars.Literals(n, f)
		}
	}
	for _, n := range w.files {
		vars.Literals(n, f)
	}
	w.quietVariables(w.scope(), nil).Literals(f)
}

// settle keeps the carryover of the i-th handler pending, with a warning, unless it is done.
func (carry *carryover) settle(w *walker, i int, at *scope, ran bool) {
	includedNothing := ran && !carry.worked && w.includes(carry.task)
	why := "its condition is false in this run, so it stays pending"
	switch {
	case slices.Contains(carry.claimed.Foreign, carry.line):
		return
	case carry.missing == errNoInstance:
		why = carry.missing.Error()
	case carry.missing != nil:
		why = fmt.Sprintf("this run lacks a value for it, so it stays pending (%v); pass the value with -e", carry.missing)
	case !ran && carry.mustRun:
	case includedNothing && carry.valuesReplaced && w.ahead == nil:
		why = "all that it includes is skipped in this run, so it stays pending"
	default:
		return
	}
	w.handlers[i].keptPending = extend(w.handlers[i].keptPending, carry.earlierRun)
	carry.reportPending(w, at, why)
}

// reportUnreached follows a play that has ended early, before the handlers whose records it has claimed.
func reportUnreached(w *walker) {
	for i, h := range w.handlers {
		if h.due() && len(h.earlier) > 0 {
			at := w.scope().below(len(sectionNames)*2+2, i+1)
			h.recall(w, h.earlier[0]).reportPending(w, at, "the play has ended before its handlers, so it stays pending")
		}
	}
}

// reportPending warns of a carryover that is not done, and keeps a check from finding the host in sync.
func (carry *carryover) reportPending(w *walker, at *scope, why string) {
	carry.warn(w, why)
	if w.check != nil {
		sc := carry.scope.enter(&carry.task.Keywords)
		sc.carryover = carry
		c := call{walker: w, task: carry.task, scope: sc, view: w.quietVariables(sc, carry.values), id: at.id()}
		c.reportUnchecked("an earlier run has left it pending, and this one cannot run it", false)
	}
}

func (carry *carryover) warn(w *walker, why string) {
	w.driver.Warn(warning.LeftoverHandler.Labelf("%s: an earlier run left the handler %q pending, but %s; to drop it, %s",
		w.host, carry.scope.qualified(handlerName(carry.task)), why, cmp.Or(carry.claimed.Drop, "remove "+carry.claimed.Path)))
}

// staysPending reports whether a call is the carryover's handler, and has failed for an undefined variable
// before it has done anything. If so, it records the error. The carryover may be nil.
func (carry *carryover) staysPending(c *call, err error) bool {
	if carry == nil || carry.task != c.task || carry.mayBeNotified {
		return false
	}
	hasWorked := carry.begun || c.stepCount > 0
	lacksVariable := !isUnknown(err) && errors.As(err, new(jinja.Undefined))
	if hasWorked || !lacksVariable {
		return false
	}
	if k := (keyword.Evaluator{View: c.view}); k.Bool(c.scope.keywords.IgnoreErrors, false) {
		return false
	}
	if c.ahead == nil {
		carry.missing = withPlace(err, c.task.Place)
	}
	return true
}

// endsLoop records the outcome of an item, and reports whether the handler stays pending. Then no other
// item may run, because every later run would repeat it. The carryover may be nil.
func (carry *carryover) endsLoop(c *call, o *outcome) bool {
	if carry == nil || carry.task != c.task || c.ahead != nil {
		return false
	}
	carry.begun = carry.begun || !o.skipped
	return carry.missing != nil
}

// noteWork follows a task that has run for the carryover, which may be nil.
func (carry *carryover) noteWork(w *walker, t *project.Task) {
	if carry != nil && w.ahead == nil && !w.includes(t) && t.Module != "meta" {
		carry.worked = true
	}
}
