// Package cmdtree assembles the commands of hrun-temporal.
package cmdtree

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/internal/ageidentity"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

// program is what the commands of a process share.
type program struct {
	cli.Program
	identity string // for age
}

// Main runs the program's command line, with the signals and the environment of the process,
// and returns the exit status.
func Main(p cli.Program) int {
	p.Compile = false // a new build would be plain hrun
	ctx, stop := withSignals(context.Background())
	defer stop()
	root := program{p, secrets.TakeIdentity()}.root()
	root.SetArgs(p.Args)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	if printed, ok := errors.AsType[*cli.ExitError](err); ok {
		return printed.Status
	}
	status := 1
	if signal, ok := context.Cause(ctx).(*cli.SignalError); ok {
		err, status = signal, 128+int(signal.Signal)
	}
	root.PrintErrf("%s: %s\n", p.Name, printable.Text(err.Error()))
	return status
}

// root starts from hrun's commands, for their help and their errors.
func (p program) root() *cobra.Command {
	root := p.Command()
	root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: p.Name}
	root.Long = p.Name + ` runs hrun on workers near the hosts, through a Temporal server.
A run goes on if its client, a worker or the server dies.

The inventory variable hrun_queue names the queue whose worker connects to a
host. Clients and workers need the same program, project files and key.

The server, the namespace, TLS and an API key are set as for the temporal
command: with TEMPORAL_ADDRESS, TEMPORAL_NAMESPACE, TEMPORAL_TLS_*,
TEMPORAL_API_KEY, or a profile in temporal.toml.`
	root.Example = strings.ReplaceAll(`  hrun keygen temporal.key
  export HRUN_TEMPORAL_KEY_FILE=$PWD/temporal.key
  hrun worker --queue eu
  hrun apply site.yml -i hosts.yaml
  hrun apply site.yml -i hosts.yaml --detach --id rollout
  hrun attach rollout
  hrun cancel rollout`, "hrun", p.Name)
	var apply *cobra.Command
	for _, cmd := range slices.Clone(root.Commands()) {
		switch cmd.Name() {
		case "apply":
			apply = cmd
		case "recipes", "version":
		default:
			root.RemoveCommand(cmd)
		}
	}
	root.AddCommand(p.attachCommand(apply), cancelCommand(), runsCommand(), p.workerCommand(), keygenCommand())
	p.distribute(apply)
	return root
}

// apply runs hrun's apply command, which prints its own errors.
func (p program) apply(ctx context.Context, args []string) error {
	p.Args = append([]string{"apply"}, args...)
	if status := p.Run(ageidentity.With(ctx, p.identity)); status != 0 {
		return &cli.ExitError{Status: status}
	}
	return nil
}

// usage prints an error in the command line, and returns one with its exit status.
func usage(cmd *cobra.Command, format string, args ...any) error {
	return cmd.FlagErrorFunc()(cmd, fmt.Errorf(format, args...))
}

// takes accepts one argument with this description, or none if that is empty.
func takes(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if what != "" {
			if len(args) == 0 || args[0] == "" {
				return usage(cmd, "missing %s", what)
			}
			args = args[1:]
		}
		if len(args) > 0 {
			return usage(cmd, "unexpected argument %q", args[0])
		}
		return nil
	}
}
