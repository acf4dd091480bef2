package interp

import (
	"cmp"
	"errors"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// maxLabel is how many characters of an item its task's title shows.
const maxLabel = 100

// call is one call of a module: a task, or an item of its loop. It goes through these phases:
//
//  1. [call.execute] evaluates its conditions, and [retryPolicy.run] makes one or more attempts.
//  2. In each, [call.dispatch] runs the module, which hands its tasks to the engine through a [host].
//  3. [call.judge] applies changed_when and failed_when to the result.
//  4. [call.settle] reports the call and notifies its handlers.
//
// It belongs to its walker's goroutine. Code that evaluates it under other assumptions, as a check or an
// [Analysis] does, may change any field of a copy.
type call struct {
	// Set by whoever makes the call, usually [walker.loop]. Only [call.simulate] replaces the task,
	// and only [runBranch] the outer scope, each with a changed copy.
	*walker
	task  *project.Task
	outer *scope // without the task's own keywords
	id    string // of its first step

	// Set by [walker.loop] and what it calls, before phase 1. A [loop] also adds the index to the id.
	item       *any // nil outside a loop
	index      int
	locals     *jinja.Dict // the loop's variables, such as item
	itemMarks  vars.Marks  // what all items of the loop are made of, such as a secret
	keywordErr error       // of a keyword or of the loop's items; it counts only if the task is not skipped

	// Replaced as the call goes on: the scope when it chooses a delegate or another login, and the view when its
	// variables change.
	scope *scope     // with those of the task
	view  *vars.View // the variables in that scope; see [call.newView]

	// Filled in by the phases:
	name     string   // caches [call.title]
	notifier notifier // set in phase 1
	failed   bool     // set in phase 4, even if the failure is ignored

	// Reset by [retryPolicy.try], and then written mainly in phase 2, by the [host], an [action] or a
	// [bridgedCall].
	attemptState
}

// attemptState is what one attempt of a call has done. Each retry starts with a new one.
type attemptState struct {
	// The steps that the module has asked for:
	stepCount        int     // how many there are so far
	stepsReached     int     // how many of them the engine has seen
	changes          bool    // one has changed the host, or would
	restored         bool    // one counts as a change, whatever the module says; see [program.Outcome.Restored]
	failedStep       bool    // one has failed, so the records that it wrote for handlers may be gone
	handlersRecorded bool    // one has recorded the call's handlers on the host as pending
	isEdit           bool    // there is only one, and it has a [program.Edit]
	target           *target // where they run; nil until the first needs it
	asLoginUser      bool    // they ignore become; see [host.Reroute]

	work []prune.Work // the steps, if the run describes them; see record_leftovers.go

	// Where steps do not really run:
	planned        bool // a step is only planned, so the result is partial
	plannedSteps   []*program.Step
	mayFailInRun   bool   // the check cannot tell that the planned steps will succeed
	commandSkipped bool   // the keyword check_mode has kept a command from running
	ranInCheck     bool   // the check has run the command, which is read-only
	effectsUnknown bool   // a bridged module would change the host, and does not say what
	runDifference  string // why a run may do something else than the check; see check_mode.go
	outcomeAssumed bool   // a lookahead has a speculated outcome; see lookahead_chain.go
	simulated      bool   // the host is simulated; see [call.simulate]

	// What the module has produced besides its result:
	message    string // shown with the task
	warnings   []any
	noLog      bool                // an action plugin has asked for no_log
	varChanges []varChange         // it has made them to the host's variables
	inclusion  *inclusion          // nil unless it includes something
	followUp   func(*walker) error // runs after the task, such as the tasks of an include; may be nil
	bridged    *program.Bridged    // nil if hrun implements the module

	// These only explain the result; see [applying.explain].
	commandLine, path string
	printed           printed
	cacheable         bool     // the variables of set_fact are facts, too
	defined           []string // the variables of include_vars and add_host
	decision          decision
}

// newView gives the call a view that has evaluated nothing yet.
func (c *call) newView() { c.view = c.variables(c.scope, c.locals) }

// hasNoLog reports whether the call has no_log, or may have.
func (c *call) hasNoLog() bool {
	k := keyword.Evaluator{View: c.view}
	return c.noLog || k.Bool(c.scope.keywords.NoLog, false) || k.Err != nil
}

// title returns the name that the call is shown by, with the label of its item.
func (c *call) title() string {
	if c.name != "" {
		return c.name
	}
	c.name = titleOf(c.task, c.scope, c.view)
	if hasLiteralName(c.task, c.scope) {
		c.driver.NoteLiteral(c.name)
	}
	if c.item == nil || c.hasNoLog() {
		return c.name
	}
	if to := cmp.Or(c.task.DelegateTo, c.scope.keywords.DelegateTo); to != nil && to.Text != "localhost" {
		c.run.reads.Delegated(c.name)
	}
	item := *c.item
	k := keyword.Evaluator{View: c.view}
	if c.task.Loop.Label != nil {
		item = k.Value(c.task.Loop.Label)
	}
	label, _ := show(item)
	if runes := []rune(c.driver.Shown(label)); len(runes) > maxLabel { // masked first, so that no part of a secret shows
		label = string(runes[:maxLabel]) + "…"
	}
	c.name += " (item=" + label + ")"
	return c.name
}

// execute evaluates the task's conditions and, unless they skip it, runs its module.
func (c *call) execute() (o *outcome) {
	defer func() { describerOf(c.walker).call(c, o) }()
	k := keyword.Evaluator{View: c.view}
	holds, because := k.Conditions(c.scope.keywords.When)
	if isUnknown(k.Err) {
		because = c.ruledOut(because, &k)
	} else if k.Err == nil && c.run.options.ForPlan {
		k.Err = c.awaitConditions(holds)
	}
	if !holds && k.Err == nil {
		c.mode().skip(c, because)
		return &outcome{skipped: true, result: jinja.DictOf(
			"changed", false, "skipped", true, "skip_reason", "Conditional result was False", "false_condition", written(because))}
	}
	if isUnknown(k.Err) && !c.controlsFlow() && c.mode().passesUnknown() {
		k.Err = nil
	}
	cause := cmp.Or(c.keywordErr, k.Err, c.scope.notifyUnknown, c.checked().mayHaveEnded)
	k.Bool(c.scope.keywords.NoLog, false) // only to find errors
	k.Bool(c.scope.keywords.DelegateFacts, false)
	c.notifier = newNotifier(c, &k)
	policy := retryPolicyOf(c.task, &k)
	if err := cmp.Or(cause, k.Err); err != nil {
		return c.settle(jinja.DictOf("changed", false), err, 0)
	}
	return policy.run(c)
}

// ruledOut looks past a condition that is not known. If a later one is false, the task is skipped either
// way: it clears the error, and returns that condition.
func (c *call) ruledOut(unknown *value.Node, k *keyword.Evaluator) *value.Node {
	conditions := c.scope.keywords.When
	view := c.quietView()
	past := false
	for i := range conditions {
		if past {
			if holds, err := view.Condition(conditions[i]); err == nil && !holds {
				k.Err = nil
				return &conditions[i]
			}
		}
		past = past || &conditions[i] == unknown
	}
	return unknown
}

// keywordsAfter registers a result, and returns an evaluator for the conditions that read it.
func (c *call) keywordsAfter(result *jinja.Dict) *keyword.Evaluator {
	c.register(c.task, c.scope, c.locals, c.visibleResult(result))
	return &keyword.Evaluator{View: c.variables(c.scope.having(c.visibleResult(result)), c.locals)}
}

// visibleResult returns a copy of the result as templates see it. If the module has not really run, the
// keys that it lacks are unknown.
func (c *call) visibleResult(result *jinja.Dict) jinja.Mapping {
	copied := withLocals(&jinja.Dict{}, result)
	if c.planned || c.simulated {
		return &vars.Partial{Dict: copied, Cause: c.mention()}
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
		changed, _ := k.Conditions(c.task.ChangedWhen)
		unknown, isUnknown := errors.AsType[jinja.Unknown](k.Err)
		switch {
		case isUnknown:
			result.Set("changed", unknown)
		case k.Err != nil:
			result.Set("changed", changed)
			result.Set("changed_when_result", k.Err.Error())
			return k.Err
		default:
			result.Set("changed", changed)
		}
	}
	if len(c.task.FailedWhen) == 0 {
		return failed
	}
	k := c.keywordsAfter(result)
	fails, _ := k.Conditions(c.task.FailedWhen)
	if unknown, ok := errors.AsType[jinja.Unknown](k.Err); ok {
		c.endChain()
		result.Set("failed", unknown)
		if c.planned {
			return nil
		}
	}
	if k.Err != nil {
		result.Set("failed_when_result", k.Err.Error())
		return k.Err
	}
	result.Set("failed", fails)
	result.Set("failed_when_result", fails)
	if !fails {
		return nil
	}
	c.decision = decision{"failed_when", c.task.FailedWhen, k.View}
	return cmp.Or(failed, c.task.FailedWhen[0].Place.Errorf("failed_when holds: %s", c.task.FailedWhen[0].Text))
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

func (c *call) quietView() *vars.View { return c.quietVariables(c.scope, c.locals) }

// invoke runs the module once. The result is never nil.
func (c *call) invoke() (*jinja.Dict, error) {
	c.noteArguments()
	if err := c.awaitRun(); err != nil {
		return jinja.DictOf("changed", false), err
	}
	before := c.state
	raw, err := c.dispatch()
	if !isUnknown(err) {
		c.compareWithRun(before)
	}
	if errors.Is(err, fs.ErrNotExist) && c.run.localPending.Load() { // an earlier task may create it
		err = c.waitForEarlierChange()
	}
	err = markUnsupported(err)
	r := moduleResult{call: c, raw: raw, err: err}
	r.limitToKnown()
	result := r.complete()
	r.defineFacts(result)
	return result, err
}

// waitForEarlierChange returns the error of a call that fails at present, but perhaps not after the planned changes.
func (c *call) waitForEarlierChange() error {
	return &program.Waiting{Why: errors.New("it may depend on the earlier change of " + c.driver.Earlier())}
}

// ignoresErrors reports whether the play goes on if the task fails, so that a check cannot assume
// that it has succeeded.
func (c *call) ignoresErrors() bool { return c.scope.keywords.IgnoreErrors != nil }

// define changes the variables of the host or, with delegate_facts, of its delegate.
func (c *call) define(e varChange) {
	k := keyword.Evaluator{View: c.view}
	switch delegate := k.Text(c.scope.keywords.DelegateTo); {
	case delegate == "" || !k.Bool(c.scope.keywords.DelegateFacts, false):
		c.changeVars(e)
		c.varChanges = append(c.varChanges, e)
	case delegate == c.host: // and no other host, even if the task runs once for all
		c.changeVars(e)
	default:
		c.others.set(c.walker, delegate, e)
	}
}
