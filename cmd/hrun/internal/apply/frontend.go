package apply

import (
	"context"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/callback"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

// Playbooks is "hrun apply" in steps, for a front end with its own flags and output.
type Playbooks struct {
	in    *invocation.Invocation
	flags applyFlags
	work  *work
}

// ParsePlaybooks takes the flags of apply, without the names of the playbooks.
func ParsePlaybooks(in *invocation.Invocation, args []string) (*Playbooks, error) {
	p := &Playbooks{in: in}
	if err := command(false, &p.flags).ParseFlags(args); err != nil {
		return nil, &cmderr.UsageError{Err: err}
	}
	return p, p.flags.validate()
}

// Sources returns the flags that select the inventory and the connections.
func (p *Playbooks) Sources() (*flags.Inventory, *flags.Connection) {
	return &p.flags.inventory, &p.flags.connection
}

// Prepare reads the inventory and the playbooks.
func (p *Playbooks) Prepare(ctx context.Context, files []string, verbosity int) (err error) {
	p.flags.output.SetVerbosity(verbosity)
	p.work, err = prepare(ctx, p.in, &p.flags, files, p.flags.check || p.flags.listing())
	return err
}

// Draft returns the plays that Prepare has built, as stages.
func (p *Playbooks) Draft() *recipes.Play { return p.work.draft }

// Selection returns the hosts of a stage within the limit, and the choice of its tasks.
func (p *Playbooks) Selection(s *recipes.Stage) (hosts []string, filter program.Filter) {
	for _, h := range stageHosts(s, func(host string) bool { return p.work.Job != nil && p.work.Includes(host) }) {
		hosts = append(hosts, h.Name)
	}
	return hosts, flowOf(s).Filter
}

// Slowest ranks the tasks of the run, or returns nil unless ansible.cfg asks for that.
func (p *Playbooks) Slowest() *report.Slowest { return p.flags.output.Ranked() }

// LoadPlugins starts the callback plugins of what Prepare has read. It completes the arguments of the options.
func (p *Playbooks) LoadPlugins(ctx context.Context, out *callback.Run, files []string, o callback.PluginOptions) error {
	given := o.Arguments
	o.Arguments = p.flags.arguments(p.in, files)
	o.Arguments.Connection = given.Connection
	o.Arguments.User = given.User
	o.Arguments.Become = given.Become
	o.Arguments.BecomeMethod = given.BecomeMethod
	o.Arguments.BecomeUser = given.BecomeUser
	err := out.LoadPlugins(ctx, o)
	if err != nil {
		return cannotLoad(err)
	}
	return nil
}

// Run checks or applies what Prepare has built.
func (p *Playbooks) Run(ctx context.Context, out output.Reporter) error {
	p.work.out.Open = func() output.Reporter { return p.flags.output.Hiding(out, outlet.Callback, p.flags.diff) }
	return p.work.run(ctx, &p.flags)
}
