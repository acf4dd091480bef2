package session

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

// guardedDialer turns the panics of a transport into errors. A transport may be the
// program's own code, and runs in goroutines where the program cannot recover.
type guardedDialer struct{ transport.Dialer }

func (d guardedDialer) Dial(ctx context.Context, h inventory.Host) (conn transport.Conn, err error) {
	err = fault.Protect(func() (err error) { conn, err = d.Dialer.Dial(ctx, h); return err })
	if err != nil {
		return nil, err
	}
	return guardedConn{conn}, nil
}

func (d guardedDialer) Route(ctx context.Context, h inventory.Host) (route transport.Route) {
	_ = fault.Protect(func() error { route = transport.RouteOf(ctx, d.Dialer, h); return nil }) // the zero route will do
	return route
}

type guardedConn struct{ transport.Conn }

func (c guardedConn) Shell(ctx context.Context) (*transport.Shell, error) {
	var shell *transport.Shell
	err := fault.Protect(func() (err error) { shell, err = c.Conn.Shell(ctx); return err })
	if err != nil {
		return nil, err
	}
	g := &guardedShell{of: shell}
	return &transport.Shell{
		Stdin: guardedPipe{shell.Stdin}, Stdout: guardedReader{shell.Stdout, g}, Stderr: guardedReader{shell.Stderr, g},
		Wait: g.wait, Close: g.close,
	}, nil
}

func (c guardedConn) Upload(ctx context.Context, body io.Reader) (path string, err error) {
	err = fault.Protect(func() (err error) { path, err = c.Conn.Upload(ctx, body); return err })
	return path, err
}

func (c guardedConn) Close() error { return fault.Protect(c.Conn.Close) }

// arrived returns a function that waits until the host has received everything sent, or
// nil if the transport does not support that.
func (c guardedConn) arrived() func() {
	waits, ok := c.Conn.(interface{ Arrived() })
	if !ok {
		return nil
	}
	return func() { _ = fault.Protect(func() error { waits.Arrived(); return nil }) } // then the limit decides
}

// guardedShell is a shell that is given up if one of its outputs cannot be read.
type guardedShell struct {
	of    *transport.Shell
	broke atomic.Pointer[fault.PanicError]
}

func (g *guardedShell) close() error { return fault.Protect(g.of.Close) }

func (g *guardedShell) wait() error {
	err := fault.Protect(g.of.Wait)
	if broke := g.broke.Load(); broke != nil {
		return broke
	}
	return err
}

type guardedReader struct {
	io.Reader
	shell *guardedShell
}

func (r guardedReader) Read(p []byte) (n int, err error) {
	broke := fault.Protect(func() error { n, err = r.Reader.Read(p); return nil })
	if broke == nil {
		return n, err
	}
	r.shell.broke.Store(broke.(*fault.PanicError))
	_ = r.shell.close()
	return 0, broke
}

type guardedPipe struct{ io.WriteCloser }

func (w guardedPipe) Write(p []byte) (n int, err error) {
	err = fault.Protect(func() (err error) { n, err = w.WriteCloser.Write(p); return err })
	return n, err
}

func (w guardedPipe) Close() error { return fault.Protect(w.WriteCloser.Close) }
