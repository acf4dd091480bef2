package sshx

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/internal/become"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/upload"
)

// conn is a login to a host, as the runner sees it.
type conn struct {
	client   *client
	uploader *upload.Uploader
	become   inventory.Become
	memory   become.Memory
	borrowed bool // the client is that of another conn
}

// Shell starts sh on the host.
func (c *conn) Shell(ctx context.Context) (*transport.Shell, error) {
	contact := c.client.contact
	if contact.hostKey.Trusted() || !contact.sudoPassword {
		return become.Shell(ctx, c.become, &c.memory, c.client.start)
	}
	shell, err := become.ShellWithout(ctx, c.become, &c.memory, c.client.start)
	if errors.Is(err, become.ErrAsked) {
		refusal := contact.hostKey.Refusal()
		return nil, &transport.UnreachableError{Host: contact.host, Hop: contact.host, Err: fmt.Errorf("%w: %w", err, refusal), Hint: contact.hint(refusal)}
	}
	if err != nil {
		return nil, err
	}
	if err := contact.hostKey.Record(ctx); err != nil {
		_ = shell.Close()
		return nil, err
	}
	return shell, nil
}

// Becoming returns a connection that shares this login, and must not be used for uploads. It returns
// nil if the host may not get the password.
func (c *conn) Becoming(b inventory.Become) transport.Conn {
	if b.Password != "" && !c.client.contact.hostKey.Trusted() {
		return nil
	}
	return &conn{client: c.client, become: b, borrowed: true}
}

// Upload stores body in a file below /tmp, by SFTP.
func (c *conn) Upload(ctx context.Context, body io.Reader) (string, error) {
	return c.uploader.Upload(ctx, body)
}

// Arrived returns once the host has all that was sent before, or the connection
// has ended.
func (c *conn) Arrived() { _, _, _ = c.client.SendRequest("keepalive@openssh.com", true, nil) }

// Close ends the connection.
func (c *conn) Close() error {
	if c.borrowed {
		return nil
	}
	return c.client.Close()
}
