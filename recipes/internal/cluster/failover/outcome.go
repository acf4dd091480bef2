package failover

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/outage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// outcome is a task that reports a test's result.
type outcome struct {
	What  string // was tried
	Found string
	Wrong []error
}

// OutageError reports that an outage exceeded its limit.
type OutageError struct {
	What        string // has made it move
	Took, Bound time.Duration
}

func (e *OutageError) Error() string {
	return fmt.Sprintf("the outage of %d ms exceeds the limit of %d ms", e.Took.Milliseconds(), e.Bound.Milliseconds())
}

// Hint says where the limit is set.
func (e *OutageError) Hint() string {
	return "check the nodes' journals for the delay; the limits are in the recipe's failover parameter"
}

// judge records every violated expectation.
func (o *outcome) judge(clients outage.Measurement, nodes []outage.Held, bound time.Duration, b build) {
	wrong := func(err error) { o.Wrong = append(o.Wrong, err) }
	if !clients.Answers {
		wrong(fmt.Errorf("%v does not answer", b.Request))
	}
	if clients.Outage > bound {
		wrong(&OutageError{What: o.What, Took: clients.Outage, Bound: bound})
	}
	if err := outage.Both(nodes, b.Both); err != nil {
		wrong(err)
	}
	if !slices.ContainsFunc(nodes, func(n outage.Held) bool { return !n.First && len(n.Intervals) > 0 }) {
		wrong(fmt.Errorf("no other node took over %v", b.Address))
	}
	had, holds := 0, 0
	for _, n := range nodes {
		if n.First {
			had++
		}
		if n.Last {
			holds++
		}
	}
	if had != 1 {
		wrong(fmt.Errorf("want exactly one node holding %v at the start, found %d", b.Address, had))
	}
	if holds != 1 {
		wrong(fmt.Errorf("want exactly one node holding %v, found %d", b.Address, holds))
	}
}

func (o outcome) String() string { return "outage by " + o.What }

// Probe does nothing, because the result is already known.
func (outcome) Probe() sh.Script { return ":" }

// Plan returns the measurement and its errors.
func (o outcome) Plan(string) (tasks.Change, error) {
	return tasks.Change{Found: o.Found}, errors.Join(o.Wrong...)
}

// Sample returns empty probe output.
func (outcome) Sample() (before, after string) { return "", "" }
