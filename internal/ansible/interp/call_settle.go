package interp

import (
	"cmp"
	"errors"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// settlement turns the last attempt of a call into the verdict that is reported, and the outcome
// that the walker goes on with.
type settlement struct {
	call   *call
	keys   keyword.Evaluator // the call's, with the first error among them
	result *jinja.Dict
	err    error // nil unless the call has failed or has to wait

	verdict program.Verdict
	outcome *outcome
}

// settle reports how the call has turned out, and notifies its handlers.
func (c *call) settle(result *jinja.Dict, err error, attempts int) *outcome {
	if refused := refusedInput(c, err); refused != nil {
		return refused
	}
	s := settlement{
		call: c, keys: keyword.Evaluator{View: c.view}, result: result,
		outcome: &outcome{varChanges: c.varChanges, noLog: c.noLog},
	}
	s.verdict = program.Verdict{
		ID: c.id, Handler: c.scope.handler, Hidden: c.hasNoLog(), Source: c.source, Message: c.message, Tries: attempts,
		Bridged: c.bridged, Opaque: c.effectsUnknown, Ran: c.ranInCheck,
		Kept: c.task.Register != nil || len(c.varChanges) > 0 || len(c.notifier.handlers) > 0 || c.scope.keywords.DelegateFacts != nil,
	}
	s.err = c.inRecipe.missingPluginAsUnknown(err)
	early := s.triageError()
	if early != nil {
		return early
	}
	s.decideChanged()
	s.decideFailed()
	s.completeOutcome()
	s.outcome.fatal = c.notifier.notify(c, s.outcome)
	s.report()
	return s.outcome
}

// triageError deals with the errors that are not a plain failure of the task. It returns the call's
// outcome if the error ends it, or else nil.
func (s *settlement) triageError() *outcome {
	c := s.call
	switch {
	case unmet.Is(s.err) && !isFatal(s.err): // neither a keyword nor a planned change helps
	case !unmet.Is(s.err) && errors.As(s.err, new(*program.Unreachable)) && s.keys.Bool(c.scope.keywords.IgnoreUnreachable, false):
		s.result = jinja.DictOf("unreachable", true, "changed", false, "msg", s.err.Error())
		s.verdict.Err = errors.New(s.err.Error())
		s.verdict.Rescued = true
		s.err = nil
	case isFatal(s.err):
		fatal, _ := errors.AsType[fatalError](s.err)
		return &outcome{fatal: fatal.error}
	case isUnknown(s.err):
		if changed, _ := s.result.Lookup("changed"); changed == false { // its earlier steps do not count
			c.changes = false
		}
		return c.mode().postpone(c, s.verdict, s.err)
	case c.failureIsProvisional(s.err):
		why := errors.New("it may depend on the earlier change of " + c.driver.ProvisionalCause())
		return c.check.postpone(c, s.verdict, &program.Waiting{Why: why})
	case c.scope.carryover.staysPending(c, s.err):
		c.endChain()
		return &outcome{skipped: true, result: jinja.DictOf("changed", false, "skipped", true)}
	}
	return nil
}

var errUndecided = errors.New("it would run, and only its result tells whether that is a change")

// decideChanged takes the key "changed" from the result. In a check, it may be unknown.
func (s *settlement) decideChanged() {
	changed, _ := s.result.Lookup("changed")
	unknown, isUnknown := changed.(jinja.Unknown)
	if !isUnknown {
		s.outcome.changed, _ = jinja.Truth(changed)
		s.verdict.Changed = s.outcome.changed
		return
	}
	s.outcome.waits = unknown
	s.verdict.Changed = s.call.changes
	if s.call.changes {
		s.verdict.Waits = errUndecided
	}
}

// decideFailed records a failure. As in Ansible, a change fails if it notifies a handler that does not exist.
func (s *settlement) decideFailed() {
	c := s.call
	if s.err == nil && s.outcome.changed {
		s.err = c.notifier.missing
	}
	c.failed = s.err != nil
	if !c.failed {
		return
	}
	ignored := s.keys.Bool(c.scope.keywords.IgnoreErrors, false) && !unmet.Is(s.err)
	s.verdict.Err = withPlace(gravest(s.keys.Err, s.err), c.task.Place)
	s.verdict.Rescued = ignored || c.scope.rescues(s.verdict.Err)
	s.verdict.Place = c.task.Place.String()
	if _, has := s.result.Lookup("msg"); !has {
		s.result.Set("msg", s.err.Error())
	}
	s.result.Set("failed", true)
	if !ignored {
		s.outcome.err = s.err
	}
}

// completeOutcome adds what register stores and what follows the call, and ends the chain if a
// lookahead cannot be sure of that.
func (s *settlement) completeOutcome() {
	c := s.call
	o := s.outcome
	o.result = c.visibleResult(s.result)
	o.printedKey = printedKey(c)
	if c.inclusion != nil && !c.failed {
		o.inclusions = append(o.inclusions, c.inclusion)
	}
	if c.followUp != nil && !c.failed {
		o.followUps = append(o.followUps, c.followUp)
	}
	skipped, _ := s.result.Lookup("skipped")
	o.skipped = skipped == true
	if c.failed || o.waits != nil || !c.chainCanContinue(c.changes) {
		c.endChain()
	}
}

// report shows the call. An include or a meta task is shown only if it fails.
func (s *settlement) report() {
	c := s.call
	skippedByModule := s.outcome.skipped && (c.stepCount == 0 || c.bridged != nil)
	switch {
	case !c.failed && c.controlsFlow():
	case !c.failed && skippedByModule:
		c.mode().reportSkip(c, skipReason(s.result))
	default:
		c.mode().explain(c, &s.verdict, s.result, cmp.Or(s.keys.Err, s.err))
		c.mode().report(c, s.verdict, s.outcome)
	}
}

var placed = lazyregexp.New(`^\S+:\d+(:\d+)?: `)

// withPlace adds a file and a line to an error that has none.
func withPlace(err error, at value.Place) error {
	if f, ok := err.(*program.Failure); ok {
		err = f.Err
	}
	if placed().MatchString(err.Error()) {
		return err
	}
	return at.Errorf("%w", err)
}
