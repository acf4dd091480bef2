package sshx

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"sync"
	"time"
)

// attempts is how often a hop is tried whose sshd hangs up before it says
// anything, as it does with some of its callers when too many are logging in
// (MaxStartups in sshd_config(5)).
const attempts = 8

// turnedAwayHint names both causes, because since OpenSSH 9.8 they look the same.
const turnedAwayHint = "sshd closed the connection before the login. After failed logins, it refuses their address, which may be a bastion's, " +
	"for 15 seconds or more (PerSourcePenalties): wait, or add the address to PerSourcePenaltyExemptList in sshd_config(5). " +
	"Otherwise too many logins are in progress (MaxStartups); its log says which"

// backOff waits before the next attempt, longer each time and never in step
// with others, at most about a second.
func backOff(ctx context.Context, attempt int) error {
	longest := min(50*time.Millisecond<<attempt, time.Second)
	wait := time.NewTimer(longest/2 + rand.N(longest/2))
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// causeOf attributes the error to the context if its cancellation caused it.
func causeOf(ctx context.Context, err error) error {
	cause := context.Cause(ctx)
	switch {
	case cause == nil:
		return err
	case errors.Is(cause, context.DeadlineExceeded):
		return timeoutError{cause}
	}
	return cause
}

// timeoutError rewords "context deadline exceeded".
type timeoutError struct{ error }

func (timeoutError) Error() string { return "timed out" }

func (e timeoutError) Unwrap() error { return e.error }

// greetingLimit is how much of what comes first is kept, in bytes. An sshd
// that refuses says no more than a line.
const greetingLimit = 1 << 10

// greetedConn watches for the line with which an sshd introduces itself
// (RFC 4253, section 4.2). An sshd that has no time may send another line.
type greetedConn struct {
	net.Conn

	mu    sync.Mutex
	first []byte
}

func (c *greetedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	if room := greetingLimit - len(c.first); room > 0 {
		c.first = append(c.first, p[:min(n, room)]...)
	}
	return n, err
}

// greeted reports whether the sshd has introduced itself.
func (c *greetedConn) greeted() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return bytes.HasPrefix(c.first, []byte("SSH-")) || bytes.Contains(c.first, []byte("\nSSH-"))
}
