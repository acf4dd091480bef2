package systemssh

import (
	"context"
	"io"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
	"github.com/hrun-dev/hrun/runner/transport"
)

// conn is one account's use of a login.
type conn struct {
	host   inventory.Host
	open   context.Context // ends with Close
	closed context.CancelFunc

	mu       sync.Mutex
	login    *login
	shells   prefixed.Conn
	releases []func()
}

func newConn(l *login, h inventory.Host, release func()) *conn {
	c := &conn{host: h}
	c.open, c.closed = context.WithCancel(context.Background())
	c.use(l, release)
	return c
}

// use starts all further shells on a login.
func (c *conn) use(l *login, release func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open.Err() != nil {
		release()
		return
	}
	shells := l.shells(c.host)
	c.login = l
	c.shells = shells
	c.releases = append(c.releases, func() { _ = shells.Close() }, release)
}

func (c *conn) current() (*login, prefixed.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.login, c.shells
}

// Shell starts sh on the host. For a renewed login, it leaves the user's master connection.
func (c *conn) Shell(ctx context.Context) (*transport.Shell, error) {
	if l, _ := c.current(); l.borrowed && newlogin.Required(ctx) {
		// If the host refuses, a new session on the old connection is still all that Ansible would have.
		own, err := l.dialer.logIn(ctx, l.route, false)
		if err == nil {
			c.use(own, own.close)
		} else if ctx.Err() == nil {
			newlogin.Warn(ctx, err)
		}
	}
	return c.Session(ctx, oneoff.Session{Become: true})
}

// Session starts a [oneoff.Session].
func (c *conn) Session(ctx context.Context, s oneoff.Session) (*transport.Shell, error) {
	l, shells := c.current()
	if !l.shell.running() { // ssh would log in again unnoticed
		return nil, errLost
	}
	ctx, cancel := l.limit(ctx)
	defer cancel()
	return shells.Session(ctx, s)
}

// Upload leaves files to a shell.
func (c *conn) Upload(ctx context.Context, body io.Reader) (string, error) {
	_, shells := c.current()
	return shells.Upload(ctx, body)
}

// Becoming returns a connection that shares this login.
func (c *conn) Becoming(b inventory.Become) transport.Conn {
	l, _ := c.current()
	h := c.host
	h.Connection.Become = b
	return newConn(l, h, func() {})
}

// Arrived returns once the host has what ssh has sent before, or the connection has ended.
func (c *conn) Arrived() {
	l, _ := c.current()
	_ = l.shell.ping(c.open)
}

// Close ends the shells, and the login unless another account uses it.
func (c *conn) Close() error {
	c.closed()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, release := range c.releases {
		release()
	}
	c.releases = nil
	return nil
}
