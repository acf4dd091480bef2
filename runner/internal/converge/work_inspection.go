package converge

import (
	"context"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// finding is the verdict on one task of a read-only stage.
type finding struct {
	item    *item
	current bool // false if the task is to be probed, perhaps again
	result  report.Result
	plan    plan
}

// inspection is one host's work in a read-only stage.
type inspection struct {
	part     *Part
	items    []*item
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
	for _, it := range descendants(p.work) {
		it.independent = true
	}
	for items := p.work; len(items) > 0 && !h.Failed() && ctx.Err() == nil; {
		items = inspect(ctx, p, leaves(items))
	}
}

// inspect evaluates the tasks among the items, and returns the work of the branches.
func inspect(ctx context.Context, p *Part, items []*item) (more []*item) {
	h := p.Host
	in := inspection{part: p}
	for _, it := range items {
		if !it.directs() {
			in.items = append(in.items, it)
			in.findings = append(in.findings, &finding{item: it})
		}
	}
	h.attempt(ctx, p.first(), func() error { return in.run(ctx) })
	for _, f := range in.findings {
		switch {
		case f.result == report.Failed:
			h.note(f.plan)
		case f.result != "":
			f.plan.report(f.result)
		}
	}
	for _, it := range items {
		switch source := it.sourceIfBranch(); {
		case !it.directs() || h.Failed() || ctx.Err() != nil:
		case it.step.Kind == program.Barrier:
			it.reported = true
		case source != nil && source.unknown:
			it.report(report.Waiting, dependsOn(source.step.Title))
		case source != nil && source.result.Err != nil && !source.step.IgnoreFailure:
			it.report(report.Skipped, nil)
		default:
			e := it.expand(source.outcome())
			if e.err != nil {
				h.note(plan{item: it, err: e.err})
				continue
			}
			it.take()
			more = append(more, e.items...)
		}
	}
	return more
}

func (it *item) sourceIfBranch() *item {
	if it.step.Kind != program.After {
		return nil
	}
	return it.source()
}

// note reports a task that has failed, and keeps that as a finding unless it is ignored.
func (h *Host) note(p plan) {
	it := p.item
	result := report.Failed
	if it.step.IgnoreFailure {
		result = report.Rescued
	}
	p.report(result)
	if err := it.failWith(p.err); result == report.Failed {
		h.Outcome.findings = append(h.Outcome.findings, err)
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
				again = append(again, f)
				pause = max(pause, f.item.backoff())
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
			f.item.task = f.item.step.Task
			f.current = false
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
	if err := in.part.Host.observe(ctx, in.items); err != nil {
		return err
	}
	for _, f := range in.findings {
		if f.current {
			continue
		}
		var err error
		if f.item.delegation != nil && f.item.due(f.item.host.markers) {
			err = f.item.observeRemote(ctx)
			if ctx.Err() != nil {
				return ctx.Err()
			}
		}
		switch {
		case in.part.isPendingAsCopy(f.item.marker()):
			f.judge(f.item.planFrom(program.Pending))
		case err == nil:
			f.judge(f.item.plan())
		case fault.Is[*fault.NotCreatedError](err):
			f.judge(plan{item: f.item, err: err})
		default: // no planned change can fix this
			f.reject(plan{item: f.item, err: fmt.Errorf("%s: %w", f.item.step.On.Name, fault.WithoutHost(err))})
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
		needed, err := f.item.needed(ctx)
		if err == nil {
			err = f.item.takeShortcut(ctx)
		}
		if err != nil {
			return err
		}
		if needed && f.item.deferred() {
			open = append(open, f)
			items = append(items, f.item)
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
	switch {
	case p.err != nil:
	case f.item.marker() != nil && f.item.seen.Stdout == program.Satisfied && p.from != program.Pending:
		p = plan{item: f.item}
	case !p.change.Empty():
		p.err = fault.Different(f.item.step, p.change)
	default:
		p.err = p.tentative()
	}
	p = p.waitIfFixable()
	switch {
	case p.err == nil:
		f.current = true
		f.result = report.OK
		f.plan = p
	case p.waiting():
		f.current = true
		f.result = report.Waiting
		f.plan = p
	default:
		f.reject(p)
	}
}

func (f *finding) reject(p plan) {
	f.item.failures++
	if !fault.Is[*fault.DifferentError](p.err) { // its steps are only a guess
		p.change = tasks.Change{Found: p.change.Found}
	}
	f.current = true
	f.result = report.Failed
	f.plan = p
}
