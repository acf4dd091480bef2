// Package unreached finds the planned tasks that the run of a saved plan has not reached.
package unreached

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// place identifies a task. With an empty title or ID, it stands for any.
type place struct{ host, stage, title, id string }

func placeOf(t plan.Task) place { return place{t.Host, t.Stage, t.Task, t.ID} }

// Tracker is a [report.Reporter] for the run of a plan.
type Tracker struct {
	tasks   []plan.Task
	listed  map[place]bool
	reached map[place]bool
	rescued map[place]bool // a failure of a task that the plan lacks is kept under its host alone
}

// New returns a tracker for the tasks of a plan.
func New(tasks []plan.Task) *Tracker {
	t := &Tracker{tasks: tasks, listed: map[place]bool{}, reached: map[place]bool{}, rescued: map[place]bool{}}
	for _, task := range tasks {
		t.listed[placeOf(task)] = true
	}
	return t
}

// Report notes the result of a task.
func (t *Tracker) Report(e report.Event) {
	if e.Kind != report.Task || e.Result == report.Skipped {
		return
	}
	at := place{e.Host, e.Stage, e.Task, e.ID}
	t.reached[place{e.Host, e.Stage, e.Task, taskOf(e.ID)}] = true
	if t.listed[at] {
		t.reached[at] = true
	} else {
		// A title may show a value that the check lacked, and a handler may run in another pass.
		t.reached[place{e.Host, e.Stage, "", e.ID}] = true
		if strings.Contains(e.Task, sh.Masked) { // a run masks more than its check
			t.reached[place{e.Host, e.Stage, "", taskOf(e.ID)}] = true
		}
		if e.Type != report.TypeTask {
			t.reached[place{e.Host, e.Stage, e.Task, ""}] = true
		}
		at = place{host: e.Host}
	}
	if e.Result == report.Rescued {
		t.rescued[at] = true
	}
}

// Missed returns the planned tasks that have no result. One is explained if something before it
// was free to go another way: a provisional or waiting task, or a failure that was rescued.
func (t *Tracker) Missed() (explained, unexplained []plan.Task) {
	open, allOpen := map[string]bool{}, false
	for _, task := range t.tasks {
		allOpen = allOpen || task.Result == report.Waiting && task.ID == program.RestOfPlay
	}
	named := map[place]bool{} // a task has an entry for each of its steps
	for _, task := range t.tasks {
		at, host := placeOf(task), task.Host
		open[host] = open[host] || task.Provisional || task.Result == report.Waiting || t.rescued[at] || t.rescued[place{host: host}]
		if task.Result != report.Planned || named[at] || t.hasResult(at) {
			continue
		}
		named[at] = true
		if open[host] || allOpen {
			explained = append(explained, task)
		} else {
			unexplained = append(unexplained, task)
		}
	}
	return explained, unexplained
}

func (t *Tracker) hasResult(at place) bool {
	return t.reached[at] || t.reached[place{at.host, at.stage, at.title, taskOf(at.id)}] ||
		t.reached[place{at.host, at.stage, "", at.id}] || t.reached[place{at.host, at.stage, "", taskOf(at.id)}] ||
		t.reached[place{at.host, at.stage, at.title, ""}]
}

// taskOf returns the ID of the task that a step belongs to. A step that is in sync has no event of its own.
func taskOf(id string) string {
	task, _, _ := strings.Cut(id, "[#")
	return task
}
