package cmdtree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/text/printable"
)

func (p program) attachCommand(apply *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "attach ID",
		Short: "Show a run from its start, and follow it to its end",
		Long: `Show a run from its start, and follow it to its end. The run may have ended
already. The output and the exit code are those of its apply command, and no
project files are needed. Ctrl-C only detaches.

If the run cannot be found or opened, the exit code is 1, which then says
nothing about the hosts.`,
		Args: takes("run ID"),
	}
	server := addServer(cmd)
	for _, name := range []string{"output", "verbose", "no-color", "report"} {
		cmd.Flags().AddFlag(apply.Flags().Lookup(name))
	}
	cmd.RunE = server.withRun(func(cmd *cobra.Command, run *runs.Run) error {
		args := slices.Clone(run.Args)
		cmd.Flags().Visit(func(f *pflag.Flag) {
			if f == apply.Flags().Lookup(f.Name) {
				args = slices.Insert(args, index(args, apply.Flags(), "--"), fmt.Sprintf("--%s=%s", f.Name, f.Value))
			}
		})
		ctx := detachingOn(cmd.Context(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
		return p.apply(durable.WithClient(ctx, &durable.Client{ID: run.ID, Attached: run, Request: run.Request}), args)
	})
	return cmd
}

func cancelCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cancel ID",
		Short: "Cancel a run, and wait until it has stopped",
		Long: `Cancel a run, and wait until it has stopped. Its workers stop the scripts on
the hosts and release the locks. It does not wait for a worker that is lost;
it then fails, because that worker's scripts may still be running.`,
		Args: takes("run ID"),
	}
	cmd.RunE = addServer(cmd).withRun(func(cmd *cobra.Command, run *runs.Run) error {
		if err := run.Cancel(cmd.Context()); err != nil {
			return err
		}
		if err := run.Wait(cmd.Context()); err != nil {
			return err
		}
		_, err := fmt.Fprintf(cmd.OutOrStdout(), "Run %s has ended.\n", run.ID)
		return err
	})
	return cmd
}

// withRun returns the body of a command whose argument is a run.
func (s *server) withRun(body func(*cobra.Command, *runs.Run) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		conn, err := s.dial(cmd)
		if err != nil {
			return err
		}
		defer conn.Close()
		run, err := runs.Attach(cmd.Context(), conn, args[0])
		if err != nil {
			return err
		}
		defer run.Close()
		return body(cmd, run)
	}
}

func runsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "runs", Short: "List the current and the latest runs", Args: takes("")}
	server := addServer(cmd)
	limit := cmd.Flags().IntP("number", "n", 20, "list at most this `number` of runs")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *limit < 1 {
			return usage(cmd, "--number must be at least 1")
		}
		conn, err := server.dial(cmd)
		if err != nil {
			return err
		}
		defer conn.Close()
		list, err := runs.List(cmd.Context(), conn, *limit)
		if err != nil {
			return err
		}
		table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "ID\tSTARTED\tSTATUS\tQUEUES")
		for _, r := range list {
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", printable.Text(r.ID), r.Started.Local().Format(time.DateTime), r.Status, cmp.Or(strings.Join(r.Queues, ","), "?"))
		}
		return table.Flush()
	}
	return cmd
}
