package pool

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// patience is how long a connection may take to open or to end a shell before the pool
// gives it up.
const patience = 3 * time.Second

// lease is one run's use of a connection.
type lease struct {
	pool  *Pool
	login *login

	mu     sync.Mutex
	first  *transport.Shell // opened by works, and not handed out yet
	shells []*transport.Shell
	doubts int // calls that are in progress or have failed
	closed bool
}

// works tests an idle connection by opening the shell that the run needs anyway.
func (l *lease) works(ctx context.Context) bool {
	limit := patience
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2) // leave time for a new login
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var err error
	l.first, err = l.Shell(ctx)
	return err == nil
}

// use makes a call on the connection, which is not kept unless the call succeeds.
func (l *lease) use(call func() error) error {
	l.mu.Lock()
	closed := l.closed
	l.doubts++
	l.mu.Unlock()
	if closed {
		return net.ErrClosed
	}
	err := call()
	if err == nil || errors.Is(err, transport.ErrNoSFTP) {
		l.mu.Lock()
		l.doubts--
		l.mu.Unlock()
	}
	return err
}

func (l *lease) Shell(ctx context.Context) (shell *transport.Shell, err error) {
	err = l.use(func() error {
		l.mu.Lock()
		shell, l.first = l.first, nil
		l.mu.Unlock()
		if shell != nil {
			return nil
		}
		s, err := l.login.conn.Shell(ctx)
		if err != nil {
			return err
		}
		shell = &transport.Shell{Stdin: s.Stdin, Stdout: &output{from: s.Stdout}, Stderr: &output{from: s.Stderr}, Wait: s.Wait, Close: sync.OnceValue(s.Close)}
		l.mu.Lock()
		l.shells = append(l.shells, shell)
		l.mu.Unlock()
		return nil
	})
	return shell, err
}

func (l *lease) Upload(ctx context.Context, body io.Reader) (path string, err error) {
	err = l.use(func() (err error) { path, err = l.login.conn.Upload(ctx, body); return err })
	return path, err
}

// Arrived waits until the host has all that was sent, if the transport can tell.
func (l *lease) Arrived() {
	if c, ok := l.login.conn.(interface{ Arrived() }); ok {
		c.Arrived()
	}
}

// Becoming returns a connection that shares this login, or nil if the transport has none.
func (l *lease) Becoming(b inventory.Become) transport.Conn {
	if c, ok := l.login.conn.(interface {
		Becoming(inventory.Become) transport.Conn
	}); ok {
		return c.Becoming(b)
	}
	return nil
}

// Close ends the run's shells, and returns the connection to the pool if they do end.
func (l *lease) Close() error {
	l.mu.Lock()
	again, sound, shells := l.closed, l.doubts == 0, l.shells
	l.closed = true
	l.mu.Unlock()
	if again || sound && end(shells) && l.pool.keep(l.login) {
		return nil
	}
	return l.login.conn.Close()
}

// end closes the shells, and reports whether their outputs ended in time.
func end(shells []*transport.Shell) bool {
	ended := make(chan bool, 1)
	go func() {
		defer func() { ended <- recover() == nil }() // a transport's panic must not end the program
		for _, s := range shells {
			_ = s.Close()
			_, _ = io.Copy(io.Discard, s.Stdout)
			_, _ = io.Copy(io.Discard, s.Stderr)
		}
	}()
	select {
	case ok := <-ended:
		return ok
	case <-time.After(patience):
		return false
	}
}

// output is a stream that the pool can drain while the run still reads it.
type output struct {
	mu   sync.Mutex
	from io.Reader
}

func (o *output) Read(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.from.Read(p)
}
