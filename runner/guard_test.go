package runner_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// brittle is a transport that panics at one point on one host.
type brittle struct {
	local.Dialer
	host, at string
}

type brittleConn struct {
	transport.Conn
	at string
}

type brittleReader struct{ io.Reader }

func (brittleReader) Read([]byte) (int, error) { panic("reading") }

func (d brittle) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if h.Name != d.host {
		return d.Dialer.Dial(ctx, h)
	}
	if d.at == "dial" {
		panic("dialling")
	}
	conn, err := d.Dialer.Dial(ctx, h)
	return brittleConn{conn, d.at}, err
}

func (c brittleConn) Shell(ctx context.Context) (*transport.Shell, error) {
	if c.at == "shell" {
		panic("starting")
	}
	shell, err := c.Conn.Shell(ctx)
	if err == nil && c.at == "read" {
		shell.Stderr = brittleReader{shell.Stderr}
	}
	return shell, err
}

func (c brittleConn) Close() error {
	err := c.Conn.Close()
	if c.at == "close" {
		panic("closing")
	}
	return err
}

func TestPanicOfATransportFailsItsHostAlone(t *testing.T) {
	for at, fails := range map[string]bool{"dial": true, "shell": true, "read": true, "close": false} {
		t.Run(at, func(t *testing.T) {
			l := newLab(t, "a", "b")
			s := l.stage("s", func(h *recipes.Host) { h.Do(cell{Path: l.path(h.Name, "x"), Want: "1"}) })
			opts := runner.Options{Dialers: via(brittle{host: "a", at: at})}
			sum, err := l.apply(t.Context(), opts, playOf(s))
			var broke *runner.PanicError
			if errors.As(err, &broke) != fails || sum.Hosts["a"].Unreachable != fails || sum.Hosts["b"].Changed != 1 {
				t.Errorf("%v, %+v", err, sum)
			}
		})
	}
}

func TestRunOutlivesItsReporter(t *testing.T) {
	l := newLab(t, "a", "b")
	s := l.stage("s", func(h *recipes.Host) { h.Do(cell{Path: l.path(h.Name, "x"), Want: "1"}) })
	told := 0
	opts := runner.Options{Reporter: report.Func(func(report.Event) { told++; panic("telling") })}
	sum, err := l.apply(t.Context(), opts, playOf(s))
	var broke *runner.PanicError
	if !errors.As(err, &broke) || broke.Value != "telling" || told != 1 || sum.Hosts["a"].Changed+sum.Hosts["b"].Changed != 2 {
		t.Errorf("%v, %+v, told %d times", err, sum, told)
	}
	results := 0
	err = l.exec(t.Context(), opts, "true", func(runner.ExecResult) { results++; panic("taking") })
	if !errors.As(err, &broke) || broke.Value != "taking" || results != 1 {
		t.Errorf("%v after %d results", err, results)
	}
}

func TestPanicOfAReporterIsMasked(t *testing.T) {
	t.Parallel()
	c := runner.New(clientHosts(t, "a"), runner.Options{
		Conceal: []sh.Secret{sh.NewSecret("hunter22")}, Reporter: report.Func(func(report.Event) { panic("token hunter22") }),
	})
	if _, err := c.Exec(t.Context(), "a", "true"); err == nil || !strings.Contains(err.Error(), "panic: token (secret)") {
		t.Errorf("got %v", err)
	}
}
