package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/deviation"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/oldformat"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/unreached"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// verify checks the hosts in the way that the plan was made, and compares them with it. It also returns the
// context for the run.
func (j *Job) verify(ctx context.Context, made plan.Plan, out report.Reporter) (context.Context, checked) {
	against := func(ctx context.Context, drift bool) (s checked, stale bool) {
		j.book.Open(j.preparedIn == ctx)
		s = j.precheckAs(ctx, jobPass{check: true, drift: drift, build: j.build}, out)
		sources := j.book.Close()
		if s.err != nil {
			return s, false
		}
		s = j.comparePinned(ctx, made, s, sources)
		return s, s.err != nil
	}
	planning := ctx
	if made.Format == 0 || made.Format >= 4 { // earlier ones come from a plain check
		planning = program.WithPlan(ctx)
	}
	s, stale := against(planning, false)
	repeats := made.Order == nil && j.hasRepeats()
	fewerHandlers := lacksHandlers(made) && slices.ContainsFunc(j.play.Stages, hasYAML)
	if stale && (repeats || fewerHandlers) {
		earlier := program.WithBuild(planning, func(b *program.Build) {
			b.NoRepeats = repeats
			b.FewerHandlers = fewerHandlers
		})
		then, _ := against(earlier, false)
		if then.err == nil && repeats {
			j.request.warn(errors.New(warning.UnreachedTask.Label("the recipe repeats a state or a check that the plan has only once; plan again to include the repetition")))
		}
		if then.err == nil && fewerHandlers {
			then.tasks = j.withHandlersInYAML(then.tasks)
		}
		if then.err == nil {
			return earlier, then
		}
	}
	if !stale || !made.Made.IsZero() {
		return planning, s
	}
	// A job cannot see a recorder behind another reporter, whose tasks therefore come from a plain check.
	// That treats playbooks differently, and leaves out the refresh of old package lists.
	if planning != ctx && slices.ContainsFunc(j.play.Stages, hasFlows) {
		if plain, stale := against(ctx, false); !stale {
			return ctx, plain
		}
	}
	if plain, _ := against(ctx, true); plain.err == nil {
		return ctx, j.precheck(ctx, out)
	}
	return planning, s
}

// hasFlows reports whether a stage runs a playbook or an Ansible role.
func hasFlows(s *recipes.Stage) bool { return sourcesOf(s) != nil }

// compare returns how a check differs from a plan, and the tasks that the run is to be held to.
func (j *Job) compare(made plan.Plan, found []plan.Task) ([]plan.Task, []plan.Difference) {
	if !oldformat.Is(made) {
		return found, made.Compare(found)
	}
	sources, secrets := oldformat.Sources{}, j.Secrets()
	for _, s := range j.play.Stages {
		name := Mask(s.Name, secrets...)
		sources[name] = append(sources[name], sourcesOf(s)...)
	}
	return oldformat.Compare(made, found, sources)
}

// sourcesOf returns the digests of the playbooks and roles of a stage.
func sourcesOf(s *recipes.Stage) (all []string) {
	add := func(flow *program.Flow) {
		if flow.Source != nil && !slices.Contains(all, flow.Source()) {
			all = append(all, flow.Source())
		}
	}
	for _, segment := range program.Unwrap(s.Handle()) {
		if segment.Late != nil {
			add(segment.Late.Flow)
		}
	}
	for _, h := range s.Hosts {
		for _, w := range h.Work {
			if flow, ok := w.Task.(program.Flow); ok {
				add(&flow)
			}
		}
	}
	return all
}

