package become

import (
	"errors"

	"github.com/hrun-dev/hrun/runner/transport"
)

// unattended wraps a shell for which sudo must not prompt. It does not wait for the
// marks, but strips them from the output as they arrive.
func (s *sudo) unattended(inner *transport.Shell) *transport.Shell {
	stdout := &markReader{from: inner.Stdout, prefix: []byte(s.prefix())}
	stderr := &recorder{from: inner.Stderr}
	return &transport.Shell{
		Stdin:  &input{WriteCloser: inner.Stdin, first: s.question()},
		Stdout: stdout,
		Stderr: stderr,
		Wait: func() error {
			return s.refusal(inner.Wait(), stdout.stage(), stderr.text())
		},
		Close: inner.Close,
	}
}

// refusal explains why the shell ended. An exit while sudo was in control means that
// sudo refused, and an exit before anything ran comes from the login shell. Otherwise
// the shell exited or the connection closed.
func (s *sudo) refusal(end error, at stage, stderr string) error {
	var exit *transport.ExitError
	switch {
	case at == replaced:
		return &transport.BecomeError{User: s.user, Reason: transport.ShellReplaced}
	case at == asking && (end == nil || errors.As(end, &exit)):
		return &transport.BecomeError{User: s.user, Reason: classify(stderr), Stderr: stderr}
	}
	return end
}
