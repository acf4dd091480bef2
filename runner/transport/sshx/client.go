package sshx

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/stream"
)

// client is a login, to a bastion or to a host.
type client struct {
	*ssh.Client

	host    inventory.Host
	contact *contact
	ended   chan struct{} // closed when the connection has ended

	granted atomic.Bool                            // a session
	another func(context.Context) (*client, error) // dials the host once more; nil for a bastion
	dialing chan struct{}                          // held while another is called
	spareMu sync.Mutex
	spare   *spare

	arrivals  *arrivals
	interval  time.Duration // of keepalives
	maxMissed int           // silent intervals that end the connection
	silent    atomic.Bool   // closed after missed keepalives

	closing sync.Once
	after   func()
}

func newClient(c *ssh.Client, h hop, arrivals *arrivals, keepAlive time.Duration) *client {
	wrapped := &client{
		Client: c,
		host:   h.host,
		ended:  make(chan struct{}),
		after:  func() {},

		dialing: make(chan struct{}, 1),

		arrivals:  arrivals,
		interval:  keepAlive,
		maxMissed: cmp.Or(h.settings.Get("serveralivecountmax").Number(), missedAnswers),
	}
	go func() {
		_ = c.Wait()
		close(wrapped.ended)
	}()
	go func() {
		tick := time.NewTicker(keepAlive)
		defer tick.Stop()
		wrapped.keepAlive(tick.C)
	}()
	return wrapped
}

// onClose has f called once the client is closed. It must be called before
// the client is shared.
func (c *client) onClose(f func()) { c.after = f }

// Close ends the connection and leaves the bastion.
func (c *client) Close() error {
	var err error
	c.closing.Do(func() {
		if err = c.Client.Close(); errors.Is(err, net.ErrClosed) {
			err = nil
		}
		c.after()
	})
	return err
}

// tunnel opens a connection from the bastion to an address, which is handed
// over by name: the bastion knows the names behind it.
func (c *client) tunnel(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := c.DialContext(ctx, network, address)
	if err != nil {
		return nil, &bastionError{bastion: c.host.Name, err: err}
	}
	return stream.NewTunnel(conn), nil
}
