package flags

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// AtLeastOne fails with the given message if there are no arguments.
func AtLeastOne(message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return errors.New(message)
		}
		return nil
	}
}

// Script converts the words of a command to a script. A single word is a script already, and
// several are passed literally.
func Script(words []string) sh.Script {
	if len(words) < 2 {
		return sh.Script(strings.Join(words, ""))
	}
	return sh.Cmd(words[0], words[1:]...)
}

// KnownCommand rejects an unknown subcommand.
func KnownCommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	names := CommandNames(root)
	near := inventory.Nearest(args[0], names)
	switch name := args[0]; {
	case !slices.Contains(names, "apply"):
	case strings.HasSuffix(name, ".yml"), strings.HasSuffix(name, ".yaml"), name == ".", strings.Contains(name, "/"):
		near = root.CommandPath() + " apply " + name
	case slices.Contains([]string{"run", "play", "playbook", "deploy"}, name):
		near = "apply"
	case name == "check":
		near = "apply --check"
	}
	if near != "" {
		return fmt.Errorf("unknown command %q (did you mean %q?)", args[0], near)
	}
	return fmt.Errorf("unknown command %q; \"%s --help\" lists them", args[0], root.CommandPath())
}

// CommandNames returns the names of the available subcommands.
func CommandNames(root *cobra.Command) []string {
	var names []string
	for _, cmd := range root.Commands() {
		if cmd.IsAvailableCommand() {
			names = append(names, cmd.Name())
		}
	}
	return names
}
