// Package forecasttest tests that check mode foresees what the built-in tasks do after each other.
package forecasttest

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// role is a recipe with one stage.
type role func(*recipes.Host)

func (r role) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		r(h)
		return nil
	}))
}

// inTurn gives each task a stage, because one stage must not have two tasks of one name.
type inTurn []tasks.Task

func (all inTurn) Build(p *recipes.Play) error {
	for i, task := range all {
		p.Stage(strings.Repeat("i", i+1), p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(task)
			return nil
		}))
	}
	return nil
}

// results are the task events of a run.
type results []report.Event

func (all *results) Report(e report.Event) {
	if e.Kind == report.Task {
		*all = append(*all, e)
	}
}

func (all results) String() string {
	var words []string
	for _, e := range all {
		words = append(words, string(e.Result))
	}
	return strings.Join(words, " ")
}

func directory(t *testing.T) string {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// prepare returns a job on this machine, with a state directory of its own.
func prepare(t *testing.T, r recipes.Recipe) *runner.Job {
	t.Helper()
	inv := recipestest.Inventory(t, "all: {hosts: {here: {ansible_connection: local, hrun_state: "+strconv.Quote(t.TempDir())+"}}}")
	job, err := runner.New(inv, runner.Options{}).Prepare(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return job
}

func check(t *testing.T, job *runner.Job) (results, plan.Plan) {
	t.Helper()
	var found results
	var saved plan.Recorder
	if _, err := job.Check(t.Context(), &found, &saved); err != nil {
		t.Fatalf("check: %v", err)
	}
	return found, plan.Plan{Tasks: saved.Tasks()}
}

// agree expects these results of a check, and that its plan then applies with the same steps.
func agree(t *testing.T, r recipes.Recipe, want string) {
	t.Helper()
	job := prepare(t, r)
	foreseen, saved := check(t, job)
	if foreseen.String() != want {
		t.Errorf("check says %q, want %q", foreseen, want)
		for _, e := range foreseen {
			t.Log(e.Task, e.Result, e.Err)
		}
	}
	var done results
	if _, err := job.ApplyPlan(t.Context(), saved, &done); err != nil {
		t.Fatalf("apply: %v", err)
	}
	if len(done) != len(foreseen) {
		t.Fatalf("check says %q, and apply %q", foreseen, done)
	}
	same := func(a, b report.Step) bool { return a.Field == b.Field && a.Was == b.Was && a.Want == b.Want }
	for i, e := range foreseen {
		switch now := done[i]; {
		case e.Result == report.Waiting:
		case (e.Result == report.Planned) != (now.Result == report.Changed):
			t.Errorf("%s: check says %s, and apply %s", e.Task, e.Result, now.Result)
		case e.Result == report.Planned && !slices.EqualFunc(e.Steps, now.Steps, same):
			t.Errorf("%s: check has the steps %+v, and apply %+v", e.Task, e.Steps, now.Steps)
		}
	}
}
