package session

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

func TestRebootEndsWithANewBootID(t *testing.T) {
	otherKey := &transport.HostKeyError{Host: "web"}
	failed := func(outcome fault.RebootOutcome, err error) error {
		return &fault.RebootError{Outcome: outcome, Within: 5 * time.Second, Err: err}
	}
	for name, c := range map[string]struct {
		dials    []error
		boot     string
		optional bool
		want     error
		seconds  int
		progress string // the last line
	}{
		"any failure is part of it": {dials: []error{transport.ErrLoginRefused, errDown}, boot: "boot2", seconds: 4, progress: "2s: no route"},
		"an optional one":           {boot: "boot2", optional: true},
		"need not happen":           {boot: "boot1", optional: true},
		"the host stays up":         {boot: "boot1", want: failed(fault.NeverDown, nil), seconds: 5, progress: "4s: it is still up"},
		"it stays down":             {dials: []error{errDown, errHangs}, want: failed(fault.NeverBack, errDown), seconds: 5, progress: "5s: no route"},
		"it has not rebooted":       {dials: []error{errDown}, boot: "boot1", want: failed(fault.SameBoot, nil), seconds: 5, progress: "4s: " + failed(fault.SameBoot, nil).Error()},
		"it has another key":        {dials: []error{otherKey}, boot: "boot2", want: failed(fault.OtherHost, otherKey)},
		"it has no boot ID": {
			want: failed(fault.NeverBack, errors.New("the host does not report its boot ID")), seconds: 5, progress: "4s: the host does not report its boot ID",
		},
	} {
		rule(t, name, func(r *trial) {
			r.given(Batch{})
			r.fake.dialErrors, r.fake.boot = c.dials, c.boot
			var progress string
			rebooted, err := r.AwaitReboot(r.ctx, Reboot{Within: 5 * time.Second, Optional: c.optional, Progress: func(line string) { progress = line }})
			r.equal("error", err, c.want)
			r.equal("rebooted", rebooted, c.want == nil && c.boot == "boot2")
			r.equal("progress", strings.TrimPrefix(progress, "rebooting for "), c.progress)
			r.wantElapsed(c.seconds)
		})
	}
	rule(t, "a silent shell does not use up the time, and the run may be canceled", func(r *trial) {
		r.fake.hangsAt = "hello"
		_, err := r.AwaitReboot(r.ctx, Reboot{Within: time.Hour, Progress: func(string) { r.cancel() }})
		r.equal("error", err, context.Canceled)
		r.wantElapsed(15)
	})
	rule(t, "it drops all accounts, forgives a stall, and keeps its connection", func(r *trial) {
		r.given(Batch{})
		r.Redirect(web("root"))
		r.fake.hangsAt = "_m done"
		r.send(Batch{})
		r.fake.hangsAt, r.fake.boot, r.fake.log = "", "boot2", nil
		_, err := r.AwaitReboot(r.ctx, Reboot{Within: time.Hour})
		r.equal("error", err, nil)
		r.want(scripts("a"), "run 0", "1 closed, hang up, dial, sudo root, 4 closed, sudo root, 5 a")
	})
}
