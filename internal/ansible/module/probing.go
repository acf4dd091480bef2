package module

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Outbound is implemented by tasks whose probe may send a request to a server. Such a probe runs
// only when its task is due. A [Similar] task whose probe sends nothing can save that round trip.
type Outbound interface{ Outbound() bool }

// Wait is implemented by tasks that wait for something to happen. Their probe runs only when they
// are due, and no later task gets an answer from before.
type Wait interface{ Awaits() }

// Fetcher is a task whose probe may download a small file, such as a key.
type Fetcher interface {
	tasks.Task
	Outbound

	// Having returns the task with a probe that repeats the download in got, and sends nothing.
	Having(got string) tasks.Task
}

// DoFetching is like Do. In a direct call it sends one request, although a change runs the probe
// three times.
func (c *Call) DoFetching(t Fetcher) (Outcome, error) {
	if !c.Direct || !t.Outbound() {
		return c.Do(t)
	}
	o, err := c.Do(Request{Name: t.String(), Script: t.Probe()})
	if err != nil {
		return o, err
	}
	if change, err := t.Plan(o.Before); err == nil && change.Empty() {
		return o, nil
	}
	return c.Do(t.Having(o.Before))
}

// Request is a task that only reads from a server. The outcome has its output in Before.
type Request struct {
	Name   string
	Script sh.Script
}

func (r Request) String() string { return r.Name }

// Probe returns the script.
func (r Request) Probe() sh.Script { return r.Script }

// Outbound is true.
func (Request) Outbound() bool { return true }

// Sample is empty.
func (Request) Sample() (before, after string) { return "", "" }

// Plan has no steps.
func (Request) Plan(string) (tasks.Change, error) {
	return tasks.Change{Tentative: "a planned change may alter the server's answer"}, nil
}
