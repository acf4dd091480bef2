// Package container opens shells in running containers, instances, pods and chroots, through
// their clients on the control node.
//
// A kind of container also has its name in internal/config/connkind, and its variables in the inventory.
package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// Dialer reaches hosts of the kinds that have an [inventory.Container].
type Dialer struct{}

// Dial returns a connection if the host's container is running. The error is a
// [*transport.UnreachableError].
func (Dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	t := targetOf(h)
	hint, err := t.prepare(ctx)
	if err != nil {
		_ = t.removeScratch()
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: err, Hint: hint}
	}
	ctx = prefixed.With(ctx, prefixed.Options{Env: t.Env, Arguments: func(command []string, terminal *oneoff.Terminal) []string {
		return t.client.exec(t, command, terminal)
	}})
	shells, err := local.Prefix(func(inventory.Host) []string { return append([]string{t.Program}, t.Args...) }).Dial(ctx, h)
	if err != nil {
		_ = t.removeScratch()
		return nil, err
	}
	return conn{shells.(prefixed.Conn), t}, nil
}

// conn is a connection to a container.
type conn struct {
	prefixed.Conn
	target *target
}

func (c conn) Close() error { return errors.Join(c.Conn.Close(), c.target.removeScratch()) }

// target is a container with its defaults filled in.
type target struct {
	inventory.Container
	client  client
	scratch string // a directory that lasts as long as the connection; may be empty
}

func targetOf(h inventory.Host) *target {
	c := h.Connection
	t := &target{Container: c.Container, client: clientOf(c.Kind)}
	t.Name = cmp.Or(t.Name, c.Address, h.Name)
	t.User = cmp.Or(t.User, c.User)
	t.Program = cmp.Or(t.Program, t.client.program)
	return t
}

func (t *target) removeScratch() error { return os.RemoveAll(t.scratch) }

// prepare returns an error and a hint unless shells can be started.
func (t *target) prepare(ctx context.Context) (hint string, _ error) {
	for _, name := range []string{t.Name, t.Remote, t.User} {
		if strings.HasPrefix(name, "-") {
			return "", fmt.Errorf("%q is not the name of a container, a server or a user", name)
		}
	}
	if _, err := exec.LookPath(t.Program); errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		hint = "install it"
		if t.client.variable != "" {
			hint += ", or name it in " + t.client.variable
		}
		return hint, unmet.Errorf("cannot run %s on the control node: %w", t.Program, fs.ErrNotExist)
	}
	return t.client.prepare(t, ctx)
}

// run returns the output of the client.
func (t *target) run(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, t.Program, slices.Concat(t.Args, args)...)
	cmd.Env = append(cmd.Environ(), t.Env...)
	cmd.WaitDelay = time.Second // a wrapper's children may keep the outputs open
	out, err := cmd.Output()
	if ctx.Err() != nil {
		return "", fmt.Errorf("%s does not answer: %w", t.Program, context.Cause(ctx))
	}
	if exit, failed := errors.AsType[*exec.ExitError](err); failed {
		said := strings.TrimPrefix(strings.TrimSpace(string(exit.Stderr)), t.Program+": ")
		return "", fmt.Errorf("%s: %s", t.Program, cmp.Or(said, err.Error()))
	}
	return strings.TrimSpace(string(out)), err
}

// script returns the output of a script in the container.
func (t *target) script(ctx context.Context, script string) (string, error) {
	return t.run(ctx, t.client.exec(t, []string{"sh", "-c", script}, nil)...)
}
