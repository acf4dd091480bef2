package runner

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

func orderSeal(key seal.Key) func(string) string {
	return func(item string) string { return key.Digest("order", item) }
}

// savedOrder returns [plan.Plan.Order]. Without a key, that would let a secret be guessed.
func (j *Job) savedOrder(key seal.Key) []string {
	if key.ID() == "" && len(j.Secrets()) > 0 {
		return nil
	}
	return j.order.Save(orderSeal(key))
}

// followOrder makes the job's builds keep the order of a plan. If that has none, the run still keeps the
// order of the check before it.
func (j *Job) followOrder(ctx context.Context, made plan.Plan) (stop func()) {
	var key seal.Key
	if made.Order != nil {
		key = j.planKey(ctx, false)
	}
	return j.keepOrder(ctx, stepid.LoadOrder(made.Order, orderSeal(key)))
}

func (j *Job) keepOrder(ctx context.Context, order *stepid.Order) (stop func()) {
	j.order = order
	if len(program.BuildOf(ctx).Roles)+len(j.request.options.GoRoles) > 0 { // the prepared play would build them without it
		j.preparedIn = nil
	}
	return func() { j.order = nil }
}

// checkedStages returns the stages as the last check has had them, followed by those that it has not reached.
func (j *Job) checkedStages() []*recipes.Stage {
	reached := min(len(j.scheduled), len(j.play.Stages))
	return slices.Concat(j.scheduled, j.play.Stages[reached:])
}

// steps returns those of the last build.
func (j *Job) steps() []stepid.Step {
	return program.OutlineOf(j.play.Context()).Between(0, len(j.play.Stages))
}

// buildsMayVary reports whether the recipe seems to use the clock or random values in a plan that has changes.
func (j *Job) buildsMayVary(ctx context.Context, tasks []plan.Task) bool {
	planned := map[string]bool{}
	for _, t := range tasks {
		if t.Result == report.Planned {
			planned[t.Task] = true
		}
	}
	if len(planned) == 0 || onlyPlaybooks(j.play) {
		return false
	}
	play, then := j.play, j.steps()
	if slices.ContainsFunc(then, func(s stepid.Step) bool { return planned[s.Title] && s.HasTime() }) {
		return true
	}
	defer func() { j.play = play }()
	defer j.cleanups.Run()
	_, err := j.build(ctx, j.facts)
	return err == nil && !stepid.Same(then, j.steps())
}

// linesOf returns where the last build has the Go tasks that differ.
func (j *Job) linesOf(differences []plan.Difference) (lines []string) {
	titles := map[string]bool{}
	for _, d := range differences {
		if d.Now != nil && !onlyPlaybooks(j.play) {
			titles[d.Now.Task] = true
		}
	}
	for _, s := range j.steps() {
		if titles[s.Title] && s.Line != "" && !slices.Contains(lines, s.Line) {
			lines = append(lines, s.Line)
		}
	}
	return lines
}

// hasRepeats reports whether the last build verifies a state a second time.
func (j *Job) hasRepeats() bool { return program.OutlineOf(j.play.Context()).Repeats }
