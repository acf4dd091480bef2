package scaffold

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Command returns "hrun init".
func Command() *cobra.Command {
	var clone string
	cmd := &cobra.Command{
		Use:   "init [DIR]",
		Short: "Create a Go module with a recipe, an inventory and a test",
		Long: `Create a Go module with a recipe, an inventory and a test, in DIR or the
working directory. No file is overwritten.

If this program is in a clone of hrun, the module builds against that clone.
Otherwise it requires this version of hrun.`,
		Example: `  hrun init site
  hrun apply ./site -i site/hosts.yaml`,
		Args: cobra.MaximumNArgs(1),
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			return createModule(ctx, in, filepath.Clean(strings.Join(args, "")), clone)
		}),
	}
	cmd.Flags().StringVar(&clone, "clone", "", "build against the clone of hrun in this `directory`")
	return cmd
}

func createModule(ctx context.Context, in *invocation.Invocation, dir, clone string) error {
	m := Module{Dir: paths.Abs(dir)}
	self, _ := os.Executable() // without it, there is no default clone
	m.Clone = CloneAround(self)
	switch {
	case clone != "":
		m.Clone = CloneAround(paths.Abs(clone))
		if m.Clone == "" {
			return cmderr.Usagef("--clone %s is not a clone of hrun", clone)
		}
	case m.Clone != "":
	case strings.ContainsAny(gotool.Version(), "(+"): // "(devel)" or "+dirty"
		return cmderr.Usagef("this build of hrun cannot be downloaded as a module; pass --clone with the directory that it was built from")
	default:
		m.Version = gotool.Version()
	}
	if err := m.Create(ctx); err != nil {
		return err
	}
	if !catalog.IsPath(dir) {
		dir = "./" + dir
	}
	_, err := fmt.Fprintf(in.Stdout, "Created the recipe %s in %s. Try:\n  %s %s\n  %s\n", m.Name(), filepath.Join(dir, "recipe.go"),
		in.Name, sh.Cmd("apply", dir, "-i", filepath.Join(dir, "hosts.yaml"), "--diff"), sh.Cmd("go", "-C", dir, "test"))
	return err
}