// runPlan applies a plan that the hosts have just been compared with. Before the summary, it lists
// what went beyond the plan or its review and, if the run has succeeded, the planned tasks that got no
// result. Found is the outcome of that comparison.
func (j *Job) runPlan(ctx context.Context, made plan.Plan, found checked, review reviewed, out report.Reporter) (Result, error) {
	tracker := unreached.New(made.Tasks)
	gate := deviation.NewGate(ctx, made, deviation.Options{
		Reviewed: deviation.Reviewed(made.Tasks, found.saved),
		Strict:   j.request.options.StrictPlan,
		Ask:      j.request.options.BeyondPlan,
		Audience: j.request.options.audience(),
	})
	var warnings inbox[string]
	var unreached atomic.Pointer[plan.UnreachedError]
	build := j.notingRollbacks(ctx, j.notingWaitingStages(j.frozen(), gate), made, gate)
	pass := j.withConsent(ctx, review, jobPass{build: build, planned: j.enforce(found.guard, gate), premises: found.premises})
	var newFiles inbox[string]
	if found.guard != nil {
		found.guard.Warn = newFiles.add
	}
	err := found.guard.AdmitExpected()
	if err != nil {
		hint := j.request.options.audience().Setting("--finish", "Options.BeyondPlan")
		return Result{}, j.request.abort(fmt.Errorf("%w\nnothing was changed; %s lets the run use the new value, and so does a new plan", err, hint))
	}
	result, err := j.run(ctx, pass, report.Func(func(e report.Event) {
		tracker.Report(e)
		gate.Report(e)
		if e.Kind != report.Done {
			out.Report(e)
			return
		}
		warn := func(name warning.Name, notes []taskNote, format string) {
			for _, text := range j.taskWarnings(name, notes, format) {
				warnings.add(text)
				out.Report(report.Event{Kind: report.Warning, Time: e.Time, Warning: text, WarningName: string(name)})
			}
		}
		if name := warning.UnreviewedChange; !j.request.accepts("", name) {
			for _, text := range newFiles.all() {
				text = j.request.mask.Text(text)
				warnings.add(text)
				out.Report(report.Event{Kind: report.Warning, Time: e.Time, Warning: text, WarningName: string(name)})
			}
		}
		var hidden, unreviewed, beyond, missed []taskNote
		for _, t := range found.otherArguments {
			hidden = append(hidden, taskNote{t, "no_log hides them, and they may be secrets that differ in each run"})
		}
		warn(warning.UnreviewedChange, hidden, "%s has other arguments on %s than when the plan was made; %s")
		for _, s := range gate.Unreviewed() {
			unreviewed = append(unreviewed, taskNote{s.Task, s.Lines})
		}
		warn(warning.UnreviewedChange, unreviewed, "%s made a change on %s that the plan did not show: %s")
		for _, s := range gate.Accepted() {
			beyond = append(beyond, taskNote{s.Task, s.Lines})
		}
		warn(warning.BeyondPlan, beyond, "%s went beyond the plan on %s; %s")
		if found.guard.Refusals() != nil { // a playbook may have ignored the error
			e.Summary = new(*e.Summary)
			e.Summary.Failed = true
		}
		if !e.Summary.Failed {
			explained, unexplained := tracker.Missed()
			if beyond != nil { // what followed was free to go another way
				explained, unexplained = append(explained, unexplained...), nil
			}
			for _, t := range explained {
				missed = append(missed, taskNote{t, "an earlier task turned out differently"})
			}
			warn(warning.UnreachedTask, missed, "%s was planned on %s, but not reached: %s")
			if unexplained != nil {
				unreached.Store(&plan.UnreachedError{Tasks: unexplained})
				e.Summary = new(*e.Summary)
				e.Summary.Failed = true
			}
		}
		out.Report(e)
	}))
	result.Warnings = append(result.Warnings, warnings.all()...)
	if missed := unreached.Load(); missed != nil {
		err = newRunError(err, missed)
	}
	if !errors.As(err, new(*plan.StaleError)) && found.guard.Refusals() != nil {
		err = newRunError(append(found.guard.Refusals(), err)...)
	}
	return result, err
}

// taskNote is what a warning says about a task.
type taskNote struct {
	task plan.Task
	text string
}

// taskWarnings returns a warning for each of the notes, which its hosts share. The format takes the
// task, the hosts and the text.
func (j *Job) taskWarnings(name warning.Name, notes []taskNote, format string) (texts []string) {
	type subject struct{ title, text string }
	var subjects []subject
	hosts := map[subject][]string{}
	for _, n := range notes {
		t := n.task
		// An outlet takes the warning for prose, and would not search the item of a loop as it does in a title.
		s := subject{report.Event{Task: redact.Title(t.Task)}.Title() + " (stage " + t.Stage + ")", n.text}
		if j.request.accepts(t.Host, name) || slices.Contains(hosts[s], t.Host) {
			continue
		}
		if hosts[s] == nil {
			subjects = append(subjects, s)
		}
		hosts[s] = append(hosts[s], t.Host)
	}
	for _, s := range subjects {
		slices.Sort(hosts[s])
		texts = append(texts, fmt.Sprintf(format, s.title, strings.Join(hosts[s], ", "), s.text))
	}
	return texts
}

// frozen returns a build that keeps the facts of the last one. It only learns those that
// were unknown then, because their host had to be created first, those whose probes have
// changed, and the results of tasks.
// It never returns the last play itself, whose playbooks hold the variables of their run.
func (j *Job) frozen() jobBuild {
	kept := recipes.Facts{}
	for host, all := range j.facts {
		kept[host] = maps.Clone(all)
		maps.DeleteFunc(kept[host], func(name, _ string) bool { return program.IsResult(name) })
	}
	return func(ctx context.Context, now recipes.Facts) (*recipes.Play, error) {
		delete(kept, program.PastHost)
		for host, all := range kept {
			maps.DeleteFunc(all, func(name, _ string) bool {
				_, forgotten := now.Fact(program.PastHost, program.ForgottenFact(host, name))
				return forgotten
			})
		}
		for host, all := range now {
			for name, printed := range all {
				if _, known := kept.Fact(host, name); !known {
					kept.Add(host, name, printed)
				}
			}
		}
		return j.build(ctx, kept)
	}
}

// notingWaitingStages returns a build that tells the gate when all stages of the last one have run, if that
// has ended at a result which the check could not get.
func (j *Job) notingWaitingStages(build jobBuild, gate *deviation.Gate) jobBuild {
	shown := len(j.play.Stages)
	waits := slices.ContainsFunc(j.play.Needs(), func(n recipes.Need) bool { return program.IsResult(n.Name) })
	return func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		if waits && program.PastOf(known).Stages >= shown {
			gate.EnterWaitingStages()
		}
		return build(ctx, known)
	}
}

// maskNames masks secrets in the names by which a plan's tasks are found: a plan of an
// earlier version may have some in clear.
func (j *Job) maskNames(planned []plan.Task) []plan.Task {
	planned, known := slices.Clone(planned), j.Secrets()
	for i, t := range planned {
		if slices.ContainsFunc(known, func(s sh.Secret) bool { return !s.IsZero() && strings.Contains(t.Task, s.Reveal()) }) {
			planned[i].Task = Mask(t.Task, known...)
		}
	}
	return planned
}
