// Package cli implements hrun's command line. Use it to build a program with your own
// recipes and the same commands:
//
//	func main() { os.Exit(cli.Main(cli.Of("site", "all of our site", site.Recipe{}))) }
package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/ansibleplaybook"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmdtree"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/internal/ageidentity"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
)

// Program configures the command. Nil streams and a nil Getenv default to those of the
// process.
type Program struct {
	Args           []string // without the program's name
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Recipes        []Recipe

	// Getenv returns the variables that the commands read themselves, such as NO_COLOR.
	// Inventories, SSH and the secret store read the environment of the process.
	Getenv func(string) string

	// Name is what users type to get these commands, such as "corp" or "corp infra".
	// Empty means the name of the executable for Main, and "hrun" otherwise. With the name
	// "ansible-playbook", Run has the flags and the output of that command instead.
	Name string

	// Inventory, if set, returns the inventory for commands that get no -i. It is only
	// called by commands that need hosts.
	Inventory func(context.Context) (*inventory.Inventory, error)

	// Dir holds .hrun, with the secret store for that inventory. Empty means the working
	// directory.
	Dir string

	// Secrets, if set, replaces the secret store.
	Secrets secrets.Source

	// Configure, if set, adjusts the options of a run after the flags have been applied,
	// for example to add keys or dialers.
	Configure func(*runner.Options)

	// Compile adds the init command, and accepts directories as recipes. To run those, the
	// process is replaced by a new build of hrun, which has none of these settings.
	Compile bool

	environment []string // of the process, before the age identity was removed from it
	identity    string   // age identity; empty means the default
}

// Main runs the process's command line and returns the exit status. The first SIGINT,
// SIGTERM or SIGHUP stops the run gracefully; a second SIGINT or SIGTERM kills the
// process.
func Main(recipes ...Recipe) int { return (&Program{Recipes: recipes}).Main() }

// Main is like the function [Main], but uses the program's settings.
func (p *Program) Main() int {
	// Most runs are short and small. This ballast is never touched, and puts off the first
	// garbage collections.
	defer runtime.KeepAlive(make([]byte, 16<<20))
	ctx, stop := withSignals(context.Background())
	defer stop()
	p.Name, p.environment = cmp.Or(p.Name, filepath.Base(os.Args[0])), os.Environ()
	p.Args, p.identity = os.Args[1:], secrets.TakeIdentity()
	return p.Run(ctx)
}

// Run executes the command line and returns the exit status. Errors go to Stderr, unless
// they are part of the report on Stdout.
func (p *Program) Run(ctx context.Context) (status int) {
	if p.Name == ansibleplaybook.Name {
		return p.runAsAnsible(ctx)
	}
	if len(p.Args) > 0 && p.Args[0] == ansibleplaybook.Name {
		return p.asAnsible(p.Args[1:]).runAsAnsible(ctx)
	}
	root := p.root()
	root.AddCommand(p.ansibleCommand()) // for the help and for completion
	root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: p.config().Name}
	root.SetArgs(p.Args)
	root.SetContext(ctx)
	if exit, ok := p.invoke(root, root.Execute).(*ExitError); ok {
		return exit.Status
	}
	return 0
}

// Command returns hrun's commands under the last word of Name, for AddCommand of another
// cobra command. They print their own errors and return an [*ExitError]. Args is not used,
// streams that are nil are those of the parent, and signals are left to the parent's context.
func (p *Program) Command() *cobra.Command {
	root := p.root()
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return p.invoke(cmd, func() error { return cmdtree.SuggestFlag(cmd, err) })
	})
	wrap := func(step func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		if step == nil {
			return nil
		}
		return func(cmd *cobra.Command, args []string) error {
			return p.invoke(cmd, func() error { return step(cmd, args) })
		}
	}
	cmdtree.Walk(root, func(cmd *cobra.Command) {
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.Args, cmd.RunE = wrap(cmd.Args), wrap(cmd.RunE)
	})
	root.AddCommand(p.ansibleCommand())
	return root
}

func (p *Program) root() *cobra.Command {
	root := cmdtree.Root(p.config)
	root.SetIn(p.Stdin)
	root.SetOut(p.Stdout)
	root.SetErr(p.Stderr)
	return root
}

// config returns the current settings, with their defaults.
func (p *Program) config() invocation.Config {
	c := invocation.Config{
		Name: cmp.Or(p.Name, "hrun"), Args: p.Args, Catalog: catalog.Catalog{Compile: p.Compile}, Getenv: p.Getenv,
		Inventory: p.Inventory, Dir: p.Dir, Secrets: p.Secrets, Configure: p.Configure,
		Environment: p.environment, Identity: p.identity,
	}
	if c.Getenv == nil {
		c.Getenv = os.Getenv
	}
	for _, r := range p.Recipes {
		if r.role != nil {
			c.Catalog.Roles = append(c.Catalog.Roles, *r.role)
		} else {
			c.Catalog.Recipes = append(c.Catalog.Recipes, r.entry())
		}
	}
	return c
}

// invoke runs a step of a command in a new invocation, prints its errors, and returns nil
// or an [*ExitError].
func (p *Program) invoke(cmd *cobra.Command, step func() error) error {
	return p.invokeWith(exitStatus, cmd, step)
}

// invokeWith is like invoke for a front end with its own exit codes.
func (p *Program) invokeWith(status func(error) int, cmd *cobra.Command, step func() error) (err error) {
	ctx := cmd.Context()
	if ctx == nil {
		ctx = context.Background() // as in cobra
	}
	config := p.config()
	config.Identity = cmp.Or(config.Identity, ageidentity.Of(ctx))
	in := invocation.New(ctx, config, cmd)
	exit := func(err error) error {
		if err != nil && in.MayHaveChanged() {
			err = &afterChanges{err}
		}
		if err = in.Exit(err, status); err == nil {
			return nil
		}
		in.PrintErrors(err)
		return &ExitError{Status: status(err), Err: public(err)}
	}
	defer func() {
		if recovered := recover(); recovered != nil {
			err = exit(runner.NewPanicError(recovered))
		}
	}()
	cmd.SetContext(in.Attach(ctx))
	defer cmd.SetContext(ctx)
	err = step()
	in.Flush()
	if err != nil && !in.Started() {
		err = &UsageError{err}
	}
	return exit(withCause(ctx, withFlagNames(err)))
}
