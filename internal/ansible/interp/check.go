package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// A check changes nothing, so it lacks the results of changes:
//
//	- {command: ./version, register: version}
//	- {copy: {content: "{{ version.stdout }}", dest: /etc/version}}
//
// The command is planned, and its output is unknown. A template that reads an unknown value fails in a way
// that default cannot catch, and the call is postponed: it is reported as waiting, and all that it could
// define, notify, include or alter becomes unknown in turn. So a check never shows a made-up value as a plan.

// check is the [mode] that only plans changes, and what a walker keeps for it.
type check struct {
	applying // a check takes the same steps, and the engine leaves out their changes

	blockCalls   []blockCall // the calls in the blocks that it is in
	mayHaveEnded error       // why the play may have ended for the host

	inRunChanges []varChange // see [check.markUnknownInRun]
}

// mayEnd makes the rest of the play wait.
func (ck *check) mayEnd(why error) { ck.mayHaveEnded = cmp.Or(ck.mayHaveEnded, why) }

// checked returns the state of the check, which is empty in an apply.
func (w *walker) checked() check {
	if w.check == nil {
		return check{}
	}
	return *w.check
}

func (ck *check) configureTemplates(w *walker, sc *scope, l *vars.Scope) {
	ck.applying.configureTemplates(w, sc, l)
	l.Ahead = sc.reachUnknown != nil // apply may never run these lookups
	l.Altered = w.driver.AlteredLocally
	l.Regrouped = w.regrouped
	if w.run.book.IsOpen() {
		l.Reads = &w.run.reads
	}
}

func (*check) skip(c *call, because *value.Node) {
	if c.run.options.ForPlan || !c.reportLeftOut() {
		c.reportSkip(because, "")
	}
	c.noteSkip()
	noteSkipByResult(c)
	if c.driver.Pending() { // the condition may turn out otherwise
		c.traceReads()
	}
}

// finish leaves the records of handlers alone, since a check has written none.
func (*check) finish(w *walker, t *project.Task, sc *scope, o *outcome) error {
	if o.err == nil {
		return nil
	}
	return w.fail(t, sc, o)
}

// unknownOutcome returns the outcome of a call that is postponed, and makes what it may define unknown. Known
// has the keys of its result that are known all the same.
func (c *call) unknownOutcome(known *jinja.Dict) *outcome {
	unknown := jinja.Unknown{Cause: c.mention()}
	o := &outcome{waits: unknown, result: &vars.Partial{Dict: known, Cause: c.mention(), OfLoop: c.task.Loop != nil && c.item == nil}, varChanges: c.varChanges}
	if makeUnknown := c.unknownDefinitions(unknown); makeUnknown != nil {
		c.changeVars(makeUnknown)
		o.varChanges = append(o.varChanges, makeUnknown)
	}
	return o
}

// postpone reports that the call depends on a change that was not made.
func (*check) postpone(c *call, v program.Verdict, why error) *outcome {
	if original, ok := errors.AsType[jinja.Unknown](why); ok {
		why = original
	} else if waiting, ok := errors.AsType[*program.Waiting](why); ok {
		why = waiting.Why
	}
	o := c.unknownOutcome(&jinja.Dict{})
	o.fatal = c.notifier.notify(c, o)
	v.Title = c.title()
	v.Site = c.site()
	v.Waits = why
	v.Changed = c.changes
	needsValue := errors.As(why, new(jinja.Unknown)) // it may come from a set_fact that waits, and so has no marks
	v.UsesResults = usesResults(c) || needsValue && !c.scope.handler && !onlyObserves(c)
	noteSkipByResult(c)
	v.Opaque = predict(c).remainingEffects()
	c.withdrawUnshown()
	c.traceReads()
	if !c.scope.unreported {
		o.err = c.driver.Report(v)
	}
	c.mayDirect(v)
	c.mayInclude(o)
	return o
}

