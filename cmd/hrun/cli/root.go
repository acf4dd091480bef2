package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/inventory"
)

// action is the body of a command.
type action func(ctx context.Context, args []string) error

// root returns the root command.
func (p *Program) root() *cobra.Command {
	name := p.name()
	root := &cobra.Command{
		Use:   name[strings.LastIndexByte(name, ' ')+1:],
		Short: "Configure machines over SSH",
		Long: name + ` configures machines over SSH. They need no agent, only sshd and a
POSIX shell.

` + exitCodes,
		Args:                  knownCommand,
		DisableFlagsInUseLine: true,
		SilenceErrors:         true,
		SilenceUsage:          true,
	}
	showVersion := root.Flags().Bool("version", false, "print the version")
	root.RunE = func(cmd *cobra.Command, _ []string) error {
		if *showVersion {
			return p.do(p.printVersion)(cmd, nil)
		}
		return cmd.Help()
	}
	root.SetIn(p.Stdin)
	root.SetOut(p.Stdout)
	root.SetErr(p.Stderr)
	root.SetFlagErrorFunc(suggestFlag)
	root.SetHelpCommand(help(root))
	root.SetUsageTemplate(narrow(root.UsageTemplate()))
	root.AddCommand(p.apply(), p.plan(), p.facts(), p.exec(), p.inventory(), p.recipes(), p.secret(), p.certificate(), p.version())
	if p.Compile {
		root.AddCommand(p.init())
	}
	walk(root, p.adaptHelp)
	walk(root, p.addCompletions)
	return root
}

// do adapts an action to cobra. Any error before the action starts is a usage error.
func (p *Program) do(a action) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		p.started = true
		return a(cmd.Context(), args)
	}
}

// atLeastOne fails with the given message if there are no arguments.
func atLeastOne(message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return errors.New(message)
		}
		return nil
	}
}

// suggestFlag adds the nearest flag to the error about an unknown one.
func suggestFlag(cmd *cobra.Command, err error) error {
	if named := knownCommand(cmd, cmd.Flags().Args()); cmd == cmd.Root() && named != nil {
		return named // the unknown command is the real cause
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return fmt.Errorf("%w; see \"%s --help\"", err, cmd.CommandPath())
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	name := strings.TrimLeft(unknown.GetSpecifiedName(), "-")
	if name == "start-at" || name == "start-at-task" {
		return fmt.Errorf("--%s is not needed. Run it again: it does what is left. To select tasks, use --tags or --stage", name)
	}
	if near := inventory.Nearest(name, names); near != "" {
		return fmt.Errorf("%w (did you mean --%s?)", err, near)
	}
	return fmt.Errorf("%w; see \"%s --help\"", err, cmd.CommandPath())
}
