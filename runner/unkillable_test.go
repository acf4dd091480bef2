package runner_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// single is a dialer to hosts that grant one shell.
type single struct{ local.Dialer }

func (d single) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c, err := d.Dialer.Dial(ctx, h)
	return &singleConn{Conn: c}, err
}

type singleConn struct {
	transport.Conn
	granted atomic.Bool
}

func (c *singleConn) Shell(ctx context.Context) (*transport.Shell, error) {
	if c.granted.Swap(true) {
		return nil, errors.New("one shell is enough")
	}
	return c.Conn.Shell(ctx)
}

// A script that could not be killed is not reported as killed.
func TestScriptThatCannotBeEnded(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	opts := runner.Options{Dialers: via(single{}), TaskTimeout: 100 * time.Millisecond}
	opts.GiveUpOnScriptsAfter(time.Millisecond)
	var got runner.ExecResult
	err := l.exec(t.Context(), opts, "sleep 600", func(r runner.ExecResult) { got = r })
	var late *runner.TimeoutError
	if err != nil || !errors.As(got.Err, &late) || !late.Running || !strings.Contains(late.Error(), "may still be running") {
		t.Errorf("%v: %+v", err, got)
	}
}

func TestInterruptedStepThatCannotBeEnded(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for ctx.Err() == nil {
			if _, err := os.Stat(l.path("a", "begun")); err == nil {
				cancel()
			}
			time.Sleep(10 * time.Millisecond)
		}
	}()
	rec := &record{}
	opts := runner.Options{Dialers: via(single{}), Reporter: rec}
	opts.GiveUpOnScriptsAfter(time.Millisecond)
	_, err := l.apply(ctx, opts, playOf(l.stage("s", func(h *recipes.Host) {
		h.Do(cell{Path: l.path("a", "x"), Want: "1", Do: "echo >" + sh.Word(l.path("a", "begun")) + "; sleep 600"})
	})))
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	for _, e := range rec.events {
		if e.Kind == report.Warning && strings.Contains(e.Warning, "a: a script could not be killed") {
			return
		}
	}
	t.Error("no warning")
}
