package session

import (
	"context"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

// brokenConn is a connection, and its shell, all of whose calls misbehave in one way.
type brokenConn struct {
	transport.Conn
	misbehave func() error
}

func (c brokenConn) Dial(context.Context, inventory.Host) (transport.Conn, error) { return c, nil }
func (c brokenConn) Read([]byte) (int, error)                                     { return 0, c.misbehave() }
func (c brokenConn) Write([]byte) (int, error)                                    { return 0, c.misbehave() }
func (c brokenConn) Close() error                                                 { return c.misbehave() }

func (c brokenConn) Shell(context.Context) (*transport.Shell, error) {
	return &transport.Shell{Stdin: c, Stdout: c, Stderr: c, Wait: func() error { time.Sleep(time.Hour); return nil }, Close: c.misbehave}, nil
}

func (r *trial) useBroken(misbehave func() error) {
	m := NewManager(Config{Dialer: brokenConn{misbehave: misbehave}, Events: r.cfg.Events, DialTimeout: r.cfg.DialTimeout})
	r.t.Cleanup(m.Close)
	r.Session = m.Session(web(""))
}

func TestTransportCannotCrashOrHangTheRun(t *testing.T) {
	for name, setUp := range map[string]func(*trial){
		"dialing":          func(r *trial) { r.fake.dialErrors = []error{errPanics} },
		"starting a shell": func(r *trial) { r.fake.shellErrors = []error{errPanics} },
		"uploading":        func(r *trial) { r.fake.uploadErrors = []error{errPanics} },
	} {
		rule(t, "a panic while "+name, func(r *trial) {
			setUp(r)
			got := r.send(r.uploading("text", probe(1, "")))
			r.equal(got+" is a panic", fault.Is[*fault.PanicError](r.err), true)
		})
	}
	rule(t, "a panic while reading", func(r *trial) {
		r.useBroken(func() error { panic("bug") })
		got := r.send(Batch{})
		r.equal(got+" is a panic", fault.Is[*fault.PanicError](r.err), true)
		r.wantElapsed(10)
	})
	rule(t, "calls that do not return", func(r *trial) {
		r.useBroken(func() error { time.Sleep(time.Hour); return nil })
		r.send(Batch{})
		r.equal("silent", fault.Is[*fault.SilentError](r.err), true)
		r.wantElapsed(15 + 10 + 10) // for the greeting, closing the connection, and the shell's status
	})
}
