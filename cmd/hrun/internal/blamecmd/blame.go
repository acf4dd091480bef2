// Package blamecmd implements "hrun blame", which says which run last changed a path on a host.
package blamecmd

import (
	"context"
	"errors"
	"path"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

type blameFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	output     output.Flags
}

// Command returns "hrun blame".
func Command() *cobra.Command {
	var f blameFlags
	cmd := &cobra.Command{
		Use:   "blame PATTERN PATH -i INVENTORY",
		Short: "Show who last changed a path on hosts, when, and from which task",
		Long: `Show the run, the person, the commit and the task that last changed a path on
the hosts that match a pattern, and whether it has been edited there since.

The answer comes from the host's record, which the inventory variable
hrun_record turns on. Each account has its own record. With -b, this covers
both that of the login user and that of root.

` + cmderr.ExitCodes,
		Example:           `  hrun blame web /etc/nginx/nginx.conf -i hosts.yaml -b`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              invocation.Action(f.run),
	}
	cmd.Flags().StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none, such as local")
	f.inventory.Need = varsplugins.ForReading
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	f.output.Register(cmd)
	return cmd
}

func (f *blameFlags) run(ctx context.Context, in *invocation.Invocation, args []string) error {
	pattern, name := args[0], args[1]
	if !path.IsAbs(name) {
		return cmderr.Usagef("%q is not an absolute path; the pattern of hosts comes first, and then the path", name)
	}
	f.inventory.OnlyPlaybooks = true // localhost needs no inventory
	f.inventory.RecipeDirs = []string{"."}
	ctx = hostvisit.MaskingStore(ctx)
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	hosts, err := f.inventory.Match(in, inv, pattern)
	if err != nil {
		return err
	}
	s := &search{hosts: hosts, path: path.Clean(name)}
	job, err := runner.New(inv, in.Config.Adjust(o)).Preview(ctx, s)
	if err != nil {
		return err
	}
	in.Mask(job.Secrets)
	out := output.Opened(f.output.AdHoc(in, job.Hosts()), in.WithName)
	_, err = job.Check(ctx, report.Func(func(e report.Event) {
		if e.Kind != report.Done {
			out.Report(e)
		}
	}))
	err = errors.Join(err, out.Close())
	return errors.Join(err, f.print(in, s.answers()))
}
