package session

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

func TestFullStateDirectoryIsReplacedWithAWarning(t *testing.T) {
	const full = "web: cannot write to the state directory (No space); "
	for name, c := range map[string]struct {
		second   reply
		warnings []string
	}{
		"a spare one":    {reply{lockSpare, "8:1\n/run/spare", "No space"}, []string{full + "the lock and pending handlers are kept in /run/spare, and may not survive a reboot"}},
		"none":           {reply{lockNowhere, "-", "No space"}, []string{full + "no temporary directory has room either, so pending handlers are not recorded, and another run may not be kept out"}},
		"writable again": {reply{lockSpare, "8:1\n/run/spare", ""}, nil},
	} {
		rule(t, name, func(r *trial) {
			r.SetLock(Lock{Take: true})
			r.fake.locks = []reply{{status: lockNoRoom}, c.second}
			r.want(scripts("a"), "run 0", "dial, 1 lock, 1 closed, 2 lock, 2 a")
			r.wantSent(1, "_writable()", 0)
			r.wantSent(2, "_writable()", 1)
			r.wantWarnings(c.warnings...)
		})
	}
}

// failure describes the error of a script that has exited with 1.
func failure(what, stderr string) string {
	return "(" + (&fault.ScriptError{What: what, Status: 1, Stderr: stderr}).Error() + ")"
}

func TestNewShellGetsOneMoreTryAtRecordingAHandler(t *testing.T) {
	records := func() Batch {
		return Batch{Scripts: []Script{{Purpose: Notification, Body: ":", Notify: restart()}, {Purpose: Listing}}}
	}
	unrecorded := "run 0 " + failure(Notification.String(), program.Unrecorded) + ", run 1"
	rule(t, "a chain seems to end before the link", func(r *trial) {
		r.fake.diskFull = 3
		r.want(notifying(chain(probe(1, "a"), probe(2, "b"))), "apply 1, stale 1", "dial, 1 a, 1 notify")
		r.given(probes(probe(2, "b")))
		r.want(notifying(chain(probe(2, "b"))), "apply 2 "+failure("remedy", program.Unrecorded)+", stale 1", "2 notify")
		r.want(notifying(chain(probe(2, "b"))), "stale 0", "2 notify")
	})
	rule(t, "other failures are passed on", func(r *trial) {
		r.equal("a change", r.send(notifying(chain(probe(1, "exit 1")))), "apply 1 "+failure("remedy", "")+", stale 1")
		imitation := probe(2, "warn "+program.Unrecorded+"; exit 1")
		r.equal("one without a handler", r.send(notifying(chain(imitation, probe(3, "")))), "apply 2 "+failure("remedy", program.Unrecorded)+", stale 2")
	})
	rule(t, "a batch that only records is sent again", func(r *trial) {
		r.fake.diskFull = 1
		r.want(records(), "run 0, run 1", "dial, 1 notify, 2 notify, 2 watch")
		r.want(records(), "run 0, run 1", "2 notify")
		r.fake.diskFull = 2
		r.want(records(), unrecorded, "2 notify, 3 notify, 3 watch")
	})
	rule(t, "but not with anything else, or if it is lost", func(r *trial) {
		r.fake.diskFull = 3
		withCommand, withProbe, lost := records(), records(), records()
		withCommand.Scripts[1].Purpose, withProbe.Probes, lost.Scripts[1].Body = Command, []Probe{probe(1, "")}, command("crash")
		r.want(withCommand, unrecorded, "dial, 1 notify")
		r.want(withProbe, "probe 1, "+unrecorded, "1 notify")
		r.want(lost, strings.TrimSuffix(unrecorded, "run 1")+crashed, "1 notify, 1 crash")
	})
}
