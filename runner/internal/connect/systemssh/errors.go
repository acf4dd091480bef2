package systemssh

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
)

var errLost = errors.New("the connection broke while the shell was running")

// refusedError is a failure that waiting will not fix.
type refusedError struct{ error }

func (refusedError) Is(target error) bool { return target == transport.ErrLoginRefused }

type timeoutError time.Duration

func (e timeoutError) Error() string      { return "no answer within " + time.Duration(e).String() }
func (timeoutError) Is(target error) bool { return target == context.DeadlineExceeded }

// hostKeyError is a [*transport.HostKeyError] in the words of ssh.
type hostKeyError struct {
	error
	host string
}

func (e hostKeyError) Unwrap() error { return &transport.HostKeyError{Host: e.host} }

// explain returns why a login has failed.
func (l *login) explain(err error) error {
	said := l.shell.messages()
	lines := slices.DeleteFunc(strings.Split(said, "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "Warning: Permanently added")
	})
	last := strings.TrimPrefix(strings.Join(lines[max(0, len(lines)-5):], "; "), "ssh: ")
	target := l.route.target()
	failure := fmt.Errorf("%s: %s", target.program, last)
	switch refusal := l.askpass.refusal.Load(); {
	case err != errLost && last != "":
		return fmt.Errorf("%w (%v)", err, failure)
	case err != errLost:
		return err
	case refusal != nil:
		return *refusal
	case strings.Contains(said, "Host key verification failed"):
		return hostKeyError{failure, target.destination}
	case strings.Contains(said, "System is booting up"):
	case strings.Contains(said, "Permission denied ("), strings.Contains(said, "Too many authentication failures"):
		return refusedError{failure}
	case last == "":
		return errors.Join(errors.New(target.program+" ended before the host answered"), l.shell.exit)
	}
	return failure
}

func unreachable(host string, err error) error {
	hint := "the system's ssh makes this connection: test the same login with ssh -v"
	switch {
	case errors.As(err, new(*transport.UnknownHostError)):
		hint = "verify the key and log in once with ssh, or set StrictHostKeyChecking=accept-new"
	case errors.Is(err, fs.ErrNotExist):
		hint = "correct ssh_executable, or set hrun_ssh_client=builtin"
	}
	return &transport.UnreachableError{Host: host, Hop: host, Err: err, Hint: hint}
}
