// Package local opens shells on the control node, so that a host of kind "local" is
// managed like any other, without SSH.
package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/internal/become"
	"github.com/hrun-dev/hrun/runner/transport/local/internal/toolbox"
)

// Dialer opens shells on the control node, whatever the host. The zero value is
// ready to use.
type Dialer struct {
	stall time.Duration // how long an upload may stand still; 0 means the default
}

// Dial returns a connection that needs no login. It fails, with a
// [*transport.UnreachableError], if the context has ended, or on macOS if it
// cannot write to /tmp.
func (d Dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	return d.dial(ctx, h, nil)
}

func (d Dialer) dial(ctx context.Context, h inventory.Host, prefix []string) (transport.Conn, error) {
	if err := context.Cause(ctx); err != nil {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: err}
	}
	c := &conn{prefix: prefix, become: h.Connection.Become, uploads: transport.NewUploads(h), stall: d.stall, shells: map[*process]struct{}{}}
	c.options = prefixed.From(ctx)
	if prefix == nil && toolbox.Needed() {
		var err error
		c.tools, err = toolbox.New()
		if err != nil {
			return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: fmt.Errorf("setting up substitutes for Linux tools: %w", err)}
		}
	}
	return c, nil
}

// errClosed is returned by a closed connection.
var errClosed = errors.New("local: the connection is closed")

// conn is a set of processes that end with it.
type conn struct {
	prefix  []string // see [Prefix]
	options prefixed.Options
	become  inventory.Become
	memory  become.Memory
	tools   toolbox.Box // empty on Linux

	uploads transport.Uploads
	sweep   sync.Once // of what earlier connections have uploaded and left
	stall   time.Duration

	mu     sync.Mutex
	closed bool
	shells map[*process]struct{}
}

// Shell starts sh in a session of its own.
func (c *conn) Shell(ctx context.Context) (*transport.Shell, error) {
	shell, err := c.shellAs(ctx, c.become)
	if err == nil && c.tools != "" {
		_, _ = io.WriteString(shell.Stdin, c.tools.Prologue()) // the next write fails, too
	}
	return shell, err
}

func (c *conn) shellAs(ctx context.Context, b inventory.Become) (*transport.Shell, error) {
	if c.options.Withheld == nil || b.Password == "" {
		return become.Shell(ctx, b, &c.memory, c.startBehindPrefix)
	}
	shell, err := become.ShellWithout(ctx, b, &c.memory, c.startBehindPrefix)
	if errors.Is(err, become.ErrAsked) {
		return nil, c.options.Withheld
	}
	return shell, err
}

// command returns the process that runs the words behind the prefix. The terminal may be nil.
func (c *conn) command(words []string, t *oneoff.Terminal) *exec.Cmd {
	if c.options.Arguments != nil {
		words = c.options.Arguments(words, t)
	}
	words = slices.Concat(c.prefix, words)
	cmd := exec.Command(words[0], words[1:]...)
	if c.options.Env != nil {
		cmd.Env = append(cmd.Environ(), c.options.Env...)
	}
	return cmd
}

func (c *conn) startBehindPrefix(ctx context.Context, words []string) (*transport.Shell, error) {
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	shell, err := c.start(c.command(words, nil))
	if err == nil && c.options.Ended != nil {
		wait := shell.Wait
		shell.Wait = sync.OnceValue(func() error { return c.options.Ended(wait()) })
	}
	return shell, err
}

func (c *conn) start(cmd *exec.Cmd) (*transport.Shell, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errClosed
	}
	p, err := start(cmd)
	if err != nil {
		return nil, err
	}
	c.shells[p] = struct{}{}
	p.ended = func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.shells, p)
	}
	return p.shell(), nil
}

// Upload stores body in a temporary file.
func (c *conn) Upload(ctx context.Context, body io.Reader) (string, error) {
	c.mu.Lock()
	closed := c.closed
	c.mu.Unlock()
	if closed {
		return "", errClosed
	}
	if c.prefix != nil { // the shell may see another file system
		return "", transport.ErrNoSFTP
	}
	return c.upload(ctx, body)
}

// Close ends every shell.
func (c *conn) Close() error {
	c.mu.Lock()
	c.closed = true
	shells := make([]*process, 0, len(c.shells))
	for p := range c.shells {
		shells = append(shells, p)
	}
	c.mu.Unlock()
	for _, p := range shells {
		p.close()
	}
	return c.tools.Remove()
}
