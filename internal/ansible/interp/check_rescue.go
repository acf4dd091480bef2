package interp

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// A check takes for granted that what it plans succeeds. That is safe as long as a failure ends the play,
// but the play goes on after this block:
//
//	- block: [{command: ./upgrade}, {set_fact: {upgraded: true}}]
//	  rescue: [{command: ./rollback}]
//
// So from the first task of a block that may fail, a check treats both the rest of the block and the rescue
// as things that may or may not have happened. What they define or alter is unknown afterwards.

// blockCall is what a call in a block has done to a check.
type blockCall struct {
	risk     string          // its title if it may fail, or else ""
	steps    []*program.Step // those that are planned
	names    []string        // the variables that it has set
	notified []int           // the handlers that it was the first to notify
}

// remember adds the call to those of the blocks that it is in.
func (ck *check) remember(c *call, o *outcome, notified []int) {
	if !c.scope.inBlock {
		return
	}
	t := blockCall{steps: c.plannedSteps, notified: notified}
	if c.task.Register != nil && c.task.Register.Kind != value.Mapping {
		t.names = append(t.names, c.task.Register.Text)
	}
	if facts, _ := o.result.Get("ansible_facts"); c.task.Module == "set_fact" {
		if d, ok := facts.(*jinja.Dict); ok {
			for name := range d.All {
				t.names = append(t.names, fmt.Sprint(name))
			}
		}
	}
	if k := (keyword.Evaluator{View: c.view}); (c.mayFailInRun || o.waits != nil) && !keyword.IsFalse(c.task.FailedWhen) && !k.Bool(c.scope.keywords.IgnoreErrors, false) {
		t.risk = c.title()
	}
	ck.blockCalls = append(ck.blockCalls, t)
}

// afterRisk makes the results of a block's calls unknown, from the first that may fail. It returns
// the title of the last such call, or "", and the variables that may not have been set.
func (w *walker) afterRisk(calls []blockCall) (risk string, names []string) {
	for _, t := range calls {
		if risk != "" {
			names = append(names, t.names...)
			for _, s := range t.steps {
				w.driver.DeclareEffects(s, false)
			}
		}
		if t.risk != "" {
			risk = t.risk
		}
	}
	return risk, names
}

// markUnknown makes variables unknown.
func (w *walker) markUnknown(names []string, cause string) {
	for _, name := range names {
		w.changeVars(func(s vars.State) vars.State { return s.WithSet(name, jinja.Unknown{Cause: cause}) })
	}
}

// mayRescue accounts for a rescue that runs if a planned task fails. Its tasks are not reported one by
// one. Without a risk it is ok, but still reported, so that a saved plan allows it.
func (w *walker) mayRescue(b *project.Block, sc *scope, calls []blockCall, risk string) error {
	v := program.Verdict{ID: sc.id(), Title: sc.qualified("rescue"), Source: w.source}
	if risk != "" {
		v.Waits = fmt.Errorf("it runs only if %s or an earlier task of its block fails", risk)
		v.Provisional = true
	} else if slices.ContainsFunc(calls, func(t blockCall) bool { return len(t.steps) > 0 }) {
		v.Message = "it runs only if a planned change fails"
		v.Contingent = true
	} else {
		return nil
	}
	if !sc.unreported {
		_ = w.driver.Report(v) // only a failure is an error
	}
	if risk == "" {
		return nil
	}
	unknown := jinja.Unknown{Cause: risk}
	for _, t := range calls[slices.IndexFunc(calls, func(t blockCall) bool { return t.risk != "" }):] {
		for _, i := range t.notified {
			w.handlers[i].notified = false
			w.handlers[i].maybe = unknown
		}
	}
	predicted := sc.onlyIf(unknown, sc.keywords.Place)
	predicted.unreported = true
	return w.list(b.Rescue, predicted, 0)
}

// withUnknown returns a copy of the scope in which some variables are not known.
func (sc *scope) withUnknown(names []string, cause string) *scope {
	inner := *sc
	unknown := &jinja.Dict{}
	for _, name := range names {
		unknown.Set(name, jinja.Unknown{Cause: cause})
	}
	if len(names) > 0 {
		inner.locals = withLocals(sc.locals, unknown)
	}
	return &inner
}
