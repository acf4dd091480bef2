package interp

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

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
	task   *project.Task
	values *jinja.Dict // that differ from today's; may be nil
	held   bool        // its condition did, so it is not done if it is skipped
	waived bool        // and cannot be evaluated again, so it is taken to hold
	unsure bool        // check mode: this run may notify it too, and then define more

	begun bool  // an item of its loop has run
	lacks error // what it lacks to run; nil if nothing
}

// leftover returns the record of the earlier run that the scope's tasks run for, or nil.
func (sc *scope) leftover() *program.Record {
	if sc.carryover == nil {
		return nil
	}
	return sc.carryover.claimed
}

// isPlain reports whether it runs with today's values.
func (left *carryover) isPlain() bool { return left.values == nil && left.lacks == nil }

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
			if !slices.ContainsFunc(h.earlier, same) && !slices.ContainsFunc(h.stranded, same) {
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
	now := w.instanceOf(h)
	if len(r.Notes) == 0 { // from an older release, it may stand for any use of a role
		return r.Name == h.marker && !slices.ContainsFunc(w.handlers, func(other handler) bool {
			return other.marker == h.marker && !maps.Equal(w.instanceOf(&other), now)
		})
	}
	view := w.quietly(h.scope.enter(&h.task.Keywords), nil)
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

// carryovers returns the earlier runs for which the handler has to run. One whose values are today's is
// left out if this run has notified the handler too.
func (w *walker) carryovers(h handler) (all []*carryover) {
	for _, e := range h.earlier {
		left := w.recall(h, e)
		repeats := func(other *carryover) bool {
			return left.lacks == nil && other.lacks == nil && other.record == e.record && sameValues(left.values, other.values)
		}
		today := h.notified && left.isPlain() && (e.scope == h.scope || h.has(e.record))
		if !today && !slices.ContainsFunc(all, repeats) {
			all = append(all, left)
		}
	}
	return all
}

func sameValues(a, b *jinja.Dict) bool { return a == b || a != nil && b != nil && jinja.Equal(a, b) }

// recall restores the variables of an earlier run.
func (w *walker) recall(h handler, e earlierRun) *carryover {
	left := &carryover{earlierRun: e, task: h.task, unsure: h.maybe != nil}
	u, view := w.usageOf(&h), w.quietly(e.scope.enter(&h.task.Keywords), nil)
	then, ok := parseNote(e.line)
	if e.line == "" { // nothing tells what the condition was
		left.held = slices.ContainsFunc(u.names, func(name string) bool { _, set := w.state.Set(name); return set })
		return left
	} else if !ok {
		left.lacks = errors.New("its record cannot be read")
		return left
	}
	left.held = then.Held
	restorer, undecided := memento.Restorer{Literals: w.literals}, false
	for _, name := range slices.Sorted(maps.Keys(then.Values)) {
		if view.Extra(name) || !u.has(name) {
			continue
		}
		now, set := w.state.Set(name)
		if !set {
			now = jinja.Undefined{}
			if declared, defined, _ := view.Var(name); defined {
				now = declared
			}
		}
		switch v, differs, complete := restorer.Restore(then.Values[name], now); {
		case complete && differs:
			left.values = withLocals(left.values, jinja.DictOf(name, v))
		case complete:
		case u.work[name] || h.task.Loop != nil:
			left.lacks = fmt.Errorf("%s was different then", name)
		default:
			undecided = true
		}
	}
	if undecided && then.Held && !slices.ContainsFunc(u.names, func(name string) bool { return !u.work[name] && view.Extra(name) }) {
		left.waived = true
	}
	return left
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
	w.quietly(w.scope(), nil).Literals(f)
}

// settleCarryover keeps a carryover pending, with a warning, unless it is done.
func (w *walker) settleCarryover(i int, left *carryover, ran bool) {
	if left.lacks == nil && (ran || !left.held) {
		return
	}
	why := "its condition is false in this run, so it stays pending"
	if left.lacks != nil {
		why = fmt.Sprintf("this run lacks a value for it, so it stays pending (%v); pass the value with -e", left.lacks)
	}
	w.handlers[i].stranded = extend(w.handlers[i].stranded, left.earlierRun)
	w.warnOfCarryover(left, why)
}

func (w *walker) warnOfCarryover(left *carryover, why string) {
	w.driver.Warn(warning.LeftoverHandler.Labelf("%s: an earlier run left the handler %q pending, but %s; to drop it, %s",
		w.host, left.scope.qualified(handlerName(left.task)), why, cmp.Or(left.claimed.Drop, "remove "+left.claimed.Path)))
}

// strands reports whether the call is a [carryover] that fails for an undefined variable before
// it has done anything, and does not ignore errors. If so, it records the error there.
func (c *call) strands(err error) bool {
	left := c.scope.carryover
	if left == nil || left.task != c.task || left.unsure || left.begun || c.steps > 0 || isUnknown(err) || !errors.As(err, new(jinja.Undefined)) {
		return false
	}
	if k := (keywords{view: c.view}); k.bool(c.scope.keywords.IgnoreErrors, false) {
		return false
	}
	if c.ahead == nil {
		left.lacks = c.locate(err)
	}
	return true
}

// endsCarryover records the outcome of an item of a [carryover], and reports whether the handler
// stays pending. Then no other item may run, because every later run would repeat it.
func (c *call) endsCarryover(o *outcome) bool {
	left := c.scope.carryover
	if left == nil || left.task != c.task || c.ahead != nil {
		return false
	}
	left.begun = left.begun || !o.skipped
	return left.lacks != nil
}
