// Package cli implements hrun's command line. Use it to build a program with your own
// recipes and the same commands:
//
//	func main() { os.Exit(cli.Main(cli.Of("site", "all of our site", site.Recipe{}))) }
package cli

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Program is one invocation of the command. Nil streams and a nil Getenv default to
// those of the process.
type Program struct {
	Args           []string // without the program's name
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Recipes        []Recipe

	// Getenv returns the variables that the commands read themselves, such as NO_COLOR.
	// Inventories, SSH and the secret store read the environment of the process.
	Getenv func(string) string

	// Name is what users type to get these commands, such as "corp" or "corp infra".
	// Empty means the name of the executable for Main, and "hrun" otherwise.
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

	environment []string        // of the process, before the age identity was removed from it
	identity    string          // age identity; empty means the default
	person      *secrets.Person // prompts for the identity's passphrase

	started bool                 // the command line was parsed
	lines   *bufio.Reader        // wraps Stdin, for piped answers
	secrets []func() []sh.Secret // values to mask
	last    []func()             // print messages when the command ends
}

// Main runs the process's command line and returns the exit status. The first SIGINT,
// SIGTERM or SIGHUP stops the run gracefully; a second SIGINT or SIGTERM kills the
// process.
func Main(recipes ...Recipe) int { return (&Program{Recipes: recipes}).Main() }

// Main is like the function [Main], but uses the program's settings.
func (p *Program) Main() int {
	ctx, stop := withSignals(context.Background())
	defer stop()
	p.Name, p.environment = cmp.Or(p.Name, filepath.Base(os.Args[0])), os.Environ()
	p.Args, p.identity = os.Args[1:], secrets.TakeIdentity()
	return p.Run(ctx)
}

// Run executes the command line and returns the exit status. Errors go to Stderr, unless
// they are part of the report on Stdout.
func (p *Program) Run(ctx context.Context) (status int) {
	root := p.root()
	root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: p.name()}
	root.SetArgs(p.Args)
	root.SetContext(ctx)
	if exit, ok := p.within(root, root.Execute).(*ExitError); ok {
		return exit.Status
	}
	return 0
}

// within runs a step of a command, prints its errors, and returns nil or an [*ExitError].
func (p *Program) within(cmd *cobra.Command, step func() error) (err error) {
	defer func() {
		if recovered := recover(); recovered != nil {
			e := runner.NewPanicError(recovered)
			p.complain(e)
			err = &ExitError{Status: exitStatus(e), Err: e}
		}
	}()
	ctx := cmd.Context()
	p.Stdin, p.Stdout, p.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	if p.Getenv == nil {
		p.Getenv = os.Getenv
	}
	p.started, p.last = false, nil
	p.person = &secrets.Person{
		Ask:  func(question string) (string, error) { return p.askTerminal(ctx, question) },
		Tell: func(message string) { _ = p.note("%s", message) },
	}
	err = step()
	for _, say := range p.last {
		say()
	}
	if err == nil {
		return nil
	}
	if !p.started {
		err = &UsageError{err}
	}
	err = withCause(ctx, inFlags(err))
	p.complain(err)
	return &ExitError{Status: exitStatus(err), Err: err}
}

// complain prints every error that no reporter has printed yet. It may quote a host.
func (p *Program) complain(err error) {
	for _, e := range flatten(err) {
		if panicked, ok := e.(*runner.PanicError); ok {
			_, _ = fmt.Fprintf(p.Stderr, "%s: internal error, a bug in hrun or in a recipe: %s\n%s", p.name(), p.masked(e.Error()), panicked.Stack)
		} else if !reported(e) {
			p.printError(p.name() + ": " + report.Excerpt(p.renamed(p.masked(e.Error()))))
		}
	}
	if line := lockedOut(err); line != "" {
		p.printError(p.name() + ": " + line)
	}
}
