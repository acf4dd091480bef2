package converge

import (
	"context"
	"errors"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// A deferred task is built from what other hosts print when the run reaches it. For example, a node joins a
// cluster with the token that the first node prints.
//
// Invariant: the task is built only after the host's earlier work, and the secrets among the answers are masked
// before anything is reported. In a check, it waits if a planned change may supply a missing answer.

// resolveAll builds the tasks of consecutive deferred items. Unless it returns an
// error, each of them is then resolved or reported.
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
		p := plan{item: it, err: err}.waitIfFixable()
		if !p.waiting() {
			return it.fail(err)
		}
		it.postpone(p.err)
	}
	return nil
}

// resolve builds a deferred task from the answers.
func (it *item) resolve(answers []program.Answer) error {
	q := it.step.Query
	mask := &it.host.events.Mask
	for _, a := range answers { // the answers are incomplete until all hosts exist
		if absent, ok := errors.AsType[*fault.NotCreatedError](a.Err); ok && !absent.Failed {
			return a.Err
		}
	}
	task, secrets, err := q.Resolve(answers)
	it.host.fleet.conceal(secrets...)
	if err != nil {
		return err
	}
	mask.AddTask(task)
	it.task = task
	it.changingSource = firstChanging(it.host, q.From)
	it.revision++
	it.invalidate()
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
		it.task = unless
		it.changingSource = ""
	}
	return nil
}

// firstChanging returns the name of a source that has planned changes, or "".
func firstChanging(h *Host, sources []inventory.Host) string {
	for _, in := range sources {
		src := h.fleet.Lookup(in.Name)
		changing := src != nil && src.atBarrier.changing
		if src == h { // no other goroutine works on it, so its present state can be read
			changing = h.Outcome.changing()
		}
		if changing {
			return in.Name
		}
	}
	return ""
}
