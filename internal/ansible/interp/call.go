package interp

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// maxLabel is how many characters of an item its task's title shows.
const maxLabel = 100

// call is one call of a module: a task, or an item of its loop.
type call struct {
	*walker
	task         *project.Task
	outer, scope *scope // without and with the task's own keywords
	view         *vars.View
	id           string

	item   *any // nil outside a loop
	index  int
	locals *jinja.Dict

	itemMarks vars.Marks // of all items of the loop

	keywordErr error // of a keyword or of the loop's items; it counts only if the task is not skipped

	name           string // see [call.title]
	notify         []int  // the handlers that a change notifies
	missingHandler error  // a name of notify that no handler has
	failed         bool   // even if that is ignored

	notifications map[int]notification // by handler; see [call.notification]

	attemptState
}

// attemptState is what one run of the module has done.
type attemptState struct {
	stepCount        int
	stepsReached     int  // of the steps, those that the engine has seen
	changes          bool // a step has changed the host, or would
	handlersRecorded bool // and has recorded the handlers as pending
	planned          bool // it has not really run
	noLog            bool // an action plugin has asked for no_log
	commandSkipped   bool // check_mode has kept a command from running
	effectsUnknown   bool // a bridged module would change the host
	ranInCheck       bool // the check has run its command
	mayFailInRun     bool // a planned step may fail
	isEdit           bool // its only step has a [program.Edit]
	simulated        bool // see [call.simulate]
	outcomeAssumed   bool // see [program.Outcome.Speculated]
	asLoginUser      bool // see [host.Reroute]
	failedStep       bool // a step has failed, which may have withdrawn that record

	plannedSteps  []*program.Step
	runDifference string // check mode: why a run may do something else; see checkmode.go

	message    string
	warnings   []any
	varChanges []varChange
	followUp   func(*walker) error
	target     *target
	bridged    *program.Bridged // nil if hrun implements the module

	// These only explain its result; see [applying.explain].
	commandLine, path string
	printed           printed
	cacheable         bool     // its variables are facts, too
	defined           []string // the variables of include_vars and add_host
	decision          decision
}

// newView gives the call a view that has evaluated nothing yet.
func (c *call) newView() { c.view = c.variables(c.scope, c.locals) }

// hasNoLog reports whether the call has no_log, or may have.
func (c *call) hasNoLog() bool {
	k := keywords{view: c.view}
	return c.noLog || k.bool(c.scope.keywords.NoLog, false) || k.err != nil
}

func (c *call) title() string {
	if c.name != "" {
		return c.name
	}
	c.name = titleOf(c.task, c.scope, c.view)
	if c.item == nil || c.hasNoLog() {
		return c.name
	}
	item, k := *c.item, keywords{view: c.view}
	if c.task.Loop.Label != nil {
		item = k.value(c.task.Loop.Label)
	}
	label, _ := show(item)
	if runes := []rune(c.driver.Shown(label)); len(runes) > maxLabel { // masked first, so that no part of a secret shows
		label = string(runes[:maxLabel]) + "…"
	}
	c.name += " (item=" + label + ")"
	return c.name
}

// execute evaluates the task's conditions, and runs its module until that succeeds.
func (c *call) execute() *outcome {
	k := keywords{view: c.view}
	holds, because := k.all(c.scope.keywords.When)
	if isUnknown(k.err) {
		because = c.ruledOut(because, &k)
	} else if k.err == nil && c.run.options.ForPlan {
		k.err = c.awaitConditions(holds)
	}
	if !holds && k.err == nil {
		c.mode().skip(c, because)
		return &outcome{skipped: true, result: jinja.DictOf(
			"changed", false, "skipped", true, "skip_reason", "Conditional result was False", "false_condition", written(because))}
	}
	if isUnknown(k.err) && !c.controlsFlow() && c.mode().passesUnknown() {
		k.err = nil
	}
	cause := cmp.Or(c.keywordErr, k.err, c.scope.notifyUnknown, c.checked().mayHaveEnded)
	k.bool(c.scope.keywords.NoLog, false) // only to find errors
	k.bool(c.scope.keywords.DelegateFacts, false)
	c.notify, c.missingHandler = c.handlersToNotify(&k)
	retries, delay := c.retries(&k)
	if err := cmp.Or(cause, k.err); err != nil {
		return c.settle(jinja.DictOf("changed", false), err, 0)
	}

	for attempt := 1; ; attempt++ {
		c.attemptState = attemptState{}
		result, err := c.invoke()
		if refused, ok := errors.AsType[refusedError](err); ok {
			if result, err = refused.result(); refused.final() {
				return c.settle(result, err, 0)
			}
		}
		if isFatal(err) || isUnknown(err) {
			return c.settle(result, err, 0)
		}
		if retries < 0 {
			return c.settle(result, c.judge(result, err), 0)
		}
		if !c.planned { // or else it is not known
			result.Set("attempts", int64(attempt))
		}
		err = c.judge(result, err)
		done, why := c.stopsRetrying(result, err)
		if !done {
			result.Set("attempts", int64(min(attempt, max(retries, 1))))
		}
		switch {
		case done || why != nil:
			return c.settle(result, cmp.Or(why, err), attempt)
		case attempt > retries && err == nil && len(c.task.FailedWhen) > 0: // failed_when has the last word
			result.Set("failed", true)
			return c.settle(result, nil, attempt)
		case attempt > retries:
			return c.settle(result, cmp.Or(err, fmt.Errorf("the condition of until is still false after %d attempts", attempt)), attempt)
		}
		c.observeRetry(retries + 1 - attempt)
		if err := c.driver.Sleep(delay, c.title(), fmt.Sprintf("attempt %d of %d has failed", attempt, retries+1)); err != nil {
			return &outcome{fatal: err}
		}
		c.newView()
	}
}

