package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// A task that writes the output of "date", or the uptime, differs in each check, so its plan would always be
// out of date. Repeating the old output would also hide a real change of the host. Instead, the plan says
// which tasks vary, and its run needs consent for those.

// mayVary reports whether a planned change may rest on a value that differs in each check.
func mayVary(tasks []plan.Task, sources []planinput.Source) bool {
	read := slices.ContainsFunc(sources, planinput.Source.MayVary) || slices.ContainsFunc(tasks, func(t plan.Task) bool { return t.Ran })
	return read && slices.ContainsFunc(tasks, func(t plan.Task) bool { return t.Result == report.Planned })
}

// position is where a task is in a plan, whatever its title.
type position struct{ host, stage, id string }

func positionOf(t *plan.Task) position { return position{t.Host, t.Stage, t.ID} }

// markVarying checks the hosts again, sets [plan.Task.Varies] where they differ, and warns of that. It
// waits for the clock to show another second.
func (j *Job) markVarying(ctx context.Context, tasks []plan.Task) error {
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
		return newRunError(ctx.Err())
	}
	j.book.Values().Replay(nil)
	defer j.book.Values().Rest()
	var failed inbox[string]
	again := j.precheck(ctx, report.Func(func(e report.Event) {
		if e.Kind == report.Task && e.Result == report.Failed {
			failed.add(report.Event{Task: redact.Title(e.Task)}.Title())
		}
	}))
	if ctx.Err() != nil {
		return newRunError(ctx.Err())
	}
	if again.err != nil { // the check that the reviewer has seen is still good
		j.request.warn(secondCheckFailed(failed.all()))
		return nil
	}
	varies := map[position]bool{}
	var titles []string
	differences := plan.Plan{Tasks: tasks}.Compare(again.tasks)
	for _, d := range differences {
		t := d.Then
		if t == nil {
			t = d.Now
		}
		if !varies[positionOf(t)] {
			titles = append(titles, report.Event{Task: redact.Title(t.Task)}.Title())
		}
		varies[positionOf(t)] = true
	}
	for i := range tasks {
		tasks[i].Varies = varies[positionOf(&tasks[i])]
	}
	if titles != nil {
		slices.Sort(titles)
		j.request.warn(errors.New(warning.VaryingTask.Labelf(
			"the plan cannot be applied as it is, because these tasks come out differently in each check: %s; "+
				"they may use a time or another value from a command, a lookup or a fact; %s",
			strings.Join(slices.Compact(titles), ", ")+addedAt(j.linesOf(differences)), varyingHint(j.request.options.audience()))))
	}
	return nil
}

// secondCheckFailed returns the warning, given the titles of the tasks that have failed, if any.
func secondCheckFailed(titles []string) error {
	at := ""
	if len(titles) > 0 {
		at = " at " + strings.Join(slices.Compact(slices.Sorted(slices.Values(titles))), ", ")
	}
	return errors.New(warning.VaryingTask.Labelf(
		"a second check, made to find the tasks that differ each time, has failed%s; "+
			"applying the plan starts with the same check, so that may fail too", at))
}

// addedAt returns the lines of a recipe in parentheses, after a space.
func addedAt(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return " (added at " + strings.Join(lines, ", ") + ")"
}

// varyingHint says how to consent.
func varyingHint(a fault.Audience) string {
	return a.Setting("--finish lets the tasks that vary use the present values", "Options.BeyondPlan can let the tasks that vary use the present values")
}

// varyingError says that a plan is out of date only in the tasks that vary.
type varyingError struct {
	*plan.StaleError
	audience fault.Audience
	lines    []string // of the recipe
}

func (e varyingError) Unwrap() error { return e.StaleError }

func (e varyingError) Error() string {
	_, tasks, _ := strings.Cut(e.StaleError.Error(), "\n")
	return "nothing was changed, because these tasks differ from the plan, as they do in each check" + addedAt(e.lines) + "; " + varyingHint(e.audience) + "\n" + tasks
}

// consentToVarying returns the tasks that the run is to be held to, if only those that vary differ from
// the plan and that has consent. The run then lists their changes as beyond the plan.
func (j *Job) consentToVarying(ctx context.Context, planned, found []plan.Task, stale *plan.StaleError) ([]plan.Task, error) {
	varying := map[position]plan.Task{}
	for _, t := range planned {
		if t.Varies {
			varying[positionOf(&t)] = t
		}
	}
	var first plan.Difference
	for _, d := range stale.Differences {
		t := d.Now
		if t == nil {
			t = d.Then
		}
		then, varies := varying[positionOf(t)]
		if !varies || stale.Inputs != nil {
			return nil, stale
		}
		if first.Now == nil {
			first = plan.Difference{Then: &then, Now: t}
		}
	}
	if first.Now == nil {
		return nil, stale
	}
	ask := j.request.options.BeyondPlan
	consents := ask != nil && ask(ctx, &plan.StaleError{Differences: []plan.Difference{first}, Underway: true})
	if !consents {
		return nil, varyingError{stale, j.request.options.audience(), j.linesOf(stale.Differences)}
	}
	held := slices.Clone(found)
	for i := range held {
		if then, varies := varying[positionOf(&held[i])]; varies {
			held[i] = then
		}
	}
	return held, nil
}
