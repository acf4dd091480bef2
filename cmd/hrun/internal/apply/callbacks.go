package apply

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/callback"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/runner/report"
)

// plugins runs the callback plugins of playbooks beside hrun's own output. Nil runs none.
type plugins struct {
	in     *invocation.Invocation
	flags  *applyFlags
	run    *callback.Run
	cancel context.CancelCauseFunc

	// While a terminal shows the progress, these wait for the end.
	printed  bytes.Buffer
	mu       sync.Mutex // the run and the plugins both add warnings
	warnings []string
}

// withPlugins returns the context in which to prepare and to run the command. A distributed run has no plugins,
// because no process sees all of it. With a plan, all tasks report their differences, whatever the user has asked for.
func withPlugins(ctx context.Context, in *invocation.Invocation, f *applyFlags, hasPlan bool) (context.Context, *plugins) {
	if durable.ClientOf(ctx) != nil || durable.WorkerOf(ctx) != nil {
		return ctx, nil
	}
	p := &plugins{in: in, flags: f}
	p.run = callback.New(callback.Options{OnlyPlugins: true, NoDiffs: hasPlan && !f.diff, Stdout: in.Stderr, Stderr: in.Stderr, Warn: p.warn, Mask: in.Masked})
	ctx, p.cancel = context.WithCancelCause(observe.With(ctx, p.run))
	return ctx, p
}

func (p *plugins) warn(labeled string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.in.OnTerminal() {
		p.warnings = append(p.warnings, labeled)
	} else {
		p.in.Warn(labeled)
	}
}

// around runs a job's work, unless a plugin refuses that. If one stops the run, the error says only that.
func (p *plugins) around(ctx context.Context, w *work, names []string, check bool, do func() error) error {
	if p == nil {
		return do()
	}
	o := callback.PluginOptions{Arguments: p.flags.arguments(p.in, names), Stdout: p.in.Stderr, Stderr: p.in.Stderr, Stop: p.cancel}
	o.Arguments.Check = check
	if p.in.OnTerminal() {
		o.Stdout = &p.printed
		o.Stderr = &p.printed
	}
	err := p.run.LoadPlugins(ctx, o)
	if err != nil {
		return cannotLoad(err)
	}
	if !p.run.Running() {
		return do()
	}
	if ctx.Err() == nil {
		w.out.Also = alsoTo(w.out.Also, p.flags.output.HidingOnly(p.run, outlet.Callback))
		err = errors.Join(do(), w.out.Close())
	}
	p.run.Finish()
	stopped := p.run.ClosePlugins()
	_, _ = p.printed.WriteTo(p.in.Stderr)
	for _, labeled := range p.warnings {
		p.in.Warn(labeled)
	}
	switch {
	case stopped != nil:
		return stopped
	case err == nil && !p.run.Started():
		return context.Cause(ctx)
	}
	return err
}

func cannotLoad(err error) error {
	return fmt.Errorf("cannot run the callback plugins: %w; to run without them, add callback_plugins to HRUN_IGNORE_SETTINGS", err)
}

// alsoTo adds a reporter to one that may be nil.
func alsoTo(first, second report.Reporter) report.Reporter {
	if first == nil {
		return second
	}
	return report.Tee(first, second)
}

// arguments returns the command line as plugins see it.
func (f *applyFlags) arguments(in *invocation.Invocation, names []string) callback.Arguments {
	a := callback.Arguments{
		Playbooks:   slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !in.Config.Catalog.IsPlaybook(name) }),
		Inventories: f.inventory.Files, Tags: f.filter.Tags, SkipTags: f.filter.SkipTags, Limit: f.limit, StartAt: f.playbook.StartAt,
		Check: f.check, Diff: f.diff, Step: f.playbook.Step, ForceHandlers: f.playbook.ForceHandlers, FlushCache: f.playbook.FlushCache,
		Verbosity: f.output.Verbosity(), Connection: f.inventory.Connection,
	}
	login := f.connection.Given()
	a.User = login.User
	a.Become = login.Become
	a.BecomeMethod = login.BecomeMethod
	a.BecomeUser = login.BecomeUser
	a.Forks = login.Forks
	a.Timeout = login.Timeout
	return a
}
