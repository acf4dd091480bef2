package plan

import (
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// Approver returns a function that approves the planned changes, and those of tasks
// that were waiting or provisional. Any other change is a [*StaleError].
//
// If two tasks edit one file, the second one sees the first one's lines, which the
// plan could not show. So diffs are compared by their added and removed lines,
// without context.
//
// A task that the plan lacks is approved only below one that was waiting: work that
// depends on an unknown result or fact. A fact covers only later stages, which are told by
// their names; see [Task.After]. The steps around a rolling update are below its marker,
// whose digest covers them. Plans before format 3 cannot tell, and approve all such
// tasks unless they are applied through a runner.Job. A provisional step of a recipe covers
// its own place too, since one in YAML may have another name or several items in a run.
//
// On a host with an opaque or a provisional task, results may lead to tasks and handlers that
// the check did not see. These are approved too, except in the stages before that task.
//
// Use the function only after [Plan.Compare] has found no difference. It is safe for
// concurrent use.
func (p Plan) Approver() func(planned report.Event) error {
	all, names, open := indexed(p.Tasks), namesOf(p.Tasks), openWork(p.Tasks)
	withoutIDs := !slices.ContainsFunc(p.Tasks, func(t Task) bool { return t.ID != "" })
	return func(planned report.Event) error {
		now := of(planned)
		now.Task = names.of(now)
		then := all[now.key()]
		exact := withID(then, now.ID)
		switch {
		case len(exact) > 0:
			then = exact
		case open.below(now) || open.afterOpaque(now) || withoutIDs && then == nil:
			return nil
		case !withoutIDs:
			return &StaleError{Differences: []Difference{{nil, &now}}, Underway: true}
		}
		for _, t := range then {
			if t.Result == report.Waiting || t.Provisional || t.shows(now) {
				return nil
			}
		}
		return &StaleError{Differences: []Difference{{then[0], &now}}, Underway: true}
	}
}

// open is what unknown work may follow from.
type open struct {
	steps   map[[3]string]bool // by host, stage and ID
	waiting map[[3]string]bool // those of them whose name may turn out otherwise
	facts   []Task

	stages  map[string]bool    // that the plan lists
	opaque  map[string]bool    // the hosts with an opaque or a provisional task
	settled map[[2]string]bool // by host and stage: it ends before the first such task
}

func openWork(tasks []Task) open {
	o := open{
		steps: map[[3]string]bool{}, waiting: map[[3]string]bool{},
		stages: map[string]bool{}, opaque: map[string]bool{}, settled: map[[2]string]bool{},
	}
	for _, t := range tasks {
		o.stages[t.Stage] = true
		o.opaque[t.Host] = o.opaque[t.Host] || t.Opaque || t.Provisional
		o.settled[[2]string{t.Host, t.Stage}] = !o.opaque[t.Host]
		switch {
		case t.Result == report.OK && t.Provisional && isStepOfRecipe(t.ID): // in YAML, it may have another name or several items
			o.steps[[3]string{t.Host, t.Stage, t.ID}] = true
			o.waiting[[3]string{t.Host, t.Stage, t.ID}] = true
		case t.Result == report.OK && t.Digest != "": // it has work that does not count, or a rescue that is not expected to run
			o.steps[[3]string{t.Host, t.Stage, t.ID}] = true
		case t.Result != report.Waiting && t.Result != report.Planned || t.ID == "":
		case t.ID == program.RestOfPlay || t.ID == program.RestOfHost:
			o.facts = append(o.facts, t)
		default:
			o.steps[[3]string{t.Host, t.Stage, t.ID}] = true
			o.waiting[[3]string{t.Host, t.Stage, t.ID}] = t.Result == report.Waiting
		}
	}
	return o
}

// isStepOfRecipe reports whether an ID is that of a step which is below no other.
func isStepOfRecipe(id string) bool { return id != "" && strings.Trim(id, "0123456789") == "" }

func (o open) afterOpaque(t Task) bool {
	conditional := strings.Contains(t.ID, ".") || !o.stages[t.Stage] // a recipe's own tasks are always listed
	return conditional && o.opaque[t.Host] && !o.settled[[2]string{t.Host, t.Stage}]
}

func (o open) below(t Task) bool {
	for i, c := range t.ID {
		if (c == '.' || c == '[') && o.steps[[3]string{t.Host, t.Stage, t.ID[:i]}] {
			return true
		}
	}
	return o.waiting[[3]string{t.Host, t.Stage, t.ID}] || slices.ContainsFunc(o.facts, func(fact Task) bool {
		return (fact.ID == program.RestOfPlay || fact.Host == t.Host) && !slices.Contains(fact.After, t.Stage)
	})
}

// moved reports whether the change differs only in its diff context, and so in its scripts.
func (t Task) moved(now Task) bool {
	if t.Result != now.Result || len(t.Steps) != len(now.Steps) || reflect.DeepEqual(t.Steps, now.Steps) {
		return false
	}
	for i, step := range t.Steps {
		if other := now.Steps[i]; step != other && !step.moved(other) {
			return false
		}
	}
	return true
}

// moved tells whether the same lines go and come, and some do: of lines that
// only change places, the surroundings are all there is.
func (s Step) moved(other Step) bool {
	leave, come := without(s.Was, s.Want), without(s.Want, s.Was)
	return s.Field == other.Field && len(leave)+len(come) > 0 &&
		slices.Equal(leave, without(other.Was, other.Want)) && slices.Equal(come, without(other.Want, other.Was))
}

// without returns the lines of text that other does not have, or not as often.
func without(text, other string) []string {
	has := map[string]int{}
	for line := range strings.Lines(other) {
		has[line]++
	}
	var left []string
	for line := range strings.Lines(text) {
		has[line]--
		if has[line] < 0 {
			left = append(left, line)
		}
	}
	return left
}
