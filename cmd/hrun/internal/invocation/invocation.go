// Package invocation holds a program's configuration, and the state of one command line
// that runs with it.
package invocation

import (
	"context"
	"io"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/console"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
)

// Config is a program's configuration, which commands do not modify. See cli.Program for
// most of the fields.
type Config struct {
	Name      string
	Args      []string
	Catalog   catalog.Catalog
	Getenv    func(string) string
	Inventory func(context.Context) (*inventory.Inventory, error)
	Dir       string
	Secrets   secrets.Source
	Configure func(*runner.Options)

	Environment []string // of the process, with the age identity; nil means the current one
	Identity    string   // age identity; empty means the default
}

// OwnInventory reports whether the program's inventory is used: -i overrides it.
func (c Config) OwnInventory(files []string) bool { return c.Inventory != nil && len(files) == 0 }

// Adjust lets the program adjust the options.
func (c Config) Adjust(o runner.Options) runner.Options {
	if c.Configure != nil {
		c.Configure(&o)
	}
	return o
}

// Invocation is the state of one command line.
type Invocation struct {
	*console.Console
	Config Config

	// Detached says that the command has left a distributed run on purpose, which is not an error.
	Detached bool

	// HostRecord identifies the run in the records of its hosts.
	HostRecord hostrecord.Options

	person  *secrets.Person // prompts for the identity's passphrase; may be nil
	started bool
	changed atomic.Bool
	words   []string // of the command line, after the name
	atExit  func(error, func(error) int) error

	named       []string // to [Invocation.SwitchProgram]
	unavailable error    // why the Go roles near the playbooks are not compiled
}

// New returns an invocation with the streams of the command. Its prompts end with ctx.
func New(ctx context.Context, config Config, cmd *cobra.Command) *Invocation {
	c := &console.Console{Name: config.Name, Stdin: cmd.InOrStdin(), Stdout: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
	if durable.ClientOf(ctx) != nil || durable.WorkerOf(ctx) != nil {
		c.Commands = []string{"apply", "recipes"}
	}
	return &Invocation{Console: c, Config: config, person: &secrets.Person{
		Ask:  func(question string) (string, error) { return c.AskPassphrase(ctx, question) },
		Tell: func(message string) { _ = c.Note("%s", message) },
	}}
}

// Silent returns an invocation that neither prints nor prompts.
func Silent(config Config) *Invocation {
	c := &console.Console{Name: config.Name, Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}
	return &Invocation{Console: c, Config: config}
}

type contextKey struct{}

// Attach returns a context in which [Action] finds the invocation.
func (in *Invocation) Attach(ctx context.Context) context.Context {
	ctx = program.WithBuild(ctx, func(b *program.Build) {
		b.Roles = in.Config.Catalog.Roles
		b.HostRecord = &in.HostRecord
	})
	return context.WithValue(ctx, contextKey{}, in)
}

// Action adapts the body of a command to cobra. The command's context must come from
// [Invocation.Attach].
func Action(body func(ctx context.Context, in *Invocation, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		in := cmd.Context().Value(contextKey{}).(*Invocation)
		in.started, in.words = true, words(in.Config, cmd, args)
		return body(cmd.Context(), in, args)
	}
}

// Started reports whether an action has started. Any error before that is a usage error.
func (in *Invocation) Started() bool { return in.started }
