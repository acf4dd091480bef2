package runner_test

import (
	"context"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// recipe is a function used as a recipe.
type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

// playOf returns a recipe of stages that are already built.
func playOf(stages ...*recipes.Stage) recipe {
	return func(p *recipes.Play) error {
		p.Stages = append(p.Stages, stages...)
		return nil
	}
}

// via connects to every host with the dialer.
func via(d transport.Dialer) transport.ByKind {
	return transport.ByKind{inventory.Local: d, inventory.SSH: d}
}

// client returns a client for the lab's hosts that behaves like the command. Without
// dialers, every host is this machine.
func (l *lab) client(opts runner.Options) *runner.Client {
	inv, err := inventory.New(l.host...)
	if err != nil {
		panic(err) // callers run in any goroutine, and in TestMain
	}
	if opts.Dialers == nil {
		opts.Dialers = via(local.Dialer{})
	}
	opts.CommandLine = true
	opts.RebuildFor(time.Hour) // only the number of builds counts, whatever the load
	return runner.New(inv, opts)
}

// play checks or applies a recipe.
func (l *lab) play(ctx context.Context, check bool, opts runner.Options, r recipe) (report.Summary, error) {
	run := (*runner.Client).Apply
	if check {
		run = (*runner.Client).Check
	}
	result, err := run(l.client(opts), ctx, r)
	sum := report.Summary{Check: result.Check, Elapsed: result.Elapsed, Hosts: map[string]report.Counts{}}
	for name, h := range result.Hosts {
		sum.Hosts[name] = h.Counts
	}
	return sum, err
}

func (l *lab) apply(ctx context.Context, opts runner.Options, r recipe) (report.Summary, error) {
	return l.play(ctx, false, opts, r)
}

func (l *lab) check(ctx context.Context, opts runner.Options, r recipe) (report.Summary, error) {
	return l.play(ctx, true, opts, r)
}

// run checks or applies stages, and returns what was reported.
func (l *lab) run(check bool, stages ...*recipes.Stage) (*record, report.Summary, error) {
	rec := &record{}
	opts := runner.Options{Reporter: rec}
	opts.Hurry(100 * time.Millisecond)
	sum, err := l.play(l.t.Context(), check, opts, playOf(stages...))
	return rec, sum, err
}

// exec runs a script on all hosts.
func (l *lab) exec(ctx context.Context, opts runner.Options, script sh.Script, each func(runner.ExecResult)) error {
	hosts, err := l.client(opts).Select(ctx, "all")
	if err != nil {
		return err
	}
	return hosts.Exec(ctx, script, each)
}
