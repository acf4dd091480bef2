package runner_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
)

type rejectingDialer struct{ err error }

func (d rejectingDialer) Dial(_ context.Context, h inventory.Host) (transport.Conn, error) {
	return nil, &transport.UnreachableError{Host: h.Name, Err: d.err}
}

func TestAwaitBootRetriesOnlyWhatMayPass(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		policy  recipes.Unreachable
		err     error
		retried bool
	}{
		{recipes.AwaitBoot(time.Hour), transport.ErrLoginRefused, false},
		{recipes.AwaitBoot(time.Hour), &transport.HostKeyError{Host: "a"}, false},
		{recipes.AwaitBoot(time.Hour), errors.New("still booting"), true},
		{recipes.AwaitUnreachable(time.Hour), transport.ErrLoginRefused, true},
	} {
		l := newLab(t, "a")
		st := ailing(l, "work", "")
		st.Unreachable = c.policy
		ctx, cancel := context.WithCancel(t.Context())
		opts := runner.Options{Dialers: via(rejectingDialer{c.err}), Reporter: report.Func(func(e report.Event) {
			if e.Kind == report.Progress && e.Line != "" {
				cancel()
			}
		})}
		_, err := l.apply(ctx, opts, playOf(st))
		if retried := ctx.Err() != nil; err == nil || retried != c.retried {
			t.Errorf("%v: retried %t, error %v", c.err, retried, err)
		}
		cancel()
	}
}
