package converge

import (
	"context"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// notifyPlanned passes on a plan that is empty or in the forecast, if the caller of the check has asked for that.
func (p plan) notifyPlanned(ctx context.Context, result report.Result) {
	it := p.item
	tell := program.BuildOf(ctx).OnPlanned
	if tell == nil || it.task == nil || it.step.DryRun {
		return
	}
	if it.silent() || it.housekeeping() { // hrun's own records
		return
	}
	effects := it.effects(p.from)
	planned := program.Planned{
		Host: it.owner.Name, Step: it.step, Task: it.task, Steps: p.change.Steps, Account: it.account(),
		Waiting: result == report.Waiting, InSync: result == report.OK, Reads: effects.Reads, Alters: effects.Alters, Mask: it.host.events.Mask.Text,
	}
	if planned.InSync {
		planned.Provisional = p.contingent || p.uncertainty() != ""
	} else if it.exact && it.delegation == nil {
		// The check goes on after an error, which the next task meets again.
		planned.Exact = it.withHostReads(ctx, func() {
			view := it.view()
			planned.Files = nil
			for _, f := range view.Changed() {
				file := program.PlannedFile{File: f}
				if f.Type == effect.Regular {
					file.Content, _ = view.Content(f)
				}
				planned.Files = append(planned.Files, file)
			}
		}) == nil
	}
	tell(planned)
}
