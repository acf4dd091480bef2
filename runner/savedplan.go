package runner

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/oldplan"
	"github.com/hrun-dev/hrun/runner/internal/reach"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// compare returns how a check differs from a plan, and the tasks that the run is to be held to.
func (j *Job) compare(made plan.Plan, found []plan.Task) ([]plan.Task, []plan.Difference) {
	if !oldplan.Is(made) {
		return found, made.Compare(found)
	}
	sources, secrets := oldplan.Sources{}, j.Secrets()
	for _, s := range j.play.Stages {
		name := Mask(s.Name, secrets...)
		sources[name] = append(sources[name], sourcesOf(s)...)
	}
	return oldplan.Compare(made, found, sources)
}

// sourcesOf returns the digests of the playbooks and roles of a stage.
func sourcesOf(s *recipes.Stage) (all []string) {
	add := func(flow *program.Flow) {
		if flow.Source != nil && !slices.Contains(all, flow.Source()) {
			all = append(all, flow.Source())
		}
	}
	for _, segment := range s.Program() {
		if segment.Late != nil {
			add(program.FlowOf(segment.Late))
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

// runPlan applies a plan that the hosts have just been compared with. Before the summary of a
// run that has succeeded, it accounts for the planned tasks that got no result.
func (j *Job) runPlan(ctx context.Context, made plan.Plan, out report.Reporter) (Result, error) {
	tracker := reach.New(made.Tasks)
	var warnings inbox[string]
	var unreached atomic.Pointer[plan.UnreachedError]
	pass := jobPass{build: j.askLate(j.frozen(), j.losses(j.hasHosts)), planned: made.Approver()}
	result, err := j.run(ctx, pass, report.Func(func(e report.Event) {
		tracker.Report(e)
		if e.Kind == report.Done && !e.Summary.Failed {
			explained, unexplained := tracker.Missed()
			for _, text := range j.unreachedWarnings(explained) {
				warnings.add(text)
				out.Report(report.Event{Kind: report.Warning, Time: e.Time, Warning: text, WarningName: string(warning.UnreachedTask)})
			}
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
	return result, err
}

// unreachedWarnings returns a warning for each of the tasks, which its hosts share.
func (j *Job) unreachedWarnings(missed []plan.Task) (texts []string) {
	var titles []string
	hosts := map[string][]string{}
	for _, t := range missed {
		title := report.Event{Task: t.Task}.Title() + " (stage " + t.Stage + ")"
		if j.request.accepts(t.Host, warning.UnreachedTask) || slices.Contains(hosts[title], t.Host) {
			continue
		}
		if hosts[title] == nil {
			titles = append(titles, title)
		}
		hosts[title] = append(hosts[title], t.Host)
	}
	for _, title := range titles {
		on := strings.Join(hosts[title], ", ")
		texts = append(texts, title+" was planned on "+on+", but not reached: an earlier task turned out differently")
	}
	return texts
}

// frozen returns a build that keeps the facts of the last one. It only learns those that
// were unknown then, because their host had to be created first, and the results of tasks.
// It never returns the last play itself, whose playbooks hold the variables of their run.
func (j *Job) frozen() jobBuild {
	kept := recipes.Facts{}
	for host, all := range j.facts {
		kept[host] = maps.Clone(all)
		maps.DeleteFunc(kept[host], func(name, _ string) bool { return program.IsResult(name) })
	}
	return func(ctx context.Context, now recipes.Facts) (*recipes.Play, error) {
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

// approver asks the plan, if there is one, and then Options.Approve.
func (j *Job) approver(planned func(report.Event) error) func(report.Event) error {
	own := j.request.options.Approve
	if planned == nil {
		return own
	}
	return func(e report.Event) error {
		if err := planned(e); err != nil || own == nil {
			return err
		}
		return own(e)
	}
}