// ruledOut looks past a condition that is not known. If a later one is false, the task is skipped either
// way: it clears the error, and returns that condition.
func (c *call) ruledOut(unknown *value.Node, k *keywords) *value.Node {
	conditions, view, past := c.scope.keywords.When, c.quietView(), false
	for i := range conditions {
		if past {
			if holds, err := view.Condition(conditions[i]); err == nil && !holds {
				k.err = nil
				return &conditions[i]
			}
		}
		past = past || &conditions[i] == unknown
	}
	return unknown
}

// retries returns how often the task is run again, or -1 if it has no such keyword.
func (c *call) retries(k *keywords) (int, time.Duration) {
	if len(c.task.Until) == 0 && c.task.Retries == nil {
		return -1, 0
	}
	return max(int(k.number(c.task.Retries, 3)), 0), k.seconds(c.task.Delay, 5)
}

// keywordsAfter returns the keywords as they are once the task has this result.
func (c *call) keywordsAfter(result *jinja.Dict) *keywords {
	c.register(c.task, c.scope, c.locals, c.visibleResult(result))
	return &keywords{view: c.variables(c.scope.having(c.visibleResult(result)), c.locals)}
}

// visibleResult returns a copy of the result as templates see it.
func (c *call) visibleResult(result *jinja.Dict) jinja.Mapping {
	copied := withLocals(&jinja.Dict{}, result)
	if c.planned || c.simulated {
		return &partialResult{Dict: copied, cause: c.mention()}
	}
	return copied
}

// judge applies changed_when and failed_when to a result, and returns why it has failed.
func (c *call) judge(result *jinja.Dict, failed error) error {
	if _, invalid := failed.(invalidError); invalid {
		return failed
	}
	if len(c.task.ChangedWhen) > 0 {
		k := c.keywordsAfter(result)
		changed, _ := k.all(c.task.ChangedWhen)
		if unknown, ok := errors.AsType[jinja.Unknown](k.err); ok {
			result.Set("changed", unknown)
		} else {
			result.Set("changed", changed)
			if k.err != nil {
				result.Set("changed_when_result", k.err.Error())
				return k.err
			}
		}
	}
	if len(c.task.FailedWhen) == 0 {
		return failed
	}
	k := c.keywordsAfter(result)
	fails, _ := k.all(c.task.FailedWhen)
	if unknown, ok := errors.AsType[jinja.Unknown](k.err); ok {
		c.endChain()
		result.Set("failed", unknown)
		if c.planned {
			return nil
		}
	}
	if k.err != nil {
		result.Set("failed_when_result", k.err.Error())
		return k.err
	}
	result.Set("failed", fails)
	result.Set("failed_when_result", fails)
	if !fails {
		return nil
	}
	c.decision = decision{"failed_when", c.task.FailedWhen, k.view}
	return cmp.Or(failed, c.task.FailedWhen[0].Place.Errorf("failed_when holds: %s", c.task.FailedWhen[0].Text))
}

// stopsRetrying reports whether to stop trying. The error is that of until.
func (c *call) stopsRetrying(result *jinja.Dict, failed error) (bool, error) {
	if c.ahead != nil || c.planned {
		return true, nil
	}
	done := failed == nil
	if len(c.task.Until) > 0 {
		k := c.keywordsAfter(result)
		var because *value.Node
		done, because = k.all(c.task.Until)
		if k.err != nil {
			return true, k.err
		} else if !done {
			c.decision = decision{"until", []value.Node{*because}, k.view}
		}
	}
	if !done && c.driver.Pending() {
		return true, c.waitForEarlierChange()
	}
	return done, nil
}

