package become

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/runner/transport"
)

// unattended wraps a shell for which the program must not prompt. It does not wait for the
// marks, but strips them from the output as they arrive.
func (s *attempt) unattended(inner *transport.Shell) *transport.Shell {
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

// refusal explains why the shell ended. An exit while the program was in control means that
// it refused, and an exit before anything ran comes from the login shell. Otherwise
// the shell exited or the connection closed.
func (s *attempt) refusal(end error, at stage, stderr string) error {
	var exit *transport.ExitError
	switch {
	case at == replaced:
		return s.refused(transport.ShellReplaced, "")
	case at == asking && (end == nil || errors.As(end, &exit)):
		why := classify(stderr)
		triedPAM := why == transport.PasswordNeeded || strings.Contains(stderr, "PAM error") // as sudo-rs says
		if triedPAM && s.method == "" && s.password == "" {
			s.login.Missing(s.become)
		}
		return s.refused(why, stderr)
	}
	return end
}
