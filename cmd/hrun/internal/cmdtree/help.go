package cmdtree

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/console"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
)

// help returns the help command. Unlike cobra's, it fails for an unknown command.
func help(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Show help for a command",
		RunE: func(_ *cobra.Command, args []string) error {
			cmd, rest, err := root.Find(args)
			if err == nil && cmd == root {
				err = flags.KnownCommand(root, rest)
			}
			if err != nil {
				return err
			}
			return cmd.Help()
		},
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return flags.CommandNames(root), cobra.ShellCompDirectiveNoFileComp
		},
	}
}

// adaptHelp fits a command's help to the program's name and inventory.
func adaptHelp(cmd *cobra.Command, config invocation.Config) {
	c := console.Console{Name: config.Name}
	cmd.Long, cmd.Example = c.WithName(cmd.Long), c.WithName(cmd.Example)
	if config.Inventory != nil {
		optional := strings.NewReplacer(" -i INVENTORY", "", " -i hosts.yaml", "")
		cmd.Use, cmd.Long, cmd.Example = optional.Replace(cmd.Use), optional.Replace(cmd.Long), optional.Replace(cmd.Example)
	}
}
