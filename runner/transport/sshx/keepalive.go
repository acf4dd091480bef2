package sshx

import (
	"cmp"
	"fmt"
	"net"
	"sync/atomic"
	"time"
)

// missedAnswers is for how many intervals nothing may come over a connection
// before it is given up, unless ServerAliveCountMax is set.
const missedAnswers = 3

func (d *Dialer) keepAlive(h hop) time.Duration {
	return cmp.Or(max(d.KeepAlive, 0), h.settings.Get("serveraliveinterval").Duration(), 15*time.Second)
}

// arrivals is a connection that counts how often something came in.
type arrivals struct {
	net.Conn
	count atomic.Int64
}

func (a *arrivals) Read(p []byte) (int, error) {
	n, err := a.Conn.Read(p)
	if n > 0 {
		a.count.Add(1)
	}
	return n, err
}

// keepAlive asks for an answer at every tick, and ends the connection when
// nothing has come for a while. Whatever comes is an answer: over a slow link
// the question waits behind all that is being sent, and the host acknowledges
// that piece by piece.
func (c *client) keepAlive(tick <-chan time.Time) {
	answered := make(chan struct{}, 1)
	answered <- struct{}{}
	heard, missed := int64(-1), 0
	for {
		select {
		case <-c.ended:
			return
		case <-tick:
		}
		missed++
		if now := c.arrivals.count.Load(); now != heard {
			heard, missed = now, 0
		}
		if missed == c.maxMissed {
			c.silent.Store(true)
			_ = c.Client.Close()
			return
		}
		select {
		case <-answered:
			go c.ask(answered)
		default: // the last question is still open
		}
	}
}

// ask returns when the answer has come, or the connection has ended. Any
// answer will do, also that the question is not understood.
func (c *client) ask(answered chan<- struct{}) {
	if _, _, err := c.SendRequest("keepalive@openssh.com", true, nil); err == nil {
		answered <- struct{}{}
	}
}

// lost is why a program has not said how it ended.
func (c *client) lost() error {
	if c.silent.Load() {
		return fmt.Errorf("no response from the host for %s; closed the connection", time.Duration(c.maxMissed)*c.interval)
	}
	return errLost
}
