// Package scaffold implements "hrun init", which creates a Go module or an example inventory.
package scaffold

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Command returns "hrun init".
func Command() *cobra.Command {
	var clone, example string
	cmd := &cobra.Command{
		Use:   "init [DIR]",
		Short: "Create a Go module with a recipe, or an example",
		Long: `Create a Go module with a recipe, an inventory and a test, in DIR or the
working directory. No file is overwritten, and a failure leaves none behind.

The module requires this version of hrun. If that cannot be downloaded and this
program is in a clone of hrun, the module builds against the clone instead.

With --example, write an example, and print the commands to run next. The shop
is a module; the others are inventories for built-in recipes, and need no Go:

` + exampleTable(),
		Example: `  hrun init site
  hrun apply ./site -i site/hosts.yaml
  hrun init --example shop shop
  hrun init --example hapx lab`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
		dir := filepath.Clean(strings.Join(args, ""))
		switch {
		case !cmd.Flags().Changed("example"):
			return initModule(ctx, in, dir, clone)
		case example == shop:
			return initShop(ctx, in, dir, clone)
		case clone != "":
			return cmderr.Usagef("--clone is for a Go module, and every example but %s is only an inventory; choose one", shop)
		}
		return initExample(in, dir, example)
	})
	cmd.Flags().StringVar(&example, "example", "", "write the example of this `name`")
	_ = cmd.RegisterFlagCompletionFunc("example", flags.Words(exampleNames()...))
	cmd.Flags().StringVar(&clone, "clone", "", "build against the clone of hrun in this `directory` (default: $"+gotool.CloneVariable+")")
	return cmd
}

func initExample(in *invocation.Invocation, dir, name string) error {
	e, err := findExample(name)
	if err != nil {
		return err
	}
	if _, err := create(dir, e.files); err != nil {
		return err
	}
	guide := guideIn(dir, in.WithName(e.guide))
	var written []string
	for _, f := range e.files {
		written = append(written, filepath.Join(dir, f.name))
	}
	_, err = fmt.Fprintf(in.Stdout, "Created %s.\n\n%s", strings.Join(written, " and "), guide)
	return err
}

// guideIn makes the indented commands of a guide start by changing to a directory.
func guideIn(dir, guide string) string {
	if dir == "." {
		return guide
	}
	return strings.Replace(guide, "\n  ", "\n  "+string(sh.Cmd("cd", dir))+"\n  ", 1)
}

// newModule creates a module with some files, and says if that depends on a clone that the user has not named.
func newModule(ctx context.Context, in *invocation.Invocation, dir, clone string, content content) (module, error) {
	clone = cmp.Or(clone, os.Getenv(gotool.CloneVariable))
	self, _ := os.Executable() // without it, there is no clone to fall back on
	m, err := createModule(ctx, dir, origin{version: gotool.Version(), program: self, clone: clone}, content)
	if err != nil {
		return m, err
	}
	if m.Clone != "" && clone == "" {
		_ = in.Note("this build of hrun cannot be downloaded, so go.mod points to its clone at %q. On another machine, the module needs a clone at that relative path; go.mod says how to use a published version instead", m.Clone)
	}
	return m, nil
}

func initModule(ctx context.Context, in *invocation.Invocation, dir, clone string) error {
	m, err := newModule(ctx, in, dir, clone, sampleFiles)
	if err != nil {
		return err
	}
	if !catalog.IsPath(dir) {
		dir = "./" + dir
	}
	_, err = fmt.Fprintf(in.Stdout, "Created the recipe %s in %s. Try:\n  %s %s\n  %s\n", m.Name, filepath.Join(dir, "recipe.go"),
		in.Name, sh.Cmd("apply", dir, "-i", filepath.Join(dir, "hosts.yaml"), "--diff"), sh.Cmd("go", "-C", dir, "test"))
	return err
}

func sampleFiles(m module) ([]file, error) {
	return m.render("recipe.go", "recipe_test.go", "hosts.yaml")
}
