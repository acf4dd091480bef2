// Package container opens shells in running containers, through the docker or podman
// command of the control node.
package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// Dialer reaches hosts of the kinds [inventory.Docker] and [inventory.Podman].
type Dialer struct{}

// Dial returns a connection if the host's container is running. The error is a
// [*transport.UnreachableError].
func (Dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c := h.Connection
	t := target{
		name:   cmp.Or(c.Container.Name, c.Address, h.Name),
		client: slices.Concat([]string{cmp.Or(c.Container.Program, string(c.Kind))}, c.Container.Args),
	}
	if hint, err := t.running(ctx); err != nil {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: err, Hint: hint}
	}
	shells, err := t.exec(h, "-i").Dial(ctx, h)
	if err != nil {
		return nil, err
	}
	return conn{shells, t, h}, nil
}

// conn is a connection to a container.
type conn struct {
	transport.Conn
	target target
	host   inventory.Host
}

// Session starts a [oneoff.Session].
func (c conn) Session(ctx context.Context, s oneoff.Session) (_ *transport.Shell, err error) {
	if s.Terminal != nil { // the client needs one, and so does the container
		c.Conn, err = c.target.exec(c.host, "-i", "-t", "--env=TERM="+s.Terminal.Type).Dial(ctx, c.host)
		if err != nil {
			return nil, err
		}
	}
	return c.Conn.(interface {
		Session(context.Context, oneoff.Session) (*transport.Shell, error)
	}).Session(ctx, s)
}

// target is a container, and the command that reaches its engine.
type target struct {
	name   string
	client []string
}

// exec returns a dialer that starts its shells in the container.
func (t target) exec(h inventory.Host, flags ...string) local.Prefix {
	c := h.Connection
	words := slices.Concat(t.client, []string{"exec"}, flags, c.Container.ExecArgs)
	if user := cmp.Or(c.Container.User, c.User); user != "" {
		words = append(words, "--user="+user)
	}
	return func(inventory.Host) []string { return append(words, t.name) }
}

// running returns an error and a hint unless the container runs.
func (t target) running(ctx context.Context) (hint string, _ error) {
	program := t.client[0]
	if strings.HasPrefix(t.name, "-") {
		return "", fmt.Errorf("%q is not the name of a container", t.name)
	}
	cmd := exec.CommandContext(ctx, program, slices.Concat(t.client[1:], []string{"container", "inspect", "--format={{.State.Status}}", t.name})...)
	cmd.WaitDelay = time.Second // a wrapper's children may keep the outputs open
	out, err := cmd.Output()
	exit, failed := errors.AsType[*exec.ExitError](err)
	switch state := strings.TrimSpace(string(out)); {
	case ctx.Err() != nil:
		return "", fmt.Errorf("%s does not answer: %w", program, context.Cause(ctx))
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, fs.ErrNotExist):
		return "install it, or name it in ansible_docker_executable or ansible_podman_executable", fmt.Errorf("cannot run %s on the control node: %w", program, fs.ErrNotExist)
	case failed && strings.Contains(strings.ToLower(string(exit.Stderr)), "no such container"):
		return "ansible_host names the container; " + program + " ps -a lists those that this user can see", fmt.Errorf("the container %s does not exist", t.name)
	case failed:
		return "", fmt.Errorf("%s: %s", program, cmp.Or(strings.TrimSpace(string(exit.Stderr)), err.Error()))
	case err != nil:
		return "", err
	case state == "paused":
		return "resume it: " + program + " unpause " + t.name, fmt.Errorf("the container %s is paused", t.name)
	case state != "running":
		return "start it: " + program + " start " + t.name, fmt.Errorf("the container %s is not running (%s)", t.name, state)
	}
	return "", nil
}
