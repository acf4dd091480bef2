package sshx

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/crypto/ssh"
)

// session opens a channel for one program. An sshd that grants no more of them
// on this connection is asked on another, which ends with the program.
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
	spare, err2 := c.another(ctx)
	if err2 != nil {
		return nil, nil, &sessionError{err, err2}
	}
	channel, requests, err2 = spare.open(ctx)
	if err2 != nil {
		_ = spare.Close()
		return nil, nil, &sessionError{err, err2}
	}
	exit := follow(requests, spare.lost)
	go func() {
		select {
		case <-exit.closed:
		case <-c.ended:
		}
		_ = spare.Close()
	}()
	return channel, exit, nil
}

// uploadSession is an [upload.Opener].
func (c *client) uploadSession(ctx context.Context) (ssh.Channel, func() error, error) {
	channel, exit, err := c.session(ctx)
	return channel, func() error { return exit.wait(c.host.Name) }, err
}

// sessionError is an sshd that does not grant a session.
type sessionError struct {
	refused error
	another error // why a second connection was no help; nil if it was not tried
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
