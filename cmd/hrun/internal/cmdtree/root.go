// Package cmdtree assembles hrun's commands into a tree, with help and shell completion.
package cmdtree

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/adhoc"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/apply"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/blamecmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/certificate"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convertcmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/describe"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/doccmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/handlerscmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/logcmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/scaffold"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/secretcmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/sshcmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/undocmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/vaultcmd"
	"github.com/hrun-dev/hrun/inventory"
)

// Root returns the root command. Completion calls config again, because a program that
// mounts the commands may change its settings afterwards.
func Root(config func() invocation.Config) *cobra.Command {
	settings, complete := config(), completer{config}
	name := settings.Name
	root := &cobra.Command{
		Use:   name[strings.LastIndexByte(name, ' ')+1:],
		Short: "Configure machines over SSH",
		Long: name + ` configures machines over SSH. They need no agent, only sshd and a
POSIX shell.

` + cmderr.ExitCodes,
		Example: `  hrun apply RECIPE -i hosts.yaml --check --diff
  hrun apply site.yml -i hosts.yaml
  hrun exec all -i hosts.yaml -- uptime`,
		Args:                  flags.KnownCommand,
		DisableFlagsInUseLine: true,
		SilenceErrors:         true,
		SilenceUsage:          true,
	}
	showVersion := root.Flags().Bool("version", false, "print the version")
	root.RunE = func(cmd *cobra.Command, _ []string) error {
		if *showVersion {
			return invocation.Action(describe.PrintVersion)(cmd, nil)
		}
		return cmd.Help()
	}
	root.SetFlagErrorFunc(SuggestFlag)
	root.SetHelpCommand(help(root))
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) { _, _ = fmt.Fprint(cmd.OutOrStdout(), helpText(cmd)) })
	for _, cmd := range []*cobra.Command{apply.Command(settings.Catalog.Compile), apply.PlanCommand(), describe.RecipesCommand()} {
		cmd.ValidArgsFunction = complete.recipes
		root.AddCommand(cmd)
	}
	root.AddCommand(adhoc.FactsCommand(), adhoc.ExecCommand(), sshcmd.Command(), logcmd.Command(), describe.InventoryCommand(), doccmd.Command(), secretcmd.Command(), vaultcmd.Command(), certificate.Command(), describe.VersionCommand())
	root.AddCommand(handlerscmd.Command(), blamecmd.Command(), undocmd.Command(), describe.ExplainCommand(), convertcmd.Command(settings.Catalog.Compile))
	if settings.Catalog.Compile {
		root.AddCommand(scaffold.Command())
		root.Example = `  hrun init site                               # start your own recipe, in Go
  hrun apply ./site -i site/hosts.yaml --check # preview its changes
  hrun apply ./site -i site/hosts.yaml         # make them
  hrun apply site.yml -i hosts.yaml            # run an Ansible playbook
  hrun exec all -i hosts.yaml -- uptime        # run a command on all hosts
  hrun init --example hapx lab                 # start from an example`
	}
	Walk(root, func(cmd *cobra.Command) { adaptHelp(cmd, settings) })
	Walk(root, addShortHelp)
	Walk(root, complete.register)
	return root
}

// SuggestFlag adds the nearest flag to the error about an unknown one.
func SuggestFlag(cmd *cobra.Command, err error) error {
	if err := flags.KnownCommand(cmd, cmd.Flags().Args()); cmd == cmd.Root() && err != nil {
		return err // the unknown command is the real cause
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return fmt.Errorf("%w; see \"%s --help\"", err, cmd.CommandPath())
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	name := strings.TrimLeft(unknown.GetSpecifiedName(), "-")
	synonyms := map[string]string{
		"start-at": "start-at-task", "dry-run": "check", "dryrun": "check", "noop": "check", "profile": "slowest", "sudo": "become",
	}
	if meant := synonyms[name]; slices.Contains(names, meant) {
		return fmt.Errorf("%w (did you mean --%s?)", err, meant)
	}
	if name == "json" && printsJSON(cmd) {
		return fmt.Errorf("%w (did you mean --output json?)", err)
	}
	if near := inventory.Nearest(name, names); near != "" {
		return fmt.Errorf("%w (did you mean --%s?)", err, near)
	}
	return fmt.Errorf("%w; see \"%s --help\"", err, cmd.CommandPath())
}

// printsJSON reports false if --output names a file, as for vault.
func printsJSON(cmd *cobra.Command) bool {
	output := cmd.Flags().Lookup("output")
	return output != nil && strings.Contains(output.Usage, "json")
}

// Walk calls f for the command and all below it.
func Walk(cmd *cobra.Command, f func(*cobra.Command)) {
	f(cmd)
	for _, sub := range cmd.Commands() {
		Walk(sub, f)
	}
}
