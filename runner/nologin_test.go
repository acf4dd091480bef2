package runner_test

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// nologin is a dialer to accounts without a shell.
type nologin struct{ local.Dialer }

func (d nologin) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c, err := d.Dialer.Dial(ctx, h)
	return nologinConn{c}, err
}

type nologinConn struct{ transport.Conn }

func (nologinConn) Shell(context.Context) (*transport.Shell, error) {
	_, input := io.Pipe()
	return &transport.Shell{
		Stdin:  input,
		Stdout: strings.NewReader("This account is currently not available.\n"),
		Stderr: strings.NewReader(""),
		Wait:   func() error { return &transport.ExitError{Status: 1} },
		Close:  input.Close,
	}, nil
}

// If the login shell prints a message instead of starting sh, that is shown.
func TestAccountWithoutShell(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	var got runner.ExecResult
	err := l.exec(t.Context(), runner.Options{Dialers: via(nologin{})}, "true", func(r runner.ExecResult) { got = r })
	if err != nil || got.Err == nil || !strings.Contains(got.Err.Error(), "This account is currently not available.") || !strings.Contains(runner.Hint(got.Err), "nologin") {
		t.Errorf("%v: %v, hint %q", err, got.Err, runner.Hint(got.Err))
	}
}