var errUndecided = errors.New("it would run, and only its result tells whether that is a change")

// settle reports how the call has turned out, and notifies its handlers.
func (c *call) settle(result *jinja.Dict, err error, attempts int) *outcome {
	k := keywords{view: c.view}
	v := program.Verdict{ID: c.id, Handler: c.scope.handler, Hidden: c.hasNoLog(), Source: c.source, Message: c.message, Tries: attempts, Bridged: c.bridged}
	v.Opaque, v.Ran, v.Kept = c.effectsUnknown, c.ranInCheck, c.task.Register != nil || len(c.varChanges) > 0 || len(c.notify) > 0
	o := &outcome{varChanges: c.varChanges, noLog: c.noLog}
	switch err = c.inRecipe.missingPluginAsUnknown(err); {
	case errors.As(err, new(*program.Unreachable)) && k.bool(c.scope.keywords.IgnoreUnreachable, false):
		result, v.Err, v.Rescued = jinja.DictOf("unreachable", true, "changed", false, "msg", err.Error()), errors.New(err.Error()), true
		err = nil
	case isFatal(err):
		fatal, _ := errors.AsType[fatalError](err)
		return &outcome{fatal: fatal.error}
	case isUnknown(err):
		if changed, _ := result.Lookup("changed"); changed == false { // its earlier steps do not count
			c.changes = false
		}
		if postponed := c.mode().postpone(c, v, err); postponed != nil {
			return postponed
		}
	case c.failureIsProvisional(err):
		return c.check.postpone(c, v, &program.Waiting{Why: errors.New("it may depend on the earlier change of " + c.driver.ProvisionalCause())})
	case c.leavesPending(err):
		c.endChain()
		return &outcome{skipped: true, result: jinja.DictOf("changed", false, "skipped", true)}
	}
	changed, _ := result.Lookup("changed")
	if unknown, ok := changed.(jinja.Unknown); ok {
		o.waits, v.Changed = unknown, c.changes
		if c.changes {
			v.Waits = errUndecided
		}
	} else {
		o.changed, _ = jinja.Truth(changed)
		v.Changed = o.changed
	}
	if err == nil && o.changed {
		err = c.missingHandler
	}
	c.failed = err != nil
	if c.failed {
		ignored := k.bool(c.scope.keywords.IgnoreErrors, false)
		v.Err, v.Rescued, v.Place = c.withPlace(cmp.Or(k.err, err)), ignored || c.scope.rescuable, c.task.Place.String()
		if _, has := result.Lookup("msg"); !has {
			result.Set("msg", err.Error())
		}
		result.Set("failed", true)
		if !ignored {
			o.err = err
		}
	}
	o.result = c.visibleResult(result)
	if c.followUp != nil && !c.failed {
		o.followUps = append(o.followUps, c.followUp)
	}
	if skipped, _ := result.Lookup("skipped"); skipped == true {
		o.skipped = true
	}
	if c.failed || o.waits != nil || !c.chainCanContinue(c.changes) {
		c.endChain()
	}
	o.fatal = c.notifyHandlers(o)
	if silent := c.controlsFlow() || o.skipped && (c.stepCount == 0 || c.bridged != nil); c.failed || !silent {
		c.mode().explain(c, &v, result, cmp.Or(k.err, err))
		c.mode().report(c, v, o)
	} else if o.skipped && !c.controlsFlow() {
		c.mode().reportSkip(c, skipReason(result))
	}
	return o
}

var placed = lazyregexp.New(`^\S+:\d+(:\d+)?: `)

// withPlace adds the task's file and line to an error that has none.
func (c *call) withPlace(err error) error {
	if f, ok := err.(*program.Failure); ok {
		err = f.Err
	}
	if placed().MatchString(err.Error()) {
		return err
	}
	return c.task.Place.Errorf("%w", err)
}

// invalidError is a fault of the task itself, which failed_when cannot excuse.
type invalidError struct{ error }

func (e invalidError) Unwrap() error { return e.error }

// fatalError wraps an error after which the host cannot go on.
type fatalError struct{ error }

func (e fatalError) Unwrap() error { return e.error }

func isFatal(err error) bool { return errors.As(err, new(fatalError)) }

func isUnknown(err error) bool {
	return err != nil && (errors.As(err, new(jinja.Unknown)) || errors.As(err, new(*program.Waiting)))
}
