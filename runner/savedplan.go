package runner

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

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
