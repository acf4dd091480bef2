package plan

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// names finds the tasks of a plan by names that are masked in part. What is masked differs
// between a file, a check and a run, and between versions of hrun.
type names struct {
	listed map[key]bool
	masked map[key][]Task       // by host and stage
	byID   map[[3]string][]Task // by host, stage and ID
}

func namesOf(tasks []Task) names {
	n := names{map[key]bool{}, map[key][]Task{}, map[[3]string][]Task{}}
	for _, t := range tasks {
		n.listed[t.key()] = true
		if at := [3]string{t.Host, t.Stage, t.ID}; t.ID != "" {
			n.byID[at] = append(n.byID[at], t)
		}
		if stage := (key{host: t.Host, stage: t.Stage}); strings.Contains(t.Task, sh.Masked) {
			n.masked[stage] = append(n.masked[stage], t)
		}
	}
	return n
}

// namesAgree is [agree] for the names of tasks. A long label is cut after it has been masked, so its
// end depends on what is masked.
func namesAgree(a, b string) bool {
	uncut := strings.NewReplacer("…)", sh.Masked+")")
	return strings.Contains(a+b, sh.Masked) && agree(uncut.Replace(a), uncut.Replace(b))
}

// of returns the name under which the plan has a task, or else the task's own.
func (n names) of(now Task) string {
	there := n.byID[[3]string{now.Host, now.Stage, now.ID}]
	if slices.ContainsFunc(there, func(t Task) bool { return t.Task == now.Task }) {
		return now.Task
	}
	if i := slices.IndexFunc(there, func(t Task) bool { return namesAgree(t.Task, now.Task) || t.isRelabeled(now) }); i >= 0 {
		return there[i].Task
	}
	if n.listed[now.key()] {
		return now.Task
	}
	for _, t := range n.masked[key{host: now.Host, stage: now.Stage}] {
		if shows(t.Task, now.Task) {
			return t.Task
		}
	}
	return now.Task
}
