package sshx

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/crypto/ssh"
)

// session opens a channel for one program. An sshd that grants no more of them
// on this connection is asked on another, which ends with its last program.
func (c *client) session(ctx context.Context) (ssh.Channel, *exit, error) {
	channel, requests, err := c.open(ctx)
	if err == nil {
		c.granted.Store(true)
		return channel, follow(requests, c.lost), nil
	}
	if !errors.As(err, new(*ssh.OpenChannelError)) {
		return nil, nil, fmt.Errorf("open a session: %w", err)
	}
	if c.another == nil || !c.granted.Load() { // it would refuse the first one there, too
		return nil, nil, &sessionError{refused: err}
	}
	channel, exit, err2 := c.spareSession(ctx)
	if err2 != nil {
		return nil, nil, &sessionError{err, err2}
	}
	return channel, exit, nil
}

// spare is a further connection, which has the sessions that a client was refused. Those that it is
// refused itself go to its own spare, so there are no more logins than MaxSessions demands.
type spare struct {
	*client
	users int // guarded by the first client's spareMu
}

func (c *client) spareSession(ctx context.Context) (ssh.Channel, *exit, error) {
	select {
	case c.dialing <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, context.Cause(ctx)
	}
	dialed := sync.OnceFunc(func() { <-c.dialing })
	defer dialed()
	s := c.joinSpare()
	if s != nil {
		dialed()
	} else { // the others wait until it has granted a session
		another, err := c.another(ctx)
		if err != nil {
			return nil, nil, err
		}
		another.another, s = c.another, &spare{client: another, users: 1}
	}
	channel, exit, err := s.session(ctx)
	if err != nil {
		c.leaveSpare(s)
		return nil, nil, err
	}
	c.spareMu.Lock()
	c.spare = s
	c.spareMu.Unlock()
	go func() {
		select {
		case <-exit.closed:
		case <-c.ended:
		}
		c.leaveSpare(s)
	}()
	return channel, exit, nil
}

// joinSpare returns nil unless there is a spare connection that works.
func (c *client) joinSpare() *spare {
	c.spareMu.Lock()
	defer c.spareMu.Unlock()
	s := c.spare
	if s == nil || s.users == 0 {
		return nil
	}
	select {
	case <-s.ended:
		return nil
	default:
		s.users++
		return s
	}
}

func (c *client) leaveSpare(s *spare) {
	c.spareMu.Lock()
	s.users--
	unused := s.users == 0
	c.spareMu.Unlock()
	if unused {
		_ = s.Close()
	}
}

// uploadSession is an [upload.Opener].
func (c *client) uploadSession(ctx context.Context) (ssh.Channel, func() error, error) {
	channel, exit, err := c.session(ctx)
	return channel, func() error { return exit.wait(c.host.Name) }, err
}

// sessionError is an sshd that does not grant a session.
type sessionError struct {
	refused error
	another error // why a second connection did not help; nil if it was not tried
}

func (e *sessionError) Error() string {
	if e.another == nil {
		return fmt.Sprintf("the host's sshd refused a session: %v", e.refused)
	}
	return fmt.Sprintf("the host's sshd refused a second session, and a second connection failed: %v", e.another)
}

func (e *sessionError) Unwrap() []error { return []error{e.refused, e.another} }

// Hint names the setting.
func (e *sessionError) Hint() string {
	return "raise MaxSessions in the host's sshd_config(5); the default is 10"
}

// open opens a session on this connection, within the bounds of the context and
// the connection: package ssh waits for ever if the connection ends between its
// question and the answer.
func (c *client) open(ctx context.Context) (ssh.Channel, <-chan *ssh.Request, error) {
	type answer struct {
		channel  ssh.Channel
		requests <-chan *ssh.Request
		err      error
	}
	answers := make(chan answer, 1)
	go func() {
		channel, requests, err := c.OpenChannel("session", nil)
		answers <- answer{channel, requests, err}
	}()
	select {
	case a := <-answers:
		return a.channel, a.requests, a.err
	case <-c.ended:
		return nil, nil, errEnded
	case <-ctx.Done():
		go func() {
			if late := <-answers; late.err == nil {
				go ssh.DiscardRequests(late.requests)
				_ = late.channel.Close()
			}
		}()
		return nil, nil, context.Cause(ctx)
	}
}
