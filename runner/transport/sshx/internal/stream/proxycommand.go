package stream

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/localos/input"
)

const (
	proxyGrace  = 5 * time.Second       // for a ProxyCommand to exit after it has hung up
	proxyLinger = 50 * time.Millisecond // the same if hrun hangs up; some, such as nc, never exit
	stderrLimit = 2 << 10               // bytes of its messages that are kept
)

// proxy is a running ProxyCommand.
type proxy struct {
	process *input.Process
	stderr  tail
}

// startProxy starts a command. It starts with SIGINT ignored: after Ctrl-C, hrun needs the
// connection to stop the scripts on the host.
func startProxy(command string, stdin, stdout *os.File) (p *proxy, err error) {
	p = &proxy{}
	cmd := exec.Command("/bin/sh", "-c", `trap '' INT; exec "$0" -c "$1"`, sshconfig.Shell(), "exec "+command)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, stdout, &p.stderr
	cmd.WaitDelay = time.Second / 2 // a ControlPersist master may keep stderr open
	p.process, err = input.Start(cmd)
	return p, err
}

// stop ends the command, and returns its exit status and messages, if there are any.
func (p *proxy) stop(grace time.Duration) string {
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	defer cancel()
	if exit, ok := errors.AsType[*exec.ExitError](p.process.Wait(ctx)); ok {
		return strings.TrimSuffix(exit.Error()+": "+p.stderr.String(), ": ")
	}
	return p.stderr.String()
}

// WithOutcome adds the result of [ProxyOutcome] to an error.
func WithOutcome(err error, outcome string) error {
	if outcome == "" {
		return err
	}
	return &ProxyError{err, outcome}
}

// ProxyError is a failed connection whose ProxyCommand has reported something.
type ProxyError struct {
	err     error
	outcome string
}

func (e *ProxyError) Error() string {
	if Dropped(e.err) {
		return "ProxyCommand: " + e.outcome
	}
	return fmt.Sprintf("%v (ProxyCommand: %s)", e.err, e.outcome)
}

func (e *ProxyError) Unwrap() error { return e.err }

// ProxyOutcome ends the ProxyCommand of a connection, and returns its exit status and
// messages. It returns "" if there are none, or if the connection is not from [DialProxy].
func ProxyOutcome(conn net.Conn) string {
	if c, ok := conn.(*proxyConn); ok {
		return c.stop()
	}
	return ""
}

// proxyConn is a connection over the standard streams of a ProxyCommand.
type proxyConn struct {
	from, to *os.File
	hungUp   atomic.Bool
	stop     func() string
}

// DialProxy starts a ProxyCommand, and returns a connection over its standard streams.
func DialProxy(command string) (net.Conn, error) {
	stdin, to, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	from, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, to.Close())
	}
	defer stdout.Close()
	p, err := startProxy(command, stdin, stdout)
	if err != nil {
		return nil, errors.Join(err, to.Close(), from.Close())
	}
	c := &proxyConn{from: from, to: to}
	c.stop = sync.OnceValue(func() string {
		if c.hungUp.Load() {
			return p.stop(proxyGrace)
		}
		return p.stop(proxyLinger)
	})
	return c, nil
}

func (c *proxyConn) Read(p []byte) (int, error)  { return c.note(c.from.Read(p)) }
func (c *proxyConn) Write(p []byte) (int, error) { return c.note(c.to.Write(p)) }

func (c *proxyConn) note(n int, err error) (int, error) {
	if Dropped(err) {
		c.hungUp.Store(true)
	}
	return n, err
}

// Close returns once the command has ended. It may be called more than once.
func (c *proxyConn) Close() error {
	_, _ = c.to.Close(), c.from.Close()
	c.stop()
	return nil
}

func (c *proxyConn) LocalAddr() net.Addr                { return &net.TCPAddr{} }
func (c *proxyConn) RemoteAddr() net.Addr               { return &net.TCPAddr{} }
func (c *proxyConn) SetReadDeadline(t time.Time) error  { return c.from.SetReadDeadline(t) }
func (c *proxyConn) SetWriteDeadline(t time.Time) error { return c.to.SetWriteDeadline(t) }

func (c *proxyConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// tail keeps the end of what is written to it.
type tail struct {
	mu   sync.Mutex
	text []byte
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p...)
	t.text = t.text[max(0, len(t.text)-stderrLimit):]
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.TrimSpace(strings.ReplaceAll(string(t.text), "\r", ""))
}
