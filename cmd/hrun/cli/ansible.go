package cli

import (
	"context"
	"errors"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/ansibleplaybook"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
)

// ansibleCommand returns the subcommand that does what hrun does under the name ansible-playbook.
func (p *Program) ansibleCommand() *cobra.Command {
	return &cobra.Command{
		Use:   ansibleplaybook.Name + " [flags] PLAYBOOK...",
		Short: "Run playbooks with Ansible's flags, output and exit codes",
		Long: `Run playbooks with the flags, the output and the exit codes of Ansible's
ansible-playbook. Pass --help for a list of those flags.`,
		Example:               "  " + p.config().Name + " ansible-playbook -i hosts.yaml site.yml --check",
		DisableFlagsInUseLine: true,
		DisableFlagParsing:    true,
		SilenceErrors:         true,
		SilenceUsage:          true,
		RunE: func(cmd *cobra.Command, args []string) error {
			named := p.asAnsible(args)
			named.Stdin = cmd.InOrStdin()
			named.Stdout = cmd.OutOrStdout()
			named.Stderr = cmd.ErrOrStderr()
			status := named.runAsAnsible(cmd.Context())
			if status != 0 {
				return &ExitError{Status: status}
			}
			return nil
		},
	}
}

// asAnsible returns the program under the name ansible-playbook, which it keeps if it is
// replaced by one that has Go roles.
func (p *Program) asAnsible(args []string) *Program {
	named := *p
	named.Name = ansibleplaybook.Name
	named.Args = args
	return &named
}

// runAsAnsible runs the command line of ansible-playbook, and returns Ansible's exit status.
func (p *Program) runAsAnsible(ctx context.Context) int {
	cmd := &cobra.Command{}
	cmd.SetIn(p.Stdin)
	cmd.SetOut(p.Stdout)
	cmd.SetErr(p.Stderr)
	cmd.SetContext(ctx)
	status := ansibleplaybook.Crashed
	action := invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) (err error) {
		status, err = ansibleplaybook.Run(ctx, in, args)
		return err
	})
	exitCode := func(err error) int {
		signal, interrupted := errors.AsType[*SignalError](err)
		switch {
		case !interrupted:
			return status
		case signal.Signal == syscall.SIGINT:
			return ansibleplaybook.Interrupted
		}
		return exitStatus(signal)
	}
	return exitCode(p.invokeWith(exitCode, cmd, func() error { return action(cmd, p.Args) }))
}
