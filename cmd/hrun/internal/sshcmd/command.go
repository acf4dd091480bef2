// Package sshcmd implements "hrun ssh".
package sshcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ownFailure is the exit status of ssh(1) for errors other than the command's.
const ownFailure = 255

type sshFlags struct {
	inventory   flags.Inventory
	connection  flags.Connection
	tty, become bool
}

// Command returns "hrun ssh".
func Command() *cobra.Command {
	var f sshFlags
	cmd := &cobra.Command{
		Use:   "ssh HOST -i INVENTORY [-- COMMAND...]",
		Short: "Log in to a host, or run a command there",
		Long: `Log in to one host as a run does: through its bastions, with its keys, SSH CA
or password, and with the same host key checks. A local host or a container
gets a shell without SSH. Type Enter ~ . to drop the connection.

A command gets hrun's standard input, and its output is passed on unchanged:
secrets are not masked. A single argument is a shell script; several are a
command and its arguments, and are passed literally. hrun's own flags must come
before the command.

You are the login user, even if the inventory sets ansible_become. To become
another user as a run does, pass --become.

The exit code is that of the command or the shell, 64 for an invalid command
line, or 255 if hrun could not log in or lost the connection.`,
		Example: `  hrun ssh web1 -i hosts.yaml
  hrun ssh web1 -i hosts.yaml -b -t -- journalctl -f
  hrun ssh db1 -i hosts.yaml -- tar -cz /srv >srv.tgz`,
		Args: flags.AtLeastOne("missing host; usage: hrun ssh HOST -i INVENTORY [-- COMMAND...]"),
	}
	fs := cmd.Flags()
	fs.SetInterspersed(false)
	cmd.RunE = invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
		// Flags may follow the host, but not the first word of the command: those are its own.
		if err := fs.Parse(args[1:]); err != nil {
			return cmderr.Usagef("%w; see \"hrun ssh --help\"", err)
		}
		if help, _ := fs.GetBool("help"); help {
			return cmd.Help()
		}
		for _, name := range []string{"become-user", "become-method", "ask-become-pass", "become-password-file"} {
			if fs.Changed(name) && !fs.Changed("become") {
				_ = fs.Set("become", "true") // a valid value
			}
		}
		f.become, _ = fs.GetBool("become")
		err := f.run(ctx, in, args[0], flags.Script(fs.Args()))
		if err == nil || cmderr.Is[*cmderr.UsageError](err) || cmderr.Is[*cmderr.StatusError](err) {
			return err
		}
		return &cmderr.StatusError{Status: ownFailure, Err: err}
	})
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	_ = fs.MarkHidden("forks") // there is one host
	fs.BoolVarP(&f.tty, "tty", "t", false, "give the command a terminal, as a login shell has")
	return cmd
}

// conn is the connection of a built-in transport.
type conn interface {
	Session(context.Context, oneoff.Session) (*transport.Shell, error)
}

// starter starts a shell, on a terminal unless that is nil.
type starter func(context.Context, *oneoff.Terminal) (*transport.Shell, error)

func (f *sshFlags) run(ctx context.Context, in *invocation.Invocation, pattern string, script sh.Script) error {
	if f.tty && !in.OnTerminal() {
		return cmderr.Usagef("--tty needs a terminal as standard input")
	}
	f.connection.LoginOnly = !f.become
	f.inventory.Need = varsplugins.ForLogins
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	host, err := onlyHost(inv, pattern)
	if err != nil {
		return err
	}
	if err := f.inventory.ReleaseStdin(in); err != nil {
		return err
	}
	o = in.Config.Adjust(o)
	o.Pool = nil // it lends only plain shells
	selected, err := runner.New(inv, o).Select(ctx, pattern)
	if err != nil {
		return err
	}
	ctx = transport.WithNewHostKeys(ctx, func(k transport.NewHostKey) {
		_ = in.Note("first contact with %s: recorded its host key %s %s in %s", k.Host, k.Type, k.Fingerprint, k.File)
	})
	c, err := selected.Dial(ctx, host.Name)
	if err != nil {
		return explain(host, err)
	}
	defer func() { _ = c.Close() }()
	start := func(ctx context.Context, t *oneoff.Terminal) (*transport.Shell, error) {
		switch builtIn, ok := c.(conn); {
		case ok:
			return builtIn.Session(ctx, oneoff.Session{Become: f.become, Terminal: t})
		case t != nil:
			return nil, errors.New("this kind of connection has no terminal; name a command, and do not pass --tty")
		case host.Connection.Become.Enabled && !f.become:
			return nil, errors.New("this kind of connection always uses the inventory's become user; pass --become")
		}
		return c.Shell(ctx)
	}
	patience := 3 * cmp.Or(o.DialTimeout, 10*time.Second) // as for the shell of a run
	starting, cancel := context.WithTimeoutCause(ctx, patience, fmt.Errorf("no shell within %s; -T raises the limit", patience))
	defer cancel()
	if f.tty || script == "" && in.OnTerminal() {
		err = interact(ctx, starting, in, start, script)
	} else {
		err = stream(ctx, starting, in, start, cmp.Or(script, "exec sh"))
	}
	if exit, ok := err.(*transport.ExitError); ok {
		return &cmderr.StatusError{Status: exit.Status}
	}
	return explain(host, err)
}

func onlyHost(inv *inventory.Inventory, pattern string) (inventory.Host, error) {
	hosts, err := inv.Match(pattern)
	switch {
	case err != nil:
		return inventory.Host{}, err
	case len(hosts) == 0:
		return inventory.Host{}, &inventory.NoMatchError{Pattern: pattern}
	case len(hosts) == 1:
		return hosts[0], nil
	}
	var names []string
	for _, h := range hosts[:min(len(hosts), 5)] {
		names = append(names, h.Name)
	}
	if len(names) < len(hosts) {
		names = append(names, "...")
	}
	return inventory.Host{}, cmderr.Usagef("%q matches %d hosts (%s); name one, or use \"hrun exec\" to run a command on all",
		pattern, len(hosts), strings.Join(names, ", "))
}

// explain adds the host's name and the hint to an error, which may be nil.
func explain(host inventory.Host, err error) error {
	if err == nil || errors.Is(err, context.Canceled) || cmderr.Is[*cmderr.StatusError](err) {
		return err
	}
	text := host.Name + ": " + strings.TrimPrefix(err.Error(), host.Name+": ")
	if hint := runner.Hint(err); hint != "" {
		text += "\nhint: " + hint
	}
	return errors.New(text)
}
