package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine"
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
		if loss := j.lossOf(s); loss != "" && hasWork(s) {
			all = append(all, loss)
		}
	}
	return all
}

// lossOf is empty for a stage that needs no consent.
func (j *Job) lossOf(s *recipes.Stage) string {
	if s.Confirm == "" || s.ReadOnly() || j.request.options.AllowDestroy {
		return ""
	}
	return Mask(s.Confirm, j.Secrets()...)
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
func (j *Job) askLate(build jobBuild, covered []string) jobBuild {
	return func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		play, err := build(ctx, known)
		if err != nil {
			return nil, err
		}
		losses := slices.DeleteFunc(j.losses(j.hasHosts), func(loss string) bool { return slices.Contains(covered, loss) })
		if len(losses) == 0 {
			return play, nil
		}
		covered = append(covered, losses...)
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

	premises *engine.Premises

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
	pass.premises = &engine.Premises{}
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
	return checked{tasks: found.Tasks(), result: result, summary: summary.Load(), err: err, premises: pass.premises}
}

// reviewed is what the check before a run has found of the stages that need consent.
type reviewed struct {
	losses []string // of all of them
	idle   []string // those that nobody was asked about, since the check has found no work
}

// review makes a check, and gets consent to what would be destroyed.
func (j *Job) review(ctx context.Context, out report.Reporter, check func() checked) (reviewed, Result, error) {
	if j.request.options.Confirm == nil { // refuse before any host is contacted
		if err := j.confirm(ctx, j.losses(j.hasHosts)); err != nil {
			return reviewed{}, Result{}, err
		}
	}
	found := check()
	if err := found.err; err != nil {
		if e := found.summary; e != nil {
			e.Summary.Failed = true
			err = newRunError(err, j.request.engine(ctx, true, nil, out).Resend(ctx, *e))
		}
		return reviewed{}, found.result, err
	}
	asked := j.losses(func(s *recipes.Stage) bool {
		return slices.ContainsFunc(found.tasks, func(t plan.Task) bool {
			mayBeOfStage := t.Stage == s.Name || strings.Contains(t.Stage, sh.Masked) // a masked name may be any
			return t.Result != report.OK && mayBeOfStage || j.mayAddWork(t, s)
		})
	})
	r := reviewed{losses: j.losses(j.hasHosts)}
	r.idle = slices.DeleteFunc(slices.Clone(r.losses), func(loss string) bool { return slices.Contains(asked, loss) })
	return r, found.result, j.confirm(ctx, asked)
}

// withConsent makes a pass ask about the losses that the review has not. An idle stage may get work from an
// earlier script or from another run, so the question comes before its first change.
func (j *Job) withConsent(ctx context.Context, r reviewed, pass jobPass) jobPass {
	build := j.askLate(pass.build, r.losses)
	pass.build = build
	if len(r.idle) == 0 {
		return pass
	}
	questions := &idleLosses{ask: j.request.options.Confirm, open: slices.Clone(r.idle), byStage: map[string][]string{}}
	pass.build = func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		play, err := build(ctx, known)
		if err != nil {
			return nil, err
		}
		for _, s := range play.Stages {
			questions.add(s.Name, j.lossOf(s))
		}
		return play, nil
	}
	pass.consent = func(step engine.Proposal) error { return questions.approve(ctx, step) }
	return pass
}

// idleLosses asks about [reviewed.idle], one question at a time. An answer holds for all hosts.
type idleLosses struct {
	ask func(context.Context, []string) error // may be nil

	mu      sync.Mutex
	open    []string
	byStage map[string][]string // stages may share a name
	refusal error               // later stages must not go on as if the refused one had run
}

func (l *idleLosses) add(stage, loss string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.open, loss) && !slices.Contains(l.byStage[stage], loss) {
		l.byStage[stage] = append(l.byStage[stage], loss)
	}
}

// approve only asks about a host's next change, since a later one may turn out to be unnecessary.
func (l *idleLosses) approve(ctx context.Context, step engine.Proposal) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	losses := slices.DeleteFunc(slices.Clone(l.byStage[step.Stage]), func(loss string) bool { return !slices.Contains(l.open, loss) })
	switch {
	case l.refusal != nil || len(losses) == 0 || !step.Counts:
	case !step.Next:
		return &ConsentError{Losses: losses}
	case l.ask == nil:
		l.refusal = &ConsentError{Losses: losses}
	default:
		err := l.ask(ctx, losses)
		if err != nil {
			l.refusal = declinedError{err}
		}
		l.open = slices.DeleteFunc(l.open, func(loss string) bool { return slices.Contains(losses, loss) })
	}
	return l.refusal
}

// declinedError wraps the answer to a question during the run.
type declinedError struct{ error }

func (e declinedError) Unwrap() error { return e.error }

// Hint implements [tasks.Hinter].
func (declinedError) Hint() string {
	return "to make the remaining changes, run it again and consent"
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
