// Package observe lets a front end follow a playbook in Ansible's terms. It adds what the
// engine's events lack: plays, skipped tasks, loop items, includes and results.
package observe

import (
	"context"
	"maps"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Observer is called by all hosts at once. The engine's events for a task come between its
// Start and its Result. Texts that may hold a secret are masked, except in a [Play].
type Observer interface {
	// Load is called whenever the playbooks are about to be read, and then Read for each play.
	Load()
	Read(Play)

	// Play is called when a play starts, and again for each further batch.
	Play(p Play, hasHosts bool)

	Start(Task)
	Retry(host string, left int)
	Include(host string, i Include)

	// Item is called for each item of a loop, and Result when the whole task has ended.
	Item(host string, r Result)
	Result(host string, r Result)
}

// Terse is implemented by an [Observer] that may have no use for the facts of an item that has
// succeeded. Each item of a loop may have a longer copy of a list among them.
type Terse interface{ Terse() bool }

// Nothing is an [Observer] that ignores all calls, for embedding in one that needs only some.
type Nothing struct{}

func (Nothing) Load()                   {}
func (Nothing) Read(Play)               {}
func (Nothing) Play(Play, bool)         {}
func (Nothing) Start(Task)              {}
func (Nothing) Retry(string, int)       {}
func (Nothing) Include(string, Include) {}
func (Nothing) Item(string, Result)     {}
func (Nothing) Result(string, Result)   {}

// Play is a play of the run.
type Play struct {
	Number int // from 1
	Name   string
	Tree   *project.Play

	// Tags evaluates a tag that is a template, as far as the play's variables allow without a
	// host. It returns any other as it is written.
	Tags func(value.Node) []string

	// Patterns returns the keyword hosts, evaluated in the same way.
	Patterns func() []string

	// GoTasks returns the tasks or the handlers that a Go role probably has. It is only for lists.
	GoTasks func(role *project.Role, handlers bool) []*project.Task

	// These are for callback plugins, and must not be called while a host is at work.
	Define       func(Mask) Definition
	Surroundings func() Surroundings

	Free bool // its hosts do not wait for each other
}

// Task is a task on one host.
type Task struct {
	Host, ID, Title string
	Action, Module  string // as in [project.Task]
	Place           value.Place
	Handler         bool
	Flushes         bool // it is the meta task that runs the handlers

	Define func(Mask) Definition // may be nil
}

// Include is a file or a role that a task includes.
type Include struct {
	Name  string
	Label *string // of the item; nil outside a loop
}

// Result is how a task or an item has turned out.
type Result struct {
	// Values is what register would store, without the results of a loop. It holds nil, bool,
	// json.Number, string, []any and map[string]any. What check mode does not know is left out.
	// It is nil if the host has ended without a result.
	Values map[string]any

	// Printed has those of the values that the task prints on purpose, with their printable secrets. It is only
	// for the run's own output, and may be nil.
	Printed map[string]any

	Label    string // of an item
	Delegate string // may be empty
	Path     string // of the file that the task works on, if Diff is set; may be empty

	Skipped bool
	Fails   bool // it has failed, and that is not ignored
	Hidden  bool // by no_log; Values has only "changed"
	Diff    bool // the task is to show its differences
	Speaks  bool // the result is meant for the user, as that of debug is
}

// AsPrinted returns the values for the run's own output. It does not modify the result.
func (r Result) AsPrinted() map[string]any {
	values := maps.Clone(r.Values)
	for key, v := range r.Printed {
		if _, has := values[key]; has {
			values[key] = v
		}
	}
	return values
}

// HiddenLabel stands for the label of an item that no_log hides.
const HiddenLabel = "(censored due to no_log)"

type key struct{}

// With returns a context whose playbooks report to the observer.
func With(ctx context.Context, o Observer) context.Context { return context.WithValue(ctx, key{}, o) }

// From returns the observer of a context, or nil. The context may be nil.
func From(ctx context.Context) Observer {
	switch o := carried(ctx).(type) {
	case muted:
		return nil
	case Plugins:
		if !o.Follows() {
			return nil
		}
	}
	return carried(ctx)
}

func carried(ctx context.Context) Observer {
	if ctx == nil {
		return nil
	}
	o, _ := ctx.Value(key{}).(Observer)
	return o
}
