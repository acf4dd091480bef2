package plan

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// names finds the tasks of a plan by names that the file has masked in part. What is masked differs
// between versions of hrun.
type names struct {
	listed map[key]bool
	masked map[key][]Task // by host and stage
}

func namesOf(tasks []Task) names {
	n := names{map[key]bool{}, map[key][]Task{}}
	for _, t := range tasks {
		n.listed[t.key()] = true
		if stage := (key{host: t.Host, stage: t.Stage}); strings.Contains(t.Task, sh.Masked) {
			n.masked[stage] = append(n.masked[stage], t)
		}
	}
	return n
}

// of returns the name under which the plan has a task, or else the task's own.
func (n names) of(now Task) string {
	name := now.Task
	for _, t := range n.masked[key{host: now.Host, stage: now.Stage}] {
		switch {
		case !shows(t.Task, now.Task):
		case t.ID == now.ID && t.ID != "":
			return t.Task
		case name == now.Task && !n.listed[now.key()]:
			name = t.Task
		}
	}
	return name
}
