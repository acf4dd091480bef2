package interp

import (
	"cmp"
	"errors"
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
	"github.com/hrun-dev/hrun/internal/warning"
)

// earlierRun is what one failed run has left in a handler's record.
type earlierRun struct {
	record  string
	claimed *program.Record // as it was found on the host
	line    string          // empty if the record has no notes
	scope   *scope          // of the handler, when the record was claimed
}

// carryover is a handler as an earlier run has notified it. If this run cannot do the same, it stays
// pending, and must not fail: it would then fail every later run.
type carryover struct {
	earlierRun
	task            *project.Task
	values          *jinja.Dict // that differ from today's; may be nil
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

// isPlain reports whether it runs with today's values.
func (carry *carryover) isPlain() bool { return carry.values == nil && carry.missing == nil }

// claim takes the records that earlier runs have left of a handler, as its variables are now.
func (w *walker) claim(i int) {
	h := &w.handlers[i]
	if h.script != nil { // see [Frame.takeNotices]
		return
	}
	for _, r := range w.driver.Claim(h.marker, func(r program.Record) bool { return w.belongs(r, h) }) {
		if len(r.Notes) == 0 {
			r.Notes = []string{""}
		}
		for _, line := range r.Notes {
			same := func(e earlierRun) bool { return e.record == r.Name && e.line == line }
			if !slices.ContainsFunc(h.earlier, same) && !slices.ContainsFunc(h.keptPending, same) {
				h.earlier = extend(h.earlier, earlierRun{r.Name, &r, line, h.scope})
			}
		}
	}
}

// belongs reports whether a record is that of the handler's present instance.
func (w *walker) belongs(r program.Record, h *handler) bool {
	if r.Name != h.marker && !strings.HasPrefix(r.Name, h.marker+instanceMark) {
		return false
	}
	if len(r.Notes) == 0 { // from an older release
		return r.Name == h.marker && (jinja.IsTemplate(h.task.Name) || !w.isShadowed(h))
	}
	now := w.instanceOf(h)
	view := w.quietVariables(h.scope.enter(&h.task.Keywords), nil)
	return slices.ContainsFunc(r.Notes, func(line string) bool {
		then, ok := parseNote(line)
		for name, digest := range then.Instance {
			if got, err := instanceValue(view, h, name); !isUnknown(err) && memento.Digest(got) != digest {
				return false
			}
		}
		for name := range now { // -e may replace only what that run has set, or has lacked
			if _, set := then.Values[name]; then.Instance[name] == "" && !set && !view.OnlyExtra(name) {
				return false
			}
		}
		return ok
	})
}

// hasOtherInstance reports whether the play has a handler for another use of the same definition.
func (w *walker) hasOtherInstance(h *handler) bool {
	own := w.instanceOf(h)
	return slices.ContainsFunc(w.handlers, func(other handler) bool {
		return other.marker == h.marker && !maps.Equal(w.instanceOf(&other), own)
	})
}

// isShadowed reports whether another use of a handler's role gets the notifications for its name.
func (w *walker) isShadowed(h *handler) bool {
	var notified *handler
	for i, other := range w.handlers {
		if other.marker == h.marker && (notified == nil || other.group > notified.group) {
			notified = &w.handlers[i]
		}
	}
	return notified.task != h.task && w.hasOtherInstance(h)
}

// carryovers returns the earlier runs for which the handler has to run. Those whose values are today's are
// covered instead if this run has notified the handler too.
func (w *walker) carryovers(h handler) (all, covered []*carryover) {
	for _, e := range h.earlier {
		carry := w.recall(h, e)
		same := slices.IndexFunc(all, func(other *carryover) bool {
			return carry.missing == nil && other.missing == nil && other.record == e.record && sameValues(carry.values, other.values)
		})
		switch {
		case h.notified && carry.isPlain() && (e.scope == h.scope || h.has(e.record)):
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
func (w *walker) recall(h handler, e earlierRun) *carryover {
	carry := &carryover{earlierRun: e, task: h.task, mayBeNotified: h.maybe != nil}
	if e.line == "" { // nothing tells what the condition was
		carry.mustRun = slices.ContainsFunc(w.usageOf(&h).names, func(name string) bool { _, set := w.state.Set(name); return set })
		if jinja.IsTemplate(h.task.Name) && w.hasOtherInstance(&h) {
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
	w.restore(h, then, carry, false)
	if then.Held || h.task.Loop != nil || len(h.task.When)+len(e.scope.keywords.When) == 0 {
		return carry
	}
	// The earlier values must not rule out what this run's allow.
	w.restore(h, then, &latest, true)
	if !w.allows(carry) && w.allows(&latest) {
		return &latest
	}
	return carry
}

// allows reports whether the condition of a carryover holds, or may.
func (w *walker) allows(carry *carryover) bool {
	sc := carry.scope.enter(&carry.task.Keywords)
	k := keyword.Evaluator{View: w.quietVariables(sc, carry.values)}
	holds, _ := k.Conditions(sc.keywords.When)
	return holds || isUnknown(k.Err)
}

// restore gives a carryover the values of its note. With latest, all that this run has set replaces them.
func (w *walker) restore(h handler, then note, carry *carryover, latest bool) {
	u := w.usageOf(&h)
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
		if n, err := w.run.vars.ReadYAML(path); err == nil {
			vars.Literals(n, f)
		}
	}
	for _, n := range w.files {
		vars.Literals(n, f)
	}
	w.quietVariables(w.scope(), nil).Literals(f)
}

// noteWork follows a task that has run.
func (w *walker) noteWork(t *project.Task, sc *scope) {
	if sc.carryover != nil && w.ahead == nil && !w.includes(t) && t.Module != "meta" {
		sc.carryover.worked = true
	}
}

// settleCarryover keeps a carryover pending, with a warning, unless it is done.
func (w *walker) settleCarryover(i int, carry *carryover, at *scope, ran bool) {
	includedNothing := ran && !carry.worked && w.includes(carry.task)
	why := "its condition is false in this run, so it stays pending"
	switch {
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
	reportPending(w, carry, at, why)
}

// reportUnreached follows a play that has ended early, before the handlers whose records it has claimed.
func reportUnreached(w *walker) {
	for i, h := range w.handlers {
		if h.due() && len(h.earlier) > 0 {
			at := w.scope().below(len(sectionNames)*2+2, i+1)
			reportPending(w, w.recall(h, h.earlier[0]), at, "the play has ended before its handlers, so it stays pending")
		}
	}
}

// reportPending warns of a carryover that is not done, and keeps a check from finding the host in sync.
func reportPending(w *walker, carry *carryover, at *scope, why string) {
	w.warnOfCarryover(carry, why)
	if w.check != nil {
		sc := carry.scope.enter(&carry.task.Keywords)
		sc.carryover = carry
		c := call{walker: w, task: carry.task, scope: sc, view: w.quietVariables(sc, carry.values), id: at.id()}
		c.reportUnchecked("an earlier run has left it pending, and this one cannot run it", false)
	}
}

func (w *walker) warnOfCarryover(carry *carryover, why string) {
	w.driver.Warn(warning.LeftoverHandler.Labelf("%s: an earlier run left the handler %q pending, but %s; to drop it, %s",
		w.host, carry.scope.qualified(handlerName(carry.task)), why, cmp.Or(carry.claimed.Drop, "remove "+carry.claimed.Path)))
}

// leavesPending reports whether the call is a [carryover] that fails for an undefined variable before
// it has done anything, and does not ignore errors. If so, it records the error there.
func (c *call) leavesPending(err error) bool {
	carry := c.scope.carryover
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

// endsCarryover records the outcome of an item of a [carryover], and reports whether the handler
// stays pending. Then no other item may run, because every later run would repeat it.
func (c *call) endsCarryover(o *outcome) bool {
	carry := c.scope.carryover
	if carry == nil || carry.task != c.task || c.ahead != nil {
		return false
	}
	carry.begun = carry.begun || !o.skipped
	return carry.missing != nil
}
