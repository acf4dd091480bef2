package callback

import (
	"errors"
	"maps"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
)

// status is how a task has ended. Of the items of a loop, the greatest counts.
type status int

const (
	skipped status = iota
	ok
	waiting // check mode: it depends on a change that was not made
	changed
	ignored
	rescued
	failed
	unreachable
)

const censored = "the result is hidden by no_log"

// result is a task or an item on one host, once it has ended.
type result struct {
	observe.Result
	task   observe.Task
	status status

	why, hint string // of a failure, or of waiting
	steps     []report.Step
	items     []result
	includes  []observe.Include
}

// judge combines a result with the engine's events for it, which decide its status.
func judge(t observe.Task, got observe.Result, events []report.Event) result {
	r := result{Result: got, task: t, status: ok}
	for _, e := range events {
		r.steps = append(r.steps, e.Steps...)
		if e.Err != nil {
			r.why, r.hint = e.Err.Error(), e.Hint
		}
		switch {
		case e.Result == report.Changed || e.Result == report.Planned:
			r.status = changed
		case e.Result == report.Waiting:
			r.status = waiting
		case e.Result == report.Rescued && !got.Fails:
			r.status = ignored
		case e.Result == report.Rescued:
			r.status = rescued
		case e.Result == report.Failed:
			r.status = failed
		}
	}
	if r.Values == nil {
		r.Values = map[string]any{"changed": false, "msg": r.why}
	}
	if got.Hidden {
		r.Values["censored"] = censored
	}
	switch {
	case r.status == waiting:
		r.Values = map[string]any{"changed": false, "skipped": true, "waiting": true, "skip_reason": r.why}
	case r.failed():
		r.Values["failed"] = true
	case r.status == changed:
		r.Values["changed"] = true
	case got.Skipped:
		r.status, r.Values["skipped"] = skipped, true
	}
	return r
}

// lost returns the result of a host that cannot be reached. To Ansible, one that refuses
// become has been reached.
func lost(t observe.Task, e report.Event) result {
	r := result{task: t, status: unreachable, why: e.Err.Error(), hint: e.Hint}
	r.Values = map[string]any{"changed": false, "msg": r.why, "unreachable": true}
	if errors.As(e.Err, new(*transport.BecomeError)) {
		r.status, r.Values = failed, map[string]any{"changed": false, "msg": r.why, "failed": true}
	}
	return r
}

func (r result) failed() bool { return r.status >= ignored }

// sumUp makes the result that of a loop with these items, if there are any.
func (r *result) sumUp(items []result) {
	r.items = items
	if len(items) == 0 {
		return
	}
	r.status = skipped
	var results []any
	for _, item := range items {
		r.status = max(r.status, item.status)
		results = append(results, item.Values)
		if item.Values["changed"] == true {
			r.Values["changed"] = true
		}
		if item.status == waiting {
			r.Values["waiting"] = true
		}
	}
	if r.failed() {
		r.Values["failed"] = true
	}
	if r.status == waiting {
		r.Values["skipped"], r.Values["changed"] = true, false
	}
	r.Values["results"] = results
}

// without returns a copy of the values that lacks the keys.
func (r result) without(keys ...string) map[string]any {
	values := maps.Clone(r.Values)
	for _, key := range keys {
		delete(values, key)
	}
	return values
}
