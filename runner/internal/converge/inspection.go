package converge

import (
	"context"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// finding is the verdict on one task of a read-only stage.
type finding struct {
	item    *item
	task    tasks.Task // before it was resolved, if it is deferred
	current bool       // false if the task is to be probed, perhaps again
	result  report.Result
	plan    plan
}

// inspection is one host's work in a read-only stage.
type inspection struct {
	part     *Part
	findings []*finding
}

// Inspect evaluates each task of the part and applies none. A task that differs has
// failed, but the host goes on until [Outcome.EnforceFindings].
func (p *Part) Inspect(ctx context.Context) {
	h := p.Host
	if p.Empty() || h.Outcome.absent != nil {
		p.postpone()
		return
	}
	in := inspection{part: p}
	for _, it := range p.work {
		it.independent = true
		in.findings = append(in.findings, &finding{item: it, task: it.task})
	}
	h.attempt(ctx, p.first(), func() error { return in.run(ctx) })
	for _, f := range in.findings {
		if f.result == report.Failed {
			h.Outcome.findings = append(h.Outcome.findings, f.item.taskError(f.plan.err))
		}
		if f.result != "" {
			f.plan.report(f.result)
		}
	}
}

// run evaluates all tasks, and again those that fail and have tries left: the problem
// may go away.
func (in inspection) run(ctx context.Context) error {
	h := in.part.Host
	for {
		if err := in.evaluate(ctx); err != nil {
			return err
		}
		var again []*finding
		var pause time.Duration
		for _, f := range in.findings {
			if f.result == report.Failed && f.item.failures < f.item.tries() && !fault.Is[*fault.PanicError](f.plan.err) {
				again, pause = append(again, f), max(pause, f.item.backoff())
			}
		}
		if len(again) == 0 {
			return nil
		}
		h.events.Progress(in.part.Stage, h.Name, "probing", fmt.Sprintf("check failed, next try in %s", pause))
		if err := h.fleet.cfg.Timing.Sleep(ctx, pause); err != nil {
			return err
		}
		for _, f := range again {
			f.item.invalidate()
			f.item.task, f.current = f.task, false
			if f.item.deferred() {
				f.item.revision++
			}
		}
	}
}

func (in inspection) evaluate(ctx context.Context) error {
	if err := in.resolve(ctx); err != nil {
		return err
	}
	if err := in.part.Host.observe(ctx, in.part.work); err != nil {
		return err
	}
	for _, f := range in.findings {
		if f.current {
			continue
		}
		var err error
		if f.item.remote != nil {
			if err = f.item.observeRemote(ctx); ctx.Err() != nil {
				return ctx.Err()
			}
		}
		switch {
		case err == nil:
			f.judge(f.item.plan())
		case fault.Is[*fault.UnmadeError](err):
			f.judge(plan{item: f.item, err: err})
		default: // no planned change can fix this
			f.reject(plan{item: f.item, err: fmt.Errorf("%s: %w", f.item.remote.host.Name, fault.WithoutHost(err))})
		}
	}
	return nil
}

// resolve builds the deferred tasks. Failing to build one is its finding.
func (in inspection) resolve(ctx context.Context) error {
	var open []*finding
	var items []*item
	for _, f := range in.findings {
		if f.current {
			continue
		}
		if err := f.item.takeShortcut(ctx); err != nil {
			return err
		}
		if f.item.deferred() {
			open, items = append(open, f), append(items, f.item)
		}
	}
	if len(open) == 0 {
		return nil
	}
	answers := ask(ctx, in.part.Host, items)
	if err := ctx.Err(); err != nil {
		return err
	}
	for i, f := range open {
		if err := fault.Protect(func() error { return f.item.resolve(answers[i]) }); err != nil {
			f.judge(plan{item: f.item, err: err})
		}
	}
	return nil
}

func (f *finding) judge(p plan) {
	switch _, handler := f.item.handler(); {
	case p.err != nil:
	case handler && f.item.seen.Stdout == recipes.PaidSince:
		p = plan{item: f.item}
	case !p.change.Empty():
		p.err = fault.Different(f.item.task, p.change)
	default:
		p.err = p.tentative()
	}
	switch {
	case p.err == nil:
		f.current, f.result, f.plan = true, report.OK, p
	case p.waiting():
		f.current, f.result, f.plan = true, report.Waiting, p
	default:
		f.reject(p)
	}
}

func (f *finding) reject(p plan) {
	f.item.failures++
	if !fault.Is[*fault.DifferentError](p.err) { // its steps are only a guess
		p.change = tasks.Change{Found: p.change.Found}
	}
	f.current, f.result, f.plan = true, report.Failed, p
}
