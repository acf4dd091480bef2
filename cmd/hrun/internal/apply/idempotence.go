package apply

import (
	"context"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// applyAndCheck applies the job, checks it if anything changed, and returns the last
// result. Both passes are reported as one run, in which tasks with work left count as
// planned.
func applyAndCheck(ctx context.Context, job *runner.Job, out report.Reporter) (runner.Result, error) {
	result, err := job.Apply(ctx, report.Func(func(e report.Event) {
		if e.Kind != report.Done {
			out.Report(e)
		}
	}))
	if len(result.Hosts) == 0 { // nothing was started
		return result, err
	}
	summary := merge(result, runner.Result{})
	if err == nil && result.Changed() != nil {
		applied := result
		result, err = job.Check(observe.Unobserved(ctx), report.Func(func(e report.Event) {
			if e.Kind != report.Done && e.Kind != report.Warning && e.Kind != report.Skip && (e.Result != report.OK && !e.Unchecked || e.Ran) {
				out.Report(e)
			}
		}))
		summary = merge(applied, result)
	}
	summary.Failed, summary.Interrupted = err != nil, ctx.Err() != nil
	out.Report(report.Event{Kind: report.Done, Time: time.Now(), Summary: &summary})
	return result, err
}

// merge adds what a check found after a run to the summary of the run.
func merge(run, check runner.Result) report.Summary {
	both := report.Summary{Check: run.Check, Elapsed: run.Elapsed + check.Elapsed, Hosts: map[string]report.Counts{}}
	for name, c := range run.Hosts {
		left := check.Hosts[name]
		c.Planned += left.Planned
		c.Waiting += left.Waiting
		c.Failed += left.Failed
		c.Rescued += left.Rescued
		c.Trips += left.Trips
		c.Unreachable = c.Unreachable || left.Unreachable
		both.Hosts[name] = c.Counts
	}
	return both
}
