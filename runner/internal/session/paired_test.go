package session

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// localTask is probed by a real script on the control node.
type localTask struct{ task }

func (t localTask) Probe() sh.Script { return sh.Script(t.task) }

func paired(script string) Probe {
	return Probe{ID: 5, Task: localTask{task(script)}, Step: &program.Step{Probing: program.Probing{Paired: true}}}
}

func pairedChain(script string) Batch {
	b := notifying(chain(paired("")))
	b.Chain[0].Change.Steps[0].Do, b.Then = sh.Script(script), []Probe{probe(6, "later")}
	return b
}

func TestPairedTaskRunsOnTheControlNode(t *testing.T) {
	rule(t, "its probe needs the host only for the lock and for other tasks", func(r *trial) {
		r.SetLock(Lock{Take: true})
		r.want(probes(paired("echo here")), "probe 5 here", "dial, 1 lock")
		r.want(probes(paired("exit 1")), "probe 5 "+failure("probe", ""), "")
		r.equal("round trips", r.Status().Trips, 1)
		r.want(probes(paired("echo here"), probe(1, "a")), "probe 1, probe 5 here", "1 a")
		r.want(Batch{Probes: []Probe{paired("echo here")}, Scripts: scripts("crash").Scripts}, crashed, "1 crash")
	})
	rule(t, "the host records its handlers first", func(r *trial) {
		r.want(pairedChain("echo here"), "apply 5 here, stale 1, probe 6", "dial, 1 notify, 1 later")
		r.wantSent(1, "echo here", 0)
		r.fake.diskFull = 1
		r.want(pairedChain("echo here"), "stale 0, probe 6", "1 notify, 1 later")
	})
	rule(t, "in the session's own account", func(r *trial) {
		b := pairedChain("echo here")
		b.Chain[0].Login = login("bob")
		r.want(b, "apply 5 here, stale 1", "dial, 1 notify, sudo bob")
	})
	rule(t, "it does not start if the host is lost by then", func(r *trial) {
		r.fake.exitsAt = "_m done"
		r.want(pairedChain("echo here"), crashed+": out of memory", "dial, 1 notify")
	})
}

func TestPairedScriptReachesTheHostAsThroughSSH(t *testing.T) {
	remotely := func(text string) Batch {
		return probes(paired(fmt.Sprintf(`printf '%%s\0input\n' '%s' >&4; exec 4>&-; cat <&3; read -r status <&5; exit $status`, command(text))))
	}
	rule(t, "with input, output, errors and status", func(r *trial) {
		r.want(remotely("echo output"), "probe 5 input\noutput", "dial, 2 echo output")
		r.cfg.Events.Mask.Add(sh.NewSecret("swordfish"))
		r.equal("results", r.send(remotely("warn swordfish; exit 1")), "probe 5 input "+failure("probe", r.cfg.Events.Mask.Text("swordfish")))
	})
	rule(t, "without a shell, the status is 255", func(r *trial) {
		r.fake.shellErrors = []error{nil, errDown}
		r.equal("results", r.send(remotely("a")), fmt.Sprintf("probe 5 (%v)", &fault.ScriptError{What: "probe", Status: 255, Stderr: "no route"}))
	})
	equal(t, "shell of a plain rsync", interpreter("rsync --server"), sh.Script("sh"))
	equal(t, "another command gets the user's shell", strings.Contains(string(interpreter("cd a && rsync --server")), "SHELL"), true)
}

// A process does not run on the clock of package synctest. This one waits for the host, and under load
// it may not even start in time.
func TestPairedScriptEndsWithItsTimeoutOrTheRun(t *testing.T) {
	s, p := &shell{cfg: &Config{Events: &event.Emitter{}}}, Probe{Timeout: 50 * time.Millisecond}
	got := s.runPaired(t.Context(), p, Applied, "read -r status <&5; exit $status")
	if !got.TimedOut() && !errors.Is(got.Err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a timeout", got.Err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	equal(t, "canceled", s.runPaired(ctx, p, Applied, ":").Err, context.Canceled)
}
