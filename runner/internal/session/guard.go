package session

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

// guardedDialer keeps a transport from crashing or hanging the run.
//
// It turns panics into errors: a transport may be the program's own code, and runs in
// goroutines where the program cannot recover. And closing a shell or a connection ends
// all calls that wait for it. A transport cannot promise that: sshd confirms the end of a
// channel only once its program has exited, and no signal ends a process on a hung disk.
//
// It also tells the transport which passwords the run must not send again.
type guardedDialer struct {
	transport.Dialer
	refusals *password.Refusals
}

func (d guardedDialer) Dial(ctx context.Context, h inventory.Host) (conn transport.Conn, err error) {
	login := d.refusals.Of(h) // a pool starts a shell to test its connection
	err = fault.Protect(func() (err error) { conn, err = d.Dialer.Dial(password.With(ctx, login), h); return err })
	if err != nil {
		return nil, err
	}
	open, closed := context.WithCancel(context.Background())
	return guardedConn{conn, login, open, closed}, nil
}

func (d guardedDialer) Route(ctx context.Context, h inventory.Host) (route transport.Route) {
	_ = fault.Protect(func() error { route = transport.RouteOf(ctx, d.Dialer, h); return nil }) // the zero route will do
	return route
}

var errClosed = errors.New("the shell was closed")

// until calls f, and stops waiting for it when the context ends.
func until[T any](ctx context.Context, f func() (T, error)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	var none T
	if ctx.Err() != nil {
		return none, errClosed
	}
	done := make(chan outcome, 1)
	go func() {
		var o outcome
		o.err = fault.Protect(func() (err error) { o.value, err = f(); return err })
		done <- o
	}()
	select {
	case o := <-done:
		return o.value, o.err
	case <-ctx.Done():
		return none, errClosed
	}
}

// within calls f, and waits for it no longer than the limit.
func within(ctx context.Context, limit time.Duration, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	_, err := until(ctx, func() (struct{}, error) { return struct{}{}, f() })
	return err
}

type guardedConn struct {
	transport.Conn
	login  password.Login
	open   context.Context // ends with Close
	closed context.CancelFunc
}

func (c guardedConn) Shell(ctx context.Context) (*transport.Shell, error) {
	if c.open.Err() != nil {
		return nil, errNoConnection
	}
	var shell *transport.Shell
	err := fault.Protect(func() (err error) { shell, err = c.Conn.Shell(password.With(ctx, c.login)); return err })
	if err != nil {
		return nil, err
	}
	g := &guardedShell{of: shell}
	g.open, g.closed = context.WithCancel(c.open)
	return &transport.Shell{
		Stdin: guardedPipe{shell.Stdin, g}, Stdout: &guardedReader{from: shell.Stdout, shell: g}, Stderr: &guardedReader{from: shell.Stderr, shell: g},
		Wait: g.wait, Close: g.close,
	}, nil
}

func (c guardedConn) Upload(ctx context.Context, body io.Reader) (path string, err error) {
	err = fault.Protect(func() (err error) { path, err = c.Conn.Upload(ctx, body); return err })
	return path, err
}

func (c guardedConn) Close() error {
	defer c.closed()
	return within(context.Background(), grace, c.Conn.Close)
}

// sameConn reports whether a and b are one connection. Either may be nil.
func sameConn(a, b transport.Conn) bool {
	x, _ := a.(guardedConn)
	y, _ := b.(guardedConn)
	return x.open == y.open
}

// arrival returns a function that waits, for a limited time, until the host has received
// everything sent. It is nil if the transport does not support that.
func arrival(conn transport.Conn) func(limit time.Duration) {
	c, _ := conn.(guardedConn)
	waits, ok := c.Conn.(interface{ Arrived() })
	if !ok {
		return nil
	}
	return func(limit time.Duration) {
		_ = within(c.open, limit, func() error { waits.Arrived(); return nil }) // then the caller's limit decides
	}
}

// becoming returns a connection that shares the login of conn, but starts its shells as another
// user. It returns nil if the transport does not support that.
func becoming(conn transport.Conn, b inventory.Become) transport.Conn {
	c, _ := conn.(guardedConn)
	shares, ok := c.Conn.(interface {
		Becoming(inventory.Become) transport.Conn
	})
	if !ok {
		return nil
	}
	other := shares.Becoming(b)
	if other == nil {
		return nil
	}
	open, closed := context.WithCancel(c.open)
	return guardedConn{other, c.login, open, closed}
}

// guardedShell is a shell that is given up if one of its outputs cannot be read.
type guardedShell struct {
	of     *transport.Shell
	open   context.Context // ends when the shell or its connection is closed
	closed context.CancelFunc
	broke  atomic.Pointer[fault.PanicError]
}

func (g *guardedShell) close() error {
	defer g.closed()
	return within(context.Background(), grace, g.of.Close)
}

// wait gives a shell that was closed a moment to say how it ended.
func (g *guardedShell) wait() error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(g.open, func() { time.AfterFunc(grace, cancel) })()
	_, err := until(ctx, func() (struct{}, error) { return struct{}{}, g.of.Wait() })
	if broke := g.broke.Load(); broke != nil {
		return broke
	}
	return err
}

type guardedReader struct {
	from   io.Reader
	shell  *guardedShell
	buffer []byte // a read that was abandoned may still write to it
}

func (r *guardedReader) Read(p []byte) (int, error) {
	const most = 32 << 10
	if size := min(len(p), most); len(r.buffer) < size {
		r.buffer = make([]byte, size)
	}
	into := r.buffer[:min(len(p), most)]
	n, err := until(r.shell.open, func() (int, error) { return r.from.Read(into) })
	if broke, ok := err.(*fault.PanicError); ok {
		r.shell.broke.Store(broke)
		_ = r.shell.close()
	}
	return copy(p, into[:n]), err
}

type guardedPipe struct {
	to    io.WriteCloser
	shell *guardedShell
}

func (w guardedPipe) Write(p []byte) (int, error) {
	p = slices.Clone(p) // a write that was abandoned may still read it
	return until(w.shell.open, func() (int, error) { return w.to.Write(p) })
}

func (w guardedPipe) Close() error { return within(w.shell.open, grace, w.to.Close) }
