package plan

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/terse"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Difference is a task whose result no longer matches the plan.
type Difference struct {
	Then, Now *Task // nil where there is no such task
}

// StaleError says that the hosts or their desired state have changed since the plan
// was made.
type StaleError struct {
	Differences []Difference
	Hosts       string // how the inventory has other hosts; empty if it has the same

	Inputs []string // how the pinned inputs differ, one line each

	// Underway says that a change or an input was refused during the run. Otherwise no host was
	// changed. For an input, the only difference has its name in place of a task's.
	Underway bool
}

func (e *StaleError) Error() string {
	if e.Underway && e.Inputs != nil {
		return "not as planned\n" + printable.Text(e.Inputs[0])
	}
	if e.Underway { // the task that it is about is named already
		return "not as planned\n" + strings.Join(e.Differences[0].lines(), "\n")
	}
	var b strings.Builder
	b.WriteString("the plan is out of date, and nothing was changed; plan again")
	if e.done() {
		b.WriteString(" for any remaining work: the tasks that differ have been applied since")
	}
	if e.Hosts != "" {
		b.WriteString("\n  " + e.Hosts)
	}
	for _, change := range e.Inputs {
		b.WriteString("\n  " + printable.Text(change))
	}
	for _, edit := range movedEdits(e.Differences) {
		b.WriteString("\n  " + edit)
	}
	for _, d := range e.Differences {
		of := d.Then
		if of == nil {
			of = d.Now
		}
		fmt.Fprintf(&b, "\n  %s: %s: %s", of.Host, of.Stage, report.Event{Task: of.stored().Task}.Title())
		fmt.Fprintf(&b, "\n    planned then: %s\n    planned now:  %s", d.Then.text(d.Now), d.Now.text(d.Then))
	}
	return b.String()
}

// done reports whether whatever differs needs no more work: the plan has been
// applied since, fully or up to a failure.
func (e *StaleError) done() bool {
	done := false
	for _, d := range e.Differences {
		if d.Then == nil || d.Then.Result == report.OK || d.Then.inexact || d.Now != nil && d.Now.Result != report.OK {
			return false
		}
		done = done || d.Now != nil
	}
	return done
}

// key is what a task is found by; a stage may have a task of one name once for
// each host.
type key struct{ host, stage, task string }

func (t Task) key() key { return key{t.Host, t.Stage, t.Task} }

// index is tasks by key; a play may have several of one key.
type index map[key][]*Task

func (x index) take(k key) *Task {
	if len(x[k]) == 0 {
		return nil
	}
	t := x[k][0]
	x[k] = x[k][1:]
	return t
}

func indexed(tasks []Task) index {
	x := index{}
	for i := range tasks {
		k := tasks[i].key()
		x[k] = append(x[k], &tasks[i])
	}
	return x
}

// Compare returns the tasks that no longer match the plan, in the plan's order,
// followed by new tasks. It ignores the reason why a task is waiting.
//
// Today's check may judge the tasks of a plan before format 5 more exactly. Those count as
// differences here; a runner.Job accepts the ones that are safe. Only a job can also compare the
// content behind [Task.KeyedDigest].
func (p Plan) Compare(now []Task) []Difference {
	var ds []Difference
	now = slices.Clone(now)
	names := namesOf(p.Tasks)
	for i := range now {
		now[i].Task = names.of(now[i])
	}
	left := indexed(now)
	for i := range p.Tasks {
		then := &p.Tasks[i]
		if is := left.take(then.key()); is == nil || !then.same(*is) {
			ds = append(ds, Difference{then, is})
		}
	}
	for i := range now {
		if is := &now[i]; len(left[is.key()]) > 0 && left[is.key()][0] == is {
			left.take(is.key())
			ds = append(ds, Difference{Now: is})
		}
	}
	ds = withoutRelabeled(ds)
	if slices.ContainsFunc(p.Tasks, Task.awaitsResult) && slices.ContainsFunc(now, Task.awaitsResult) {
		// Each stands for the rest of the play, whichever result the recipe has asked for first.
		ds = slices.DeleteFunc(ds, func(d Difference) bool { return cmp.Or(d.Then, d.Now).awaitsResult() })
	}
	if len(ds) == 0 {
		return nil
	}
	return ds
}

