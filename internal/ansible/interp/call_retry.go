package interp

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// retryPolicy is what the keywords until, retries and delay say. The zero value makes one attempt.
type retryPolicy struct {
	enabled bool // the task has until or retries, so its result counts the attempts
	retries int  // after the first attempt
	delay   time.Duration
}

func retryPolicyOf(t *project.Task, k *keyword.Evaluator) retryPolicy {
	if len(t.Until) == 0 && t.Retries == nil {
		return retryPolicy{}
	}
	return retryPolicy{enabled: true, retries: max(int(k.Number(t.Retries, 3)), 0), delay: k.Seconds(t.Delay, 5)}
}

// run makes attempts until one settles the call.
func (p retryPolicy) run(c *call) *outcome {
	for attempt := 1; ; attempt++ {
		o := p.try(c, attempt)
		if o != nil {
			return o
		}
		observationOf(c).retry(p.retries + 1 - attempt)
		if err := c.driver.Sleep(p.delay, c.title(), fmt.Sprintf("attempt %d of %d has failed", attempt, p.retries+1)); err != nil {
			return &outcome{fatal: err}
		}
		c.newView() // the attempt has registered its result
	}
}

// try makes one attempt, counting from 1. It returns the call's outcome, or nil if another attempt is due.
func (p retryPolicy) try(c *call, attempt int) *outcome {
	c.attemptState = attemptState{}
	result, err := c.invoke()
	if refused, ok := errors.AsType[refusedError](err); ok {
		result, err = refused.result()
		if refused.final() {
			return c.settle(result, err, 0)
		}
	}
	if isFatal(err) || isUnknown(err) || unmet.Is(err) {
		return c.settle(result, err, 0)
	}
	if !p.enabled {
		err = c.judge(result, err)
		return c.settle(result, err, 0)
	}

	if !c.planned { // or else it is not known
		result.Set("attempts", int64(attempt))
	}
	err = c.judge(result, err)
	done, why := c.stopsRetrying(result, err)
	if !done {
		result.Set("attempts", int64(min(attempt, max(p.retries, 1))))
	}
	switch {
	case done || why != nil:
		return c.settle(result, cmp.Or(why, err), attempt)
	case attempt <= p.retries:
		observationOf(c).attempt(attempt, result)
		return nil
	case err == nil && len(c.task.FailedWhen) > 0: // failed_when has the last word
		result.Set("failed", true)
		return c.settle(result, nil, attempt)
	}
	return c.settle(result, cmp.Or(err, fmt.Errorf("the condition of until is still false after %d attempts", attempt)), attempt)
}

// stopsRetrying reports whether to stop trying. The error is that of until.
func (c *call) stopsRetrying(result *jinja.Dict, failed error) (bool, error) {
	if c.ahead != nil || c.planned || unmet.Is(failed) {
		return true, nil
	}
	done := failed == nil
	if len(c.task.Until) > 0 {
		k := c.keywordsAfter(result)
		var because *value.Node
		done, because = k.Conditions(c.task.Until)
		if k.Err != nil {
			return true, k.Err
		} else if !done {
			c.decision = decision{"until", []value.Node{*because}, k.View}
		}
	}
	if !done && c.driver.Pending() {
		return true, c.waitForEarlierChange()
	}
	return done, nil
}
