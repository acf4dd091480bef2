// Package simulation runs plays on hosts that exist only in memory, with the same
// scheduler and planner as a real run. To test a recipe, use package recipestest, which
// is built on it.
//
// Unsupported: This package exists for hrun's own use. Programs that import it
// keep working, but new ones should not use it.
package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/schedule"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Hosts is the state of all simulated hosts. Its methods are called in the goroutine
// that called [Run] or, for hosts that may wait for each other, in a coroutine of it.
type Hosts interface {
	// Exists reports whether the host accepts connections.
	Exists(host string) bool

	// Probe returns what the task's probe prints.
	Probe(Task) (string, error)

	// Apply makes the change, and records the handlers as pending.
	Apply(t Task, c tasks.Change, notify []*recipes.Handler) error

	// Notify records the handlers as pending, before a task is delegated.
	Notify(host string, handlers []*recipes.Handler)

	// Query returns what the source of a deferred task prints.
	Query(host string, source sh.Script) (string, error)

	// Rank returns what a [recipes.Rolling.Rank] prints.
	Rank(host string, script sh.Script) string

	// Assume gets what Plan returned for a task that would fail because of that error,
	// and may replace it. On a real host, an earlier change might have fixed the cause.
	Assume(stage, host string, probable tasks.Change, err error) (tasks.Change, error)
}

// Printer is a [Hosts] whose apply scripts print something.
type Printer interface {
	// Output returns what the apply script of the task has just printed.
	Output(Task) string
}

// Task is a task on a host.
type Task struct {
	Host  string     // on which it runs
	Owner string     // whose work it is; differs from Host if it is delegated
	Name  string     // in events
	Task  tasks.Task // neither delegated nor deferred
	ID    string     // tells tasks of the same name apart; see [report.Event]
}

// Run checks or applies a play that needs no facts. Hosts work one after another, nothing
// waits, and previews print nothing. Failures of hosts are events; the error is a panic
// in a task, in hosts or in the reporter, or a warning that hrun_strict_recipes makes an error.
func Run(ctx context.Context, play *recipes.Play, hosts Hosts, check bool, reporter report.Reporter) error {
	return run(ctx, play, hosts, converge.Config{Check: check}, reporter)
}

func run(ctx context.Context, play *recipes.Play, hosts Hosts, cfg converge.Config, reporter report.Reporter) error {
	unseen := cmp.Or(program.BuildOf(ctx).Simulation.Unseen, &program.Unseen{})
	local := map[string]bool{} // the hosts that are the control node
	events := &event.Emitter{Reporter: report.Func(func(e report.Event) {
		if e.Kind == report.Task && e.Result != report.Failed && local[e.Host] {
			unseen.Files = true
		}
		if reporter != nil {
			reporter.Report(e)
		}
	})}
	events.Refused = func(name warning.Name) bool {
		return play.Inventory != nil && warning.Refused(name, roster.Hosts(play.Inventory)...)
	}
	events.Mask.AddStages(play.Stages)
	events.Mask.FollowPlays([]*recipes.Play{play}, nil)
	if err := events.Mask.Err(); err != nil {
		return err
	}
	refusal := event.RefusalOf(play.Warnings, events.Refused)
	if refusal != nil {
		return events.Mask.Error(refusal)
	}
	cfg.Open = func(h inventory.Host) converge.Session {
		isLocal := h.Connection.Kind == inventory.Local
		local[h.Name] = local[h.Name] || isLocal // a host may have several shells
		return &memorySession{host: h.Name, hosts: hosts, local: isLocal, unseen: unseen}
	}
	cfg.Events, cfg.Timing, cfg.FallbackPlan = events, session.Timing{MaxPause: 1}, hosts.Assume
	cfg.Forks, cfg.Sequential = 1, true
	output := func(host, title string) string {
		if printer, ok := hosts.(Printer); ok {
			return printer.Output(Task{Host: host, Owner: host, Name: title})
		}
		return ""
	}
	ctx = program.WithBuild(ctx, func(b *program.Build) {
		b.Simulation.Output = output
		b.Simulation.Unseen = unseen
	})
	fleet := converge.NewFleet(cfg)
	scheduler := &schedule.Scheduler{Fleet: fleet}
	if rebuild := program.RebuildOf[*recipes.Play](program.BuildOf(ctx)); rebuild == nil {
		fleet.NoteOrigins(play.Stages)
		scheduler.Run(ctx, play.Stages, nil)
	} else if err := engine.RunOn(ctx, scheduler, events, func(results recipes.Facts) (*recipes.Play, error) { return rebuild(results) }); err != nil {
		return err
	}
	for _, h := range fleet.Hosts() {
		if e, ok := errors.AsType[*fault.PanicError](errors.Join(h.Outcome.Errors()...)); ok {
			return fmt.Errorf("%s: %w\n%s", h.Name, e, e.Stack)
		}
	}
	return errors.Join(events.Err(), events.Mask.Error(events.Refusal()))
}