func (t Task) awaitsResult() bool {
	return t.Result == report.Waiting && t.ID == program.RestOfPlay && t.Digest == "" && strings.HasPrefix(t.Task, "stages after ")
}

// same tells whether a task of a plan is what is found now. One without a digest
// is compared by what is shown.
func (t Task) same(now Task) bool {
	t, now = t.current(), t.alike(now).current()
	t.Why, now.Why, now.ID, now.After, now.notes = "", "", t.ID, t.After, t.notes
	now.Varies = t.Varies
	now.Delegate = t.Delegate
	now.Arguments = t.Arguments
	now.KeyedDigest, now.Path = t.KeyedDigest, t.Path
	now.UsesResults = t.UsesResults
	now.Opaque, now.Provisional = t.Opaque, t.Provisional // they follow from the other tasks, and only a check sets them
	if t.Digest == "" {
		now.Digest = ""
		if slices.EqualFunc(t.Steps, now.Steps, Step.shown) {
			t.Steps = now.Steps
		}
	} else if slices.EqualFunc(t.Steps, now.Steps, Step.covers) { // the digests tell whether the rest is the same
		t.Steps = now.Steps
	}
	return reflect.DeepEqual(t, now)
}

// current returns the task as a check reports it now. Older plans count a pending handler that
// is no longer needed as a change.
func (t Task) current() Task {
	if t.Result == report.Planned && slices.Equal(t.Steps, []Step{{"debt", "paid since by itself", "none"}}) {
		t.Result = report.OK
	}
	return t
}

// alike returns now with no more detail than the plan of t has.
func (t Task) alike(now Task) Task {
	if !t.terse {
		return now
	}
	var steps []Step
	for _, s := range now.Steps {
		if want, ok := terse.Want(s.Field, s.Was, s.Want); ok {
			steps = append(steps, Step{s.Field, s.Was, want})
		}
	}
	now.Steps = steps
	return now
}

// shown tells whether now is the same step, in which more secrets may be masked.
func (s Step) shown(now Step) bool {
	return s.Field == now.Field && (s.leavesOut(now) || shows(now.Was, s.Was) && shows(now.Want, s.Want))
}

// agree reports whether two texts can be the same one, given that each may mask other parts of it. A
// run masks more than its check, which has no results, and more than earlier versions of hrun.
func agree(a, b string) bool {
	x, y := visibleParts(a), visibleParts(b)
	if len(x) == 1 || len(y) == 1 {
		return shows(a, b) || shows(b, a)
	}
	endX, endY := x[len(x)-1], y[len(y)-1]
	beginAlike := strings.HasPrefix(x[0], y[0]) || strings.HasPrefix(y[0], x[0])
	return beginAlike && (strings.HasSuffix(endX, endY) || strings.HasSuffix(endY, endX))
}

// visibleParts splits a text at its placeholders.
func visibleParts(masked string) []string {
	return strings.Split(strings.ReplaceAll(masked, "(another secret)", sh.Masked), sh.Masked)
}

// shows tells whether masking secrets in the text gives the masked one.
func shows(masked, text string) bool {
	parts := visibleParts(masked)
	last := len(parts) - 1
	if last == 0 {
		return text == masked
	}
	text, begins := strings.CutPrefix(text, parts[0])
	text, ends := strings.CutSuffix(text, parts[last])
	for _, part := range parts[1:last] {
		_, rest, found := strings.Cut(text, part)
		if !found {
			return false
		}
		text = rest
	}
	return begins && ends
}
