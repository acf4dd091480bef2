package converge

import (
	"context"
	"errors"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var (
	errNoTask   = errors.New("the Make function returned no task")
	errNotLocal = errors.New("the Make function must not return a delegated task, a deferred task or a handler")
)

// resolveAll builds the tasks of consecutive deferred items. Unless it returns an
// error, each of them is then local or reported.
func resolveAll(ctx context.Context, h *Host, items []*item) error {
	answers := ask(ctx, h, items)
	if err := ctx.Err(); err != nil {
		return err
	}
	for i, it := range items {
		err := it.resolve(answers[i])
		if err == nil {
			continue
		}
		if err := h.converge(ctx, items[:i]); err != nil { // they come first, and may be the fix
			return err
		}
		if !h.pending {
			return it.fail(err)
		}
		it.postpone(err)
	}
	return nil
}

// resolve replaces a deferred task by the one that it builds from the answers.
func (it *item) resolve(answers []recipes.Answer) error {
	late, secrets := it.task.(recipes.Late), &it.host.events.Mask
	for _, a := range answers { // the answers are incomplete until all hosts exist
		if absent, ok := errors.AsType[*fault.UnmadeError](a.Err); ok && !absent.Failed {
			return a.Err
		}
	}
	made, err := late.Make(answers)
	if secrets.Add(made.Secrets...); err != nil {
		return err
	}
	switch t := made.Task.(type) {
	case nil:
		return errNoTask
	case recipes.Delegated, recipes.Late, recipes.Debt:
		return errNotLocal
	case interface{ Validate() error }:
		if err := t.Validate(); err != nil {
			return err
		}
	}
	secrets.AddTask(made.Task)
	it.task = resolved{Task: made.Task, name: late.Name, changing: firstChanging(it.host, late.From)}
	it.revision, it.seen = it.revision+1, nil
	return nil
}

// takeShortcut replaces a deferred task by its Unless, if that is in sync.
func (it *item) takeShortcut(ctx context.Context) error {
	unless := it.shortcut()
	if unless == nil {
		return nil
	}
	if err := it.host.observe(ctx, []*item{it}); err != nil || it.seen.Err != nil {
		return err
	}
	if c, err := unless.Plan(it.seen.Stdout); err == nil && c.Empty() {
		it.task = resolved{Task: unless, name: it.task.String()}
	}
	return nil
}

// firstChanging returns the name of a source that has planned changes, or "".
func firstChanging(h *Host, sources []inventory.Host) string {
	for _, in := range sources {
		src := h.fleet.Lookup(in.Name)
		if src == h && h.Outcome.changing() || src != nil && src != h && src.atBarrier.changing {
			return in.Name
		}
	}
	return ""
}

// resolved is the task that a deferred task has built, under the deferred task's name.
type resolved struct {
	Task     tasks.Task
	name     string
	changing string // check mode: a source that has planned changes
}

func (r resolved) String() string { return r.name }

// Probe is that of the task.
func (r resolved) Probe() sh.Script { return r.Task.Probe() }

// Plan is that of the task, but tentative if the task's input may still change.
func (r resolved) Plan(got string) (tasks.Change, error) {
	c, err := r.Task.Plan(got)
	if err == nil && c.Empty() && c.Tentative == "" && r.changing != "" {
		c.Tentative = "it depends on output from " + r.changing + ", which has pending changes"
	}
	return c, err
}

// Secrets returns those of the task.
func (r resolved) Secrets() []sh.Secret {
	if s, ok := r.Task.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// unwrap returns the task behind a resolved or delegated one, or else t.
func unwrap(t tasks.Task) tasks.Task {
	switch t := t.(type) {
	case resolved:
		return t.Task
	case recipes.Delegated:
		return t.Task
	}
	return t
}
