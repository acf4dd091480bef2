package file

import "github.com/hrun-dev/hrun/tasks"

// Part is a file task used as a building block of another task, such as a unit
// file or a cron table.
type Part interface {
	tasks.Task
	tasks.Sampler
}

var _, _ Part = Content{}, Absent{}

// Unless returns f, or a task that removes its path if absent is true. It helps
// implement tasks that have an Absent field.
func (f Content) Unless(absent bool) Part {
	if absent {
		return Absent{Path: f.Path}
	}
	return f
}
