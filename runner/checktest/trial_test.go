package checktest_test

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// run is the outcome of one run.
type run struct {
	tasks []report.Event
	err   error
	state []string // of the hosts afterwards
}

// trial is what has happened to a scenario. Each run starts from the same state.
type trial struct {
	before       []string // the state before the check
	check, apply run
	saved        *run // of the check's plan; nil if the check or the plain apply has failed
}

// try checks a scenario, applies the plan of that check, and then applies the scenario itself to
// hosts that have been set up again. Like the command, it builds the recipe again for each run.
func try(t *testing.T, at site, s scenario, recipe recipes.Recipe) (tr trial) {
	t.Helper()
	do := func(action func(*runner.Job, context.Context, ...report.Reporter) (runner.Result, error)) (r run) {
		options := at.options
		options.Reporter = report.Func(func(e report.Event) {
			if e.Kind == report.Task {
				r.tasks = append(r.tasks, e)
			}
		})
		job, err := runner.New(at.inventory, options).Prepare(t.Context(), recipe)
		if err != nil {
			t.Fatalf("the scenario is invalid: %v", err)
		}
		_, r.err = action(job, t.Context())
		return r
	}
	setUp := func() {
		at.reset()
		at.begin(s.start)
		if s.converged {
			do((*runner.Job).Apply)
			at.begin(s.drift)
		}
	}

	setUp()
	tr.before = at.stamps()
	tr.check = do((*runner.Job).Check)
	tr.check.state = at.stamps()

	var saved run
	if tr.check.err == nil {
		made := throughFile(t, filepath.Join(at.project, "saved.plan"), tr.check.tasks)
		saved = do(func(j *runner.Job, ctx context.Context, _ ...report.Reporter) (runner.Result, error) {
			return j.ApplyPlan(ctx, made)
		})
		saved.state = at.state()
		setUp()
	}

	tr.apply = do((*runner.Job).Apply)
	if tr.check.err == nil && tr.apply.err == nil {
		tr.apply.state, tr.saved = at.state(), &saved
	}
	return tr
}

// throughFile returns the plan of a check, as it is read from a file.
func throughFile(t *testing.T, path string, check []report.Event) plan.Plan {
	t.Helper()
	var found plan.Recorder
	for _, e := range check {
		found.Report(e)
	}
	must(t, plan.Plan{Recipes: []string{"site"}, Inventory: []string{"hosts"}, Tasks: found.Tasks()}.Write(path))
	made, err := plan.Read(path)
	must(t, err)
	return made
}
