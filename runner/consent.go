package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ConsentError says that a play destroys data, and that the options neither allow that nor
// name a function to ask.
type ConsentError struct {
	Losses []string // see [recipes.Stage.Confirm]
}

func (e *ConsentError) Error() string {
	return "this run " + strings.Join(e.Losses, " and ") + "; to consent, set Options.AllowDestroy or Options.Confirm"
}

var errNeedsConsent = errors.New("the play needs consent")

// losses returns the descriptions of the stages that need consent and have work.
func (j *Job) losses(hasWork func(*recipes.Stage) bool) []string {
	var all []string
	for _, s := range j.play.Stages {
		if s.Confirm != "" && !s.ReadOnly() && !j.request.options.AllowDestroy && hasWork(s) {
			all = append(all, Mask(s.Confirm, j.Secrets()...))
		}
	}
	return all
}

func (j *Job) hasHosts(s *recipes.Stage) bool {
	return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool { return j.Includes(h.Name) })
}

// applyHarmless applies the job, unless the play needs consent, which may only show once
// facts are known. It then returns errNeedsConsent, and reports no summary. If starting over
// might repeat a script or lose a result, it asks for consent at once instead.
func (j *Job) applyHarmless(ctx context.Context, out report.Reporter) (Result, error) {
	var halted, ran atomic.Bool
	asking := j.askLate(j.build, nil)
	build := func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		if ran.Load() || hasResults(known) {
			return asking(ctx, known)
		}
		play, err := j.build(ctx, known)
		if err == nil && j.losses(j.hasHosts) != nil {
			halted.Store(true)
			return nil, errNeedsConsent
		}
		return play, err
	}
	return j.run(ctx, jobPass{build: build}, report.Func(func(e report.Event) {
		runs := func(s report.Step) bool { return s.Op == tasks.Run }
		if e.Type == report.TypeTask && (e.Result == report.Failed || slices.ContainsFunc(e.Steps, runs)) {
			ran.Store(true)
		}
		if e.Kind != report.Done || !halted.Load() {
			out.Report(e)
		}
	}))
}

// askLate returns a build that gets consent to the losses that only show during the run,
// because their stages depend on a result or on a new host.
func (j *Job) askLate(build jobBuild, reviewed []string) jobBuild {
	return func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		play, err := build(ctx, known)
		if err != nil {
			return nil, err
		}
		losses := slices.DeleteFunc(j.losses(j.hasHosts), func(loss string) bool { return slices.Contains(reviewed, loss) })
		if len(losses) == 0 {
			return play, nil
		}
		reviewed = append(reviewed, losses...)
		return play, j.confirm(ctx, losses)
	}
}

func hasResults(known recipes.Facts) bool {
	for _, facts := range known {
		for name := range facts {
			if program.IsResult(name) {
				return true
			}
		}
	}
	return false
}

// checked is the outcome of a check that precedes a run.
type checked struct {
	tasks   []plan.Task // as a plan would have them
	result  Result
	summary *report.Event // not reported yet; may be nil
	err     error

	// If it was compared with a plan:
	saved []plan.Task      // the plan's tasks, with the names that they have now
	guard *planinput.Guard // for the run; may be nil

	otherArguments []plan.Task // tasks with no_log whose arguments differ from the plan's
}

// precheck checks all hosts. It reports progress and failures, but leaves the rest to the run that follows.
func (j *Job) precheck(ctx context.Context, out report.Reporter) checked {
	return j.precheckAs(ctx, jobPass{check: true, build: j.build}, out)
}

func (j *Job) precheckAs(ctx context.Context, pass jobPass, out report.Reporter) checked {
	var found plan.Recorder
	var summary atomic.Pointer[report.Event]
	result, err := j.run(observe.Unobserved(ctx), pass, report.Func(func(e report.Event) {
		found.Report(e)
		switch {
		case e.Kind == report.Done:
			summary.Store(&e)
		case e.Kind == report.Warning, e.Kind == report.Skip:
		case e.Kind != report.Task || e.Result == report.Failed:
			out.Report(e)
		}
	}))
	return checked{tasks: found.Tasks(), result: result, summary: summary.Load(), err: err}
}

// review makes a check, and gets consent to what would be destroyed.
func (j *Job) review(ctx context.Context, out report.Reporter, check func() checked) (Result, error) {
	if j.request.options.Confirm == nil { // refuse before any host is contacted
		if err := j.confirm(ctx, j.losses(j.hasHosts)); err != nil {
			return Result{}, err
		}
	}
	found := check()
	if err := found.err; err != nil {
		if e := found.summary; e != nil {
			e.Summary.Failed = true
			err = newRunError(err, j.request.engine(ctx, true, nil, out).Resend(ctx, *e))
		}
		return found.result, err
	}
	return found.result, j.confirm(ctx, j.losses(func(s *recipes.Stage) bool {
		return slices.ContainsFunc(found.tasks, func(t plan.Task) bool {
			return t.Result != report.OK && (t.Stage == s.Name || strings.Contains(t.Stage, sh.Masked)) || // a masked name may be any
				j.mayAddWork(t, s)
		})
	}))
}

// mayAddWork reports whether t is a fact or a result that the check could not get, and that
// may give the stage work that the check has not seen.
func (j *Job) mayAddWork(t plan.Task, s *recipes.Stage) bool {
	if t.Result != report.Waiting || t.ID != program.RestOfPlay && t.ID != program.RestOfHost || slices.Contains(t.After, s.Name) {
		return false
	}
	return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool {
		return j.Includes(h.Name) && (t.ID == program.RestOfPlay || h.Name == t.Host)
	})
}

func (j *Job) confirm(ctx context.Context, losses []string) error {
	switch {
	case losses == nil:
		return nil
	case j.request.options.Confirm == nil:
		return j.request.abort(&ConsentError{Losses: losses})
	}
	return newRunError(j.request.options.Confirm(ctx, losses))
}