// mayDirect accounts for a waiting call that may end the play, or add hosts to later ones.
func (c *call) mayDirect(v program.Verdict) {
	switch {
	case c.task.Module == "meta":
		if metaAction(c.task) == "end_host" {
			c.others.leave(c.walker, c.title())
		}
		if strings.HasPrefix(metaAction(c.task), "end_") {
			c.check.mayEnd(&program.Waiting{Why: fmt.Errorf("it is not known whether %s is reached", metaAction(c.task))})
		}
	case c.run.actions[c.task.Module].addsHosts:
		c.mayRegroup()
		c.mayAddHosts(v)
	}
}

func (c *call) mayAddHosts(v program.Verdict) {
	c.others.setPending(c.walker, &c.run.hostsPending)
	v.ID = program.RestOfPlay
	v.Title = "hosts of later plays"
	v.Site = program.Site{}
	_ = c.driver.Report(v) // only a failure is an error
}

// mayInclude has the tasks of a waiting include run like those of an import whose condition is
// unknown: each is waiting, and so is what it would define, notify or end. If they cannot be
// read, they may do anything.
func (c *call) mayInclude(o *outcome) {
	if !c.includes(c.task) || slices.Contains(c.outer.followedIncludes, c.task.Place) { // a recursion adds nothing
		return
	}
	unknown := jinja.Unknown{Cause: c.mention()}
	predicted := *c
	predicted.outer = c.outer.enter(&project.Keywords{Place: c.outer.keywords.Place}).onlyIf(unknown, c.task.Place)
	predicted.outer.followedIncludes = extend(c.outer.followedIncludes, c.task.Place)
	_, err := predicted.dispatch()
	if err != nil || c.comparesModes() && compareModes(c).argumentsDiffer() {
		c.changeVars(func(s vars.State) vars.State { return s.WithUnknownTasks(unknown.Cause) })
		c.check.mayEnd(&program.Waiting{Why: fmt.Errorf("it is not known what %s includes", unknown.Cause)})
		c.mayNotifyAny(unknown)
		c.mayAddHosts(program.Verdict{Waits: unknown, Source: c.source})
		c.others.setPending(c.walker, &c.run.localPending)
		c.run.reader.Log.NoteUnknownWork()
		predict(c).task(program.Declaration{Alters: effects.Anything.All()}, false, false)
		return
	}
	o.inclusions = append(o.inclusions, predicted.inclusion)
	o.followUps = append(o.followUps, func(w *walker) error {
		public := w.roles.public
		finished := w.roles.finished
		err := predicted.followUp(w)
		w.markRolesUnknown(w.roles.public[len(public):], unknown)
		w.roles.finished = finished
		return err
	})
}

// mayNotifyAny accounts for tasks that cannot be read. A handler with such tasks counts once in a flush, which
// would otherwise never end. Another turn would show nothing new.
func (c *call) mayNotifyAny(unknown jinja.Unknown) {
	var unreadable []int
	if f := c.scope.flushing; f != nil {
		if slices.Contains(f.unreadable, f.running) {
			return
		}
		f.unreadable = append(f.unreadable, f.running)
		unreadable = f.unreadable
	}
	c.addGoHandlerNames()
	for i, h := range c.handlers {
		if !h.isStandIn() && !slices.Contains(unreadable, i) {
			c.handlers[i].maybe = cmp.Or[error](h.maybe, unknown)
		}
	}
}

// markRolesUnknown makes the variables of roles unknown, because the play may or may not see them.
func (w *walker) markRolesUnknown(roles []*project.Role, unknown jinja.Unknown) {
	for _, r := range roles {
		for _, declared := range extendBy(extendBy(nil, r.Defaults), r.Vars) {
			w.changeVars(func(s vars.State) vars.State {
				for _, e := range declared.Pairs {
					s = s.WithSet(e.Key, unknown)
				}
				return s
			})
		}
	}
}
