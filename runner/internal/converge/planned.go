package converge

import (
	"context"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// announce passes on a plan that is in the forecast, if the caller of the check has asked for that.
func (p plan) announce(ctx context.Context, waiting bool) {
	it, tell := p.item, program.OnPlanned(ctx)
	if tell == nil || it.task == nil || it.silent() || it.housekeeping() || it.step.DryRun {
		return
	}
	planned := program.Planned{
		Host: it.owner.Name, Step: it.step, Task: it.task, Steps: p.change.Steps, Waiting: waiting, Account: it.account(),
		Alters: it.effects(p.from).Alters, Mask: it.host.events.Mask.Text,
	}
	if it.exact && it.away == nil {
		// The check goes on after an error, which the next task meets again.
		planned.Exact = it.online(ctx, func() {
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
