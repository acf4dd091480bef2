package services

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// waiting is the verb of an attempt to read what wait_for searches.
const waiting = "wait"

// work is a task without a state.
type work struct {
	Name   string
	Verb   string // what it would do
	Script sh.Script

	Path string `definition:"-"` // that it waits for; may be empty
}

func (w work) String() string               { return w.Verb + " " + w.Name }
func (work) Probe() sh.Script               { return "" }
func (work) Sample() (before, after string) { return "", "" }

func (w work) Plan(string) (tasks.Change, error) {
	return tasks.Change{Always: true, Steps: []tasks.Step{{
		Op: tasks.Run, Field: w.Verb, Was: "due", Want: "done", Do: w.Script,
		Summary: tasks.Summary{Planned: "would " + w.Verb, Done: "done", Complete: true},
	}}}, nil
}
