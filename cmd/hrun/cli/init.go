package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/scaffold"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (p *Program) init() *cobra.Command {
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
		RunE: p.do(func(ctx context.Context, args []string) error {
			return p.createModule(ctx, filepath.Clean(strings.Join(args, "")), clone)
		}),
	}
	cmd.Flags().StringVar(&clone, "clone", "", "build against the clone of hrun in this `directory`")
	return cmd
}

func (p *Program) createModule(ctx context.Context, dir, clone string) error {
	m := scaffold.Module{Dir: whole(dir)}
	self, _ := os.Executable() // without it, there is no default clone
	switch m.Clone = scaffold.CloneAround(self); {
	case clone != "":
		if m.Clone = scaffold.CloneAround(whole(clone)); m.Clone == "" {
			return usagef("--clone %s is not a clone of hrun", clone)
		}
	case m.Clone != "":
	case strings.ContainsAny(version(), "(+"): // "(devel)" or "+dirty"
		return usagef("this build of hrun cannot be downloaded as a module; pass --clone with the directory that it was built from")
	default:
		m.Version = version()
	}
	if err := m.Create(ctx); err != nil {
		return err
	}
	if !isPath(dir) {
		dir = "./" + dir
	}
	_, err := fmt.Fprintf(p.Stdout, "Created the recipe %s in %s. Try:\n  %s %s\n  %s\n", m.Name(), filepath.Join(dir, "recipe.go"),
		p.name(), sh.Cmd("apply", dir, "-i", filepath.Join(dir, "hosts.yaml"), "--diff"), sh.Cmd("go", "-C", dir, "test"))
	return err
}
