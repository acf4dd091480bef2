package converge_test

import (
	"io"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestFailedTaskIsTriedAgain(t *testing.T) {
	play(t, []scenario{{
		rule:    "by default there is one try",
		work:    steps{differs("a")},
		on:      incidents{"apply a": {fails}},
		trips:   "probe a | apply a",
		results: "a failed",
		err:     "...boom",
	}, {
		rule:    "each try starts with a new probe",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {fails}},
		trips:   "probe a | apply a | probe a | apply a",
		results: "a changed",
		shows:   fields{"a.Tries": 2},
		took:    time.Second,
	}, {
		rule:    "the run may set the number of tries",
		config:  converge.Config{Tries: 3},
		work:    steps{differs("a")},
		on:      incidents{"apply a": always(fails)},
		results: "a failed",
		err:     "...boom",
		shows:   fields{"a.Tries": 3},
		took:    3 * time.Second,
	}, {
		rule:    "the task's own number comes first",
		config:  converge.Config{Tries: 3},
		work:    steps{differs("a", tries(1))},
		on:      incidents{"apply a": {fails}},
		results: "a failed",
		err:     "...boom",
	}, {
		rule:    "the pause doubles up to a minute",
		work:    steps{differs("a", tries(5), func(s *program.Step) { s.Delay = 20 * time.Second })},
		on:      incidents{"apply a": times(4, fails)},
		results: "a changed",
		took:    (20 + 40 + 60 + 60) * time.Second,
	}, {
		rule:    "a longer delay stays as it is",
		work:    steps{differs("a", tries(3), func(s *program.Step) { s.Delay = time.Hour })},
		on:      incidents{"apply a": times(2, fails)},
		results: "a changed",
		took:    2 * time.Hour,
	}, {
		rule:    "a failed try that has done the work counts as the change",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {both(fails, takesEffect)}},
		trips:   "probe a | apply a | probe a",
		results: "a changed",
		took:    time.Second,
	}, {
		rule:    "the diff is that of the first try",
		work:    steps{differs("a", tries(3))},
		on:      incidents{"apply a": {both(fails, sets("a", "half")), fails}},
		results: "a changed",
		shows:   fields{"a.Steps.0.Was": "old"},
		took:    3 * time.Second,
	}, {
		rule:    "a failed probe is repeated, and is no change",
		work:    steps{inSync("a", tries(2))},
		on:      incidents{"probe a": {fails}},
		trips:   "probe a | probe a",
		results: "a ok",
		took:    time.Second,
	}, {
		rule:    "a change without effect is repeated",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {hasNoEffect}},
		results: "a changed",
		took:    time.Second,
	}, {
		rule:    "an error of the plan would only recur",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"probe a": {prints("missing")}},
		trips:   "probe a",
		results: "a failed",
		err:     "...missing",
	}, {
		rule:    "a failed upload is repeated",
		work:    steps{differs("a", uploads, tries(2))},
		on:      incidents{"upload": {endsWith(&fault.UploadError{Err: io.ErrShortWrite})}},
		trips:   "probe a | ping | probe a | apply a",
		results: "a changed",
		took:    time.Second,
	}, {
		rule:    "that of a file which has changed is not",
		work:    steps{differs("a", uploads, tries(2))},
		on:      incidents{"upload": {endsWith(&fault.UploadError{Err: &fault.ChangedFileError{}})}},
		results: "a failed",
		err:     "...has changed since...",
	}, {
		rule:    "an upload that fails with the connection costs no try",
		work:    steps{differs("a", uploads)},
		on:      incidents{"upload": {endsWith(io.EOF)}, "send": {works, disconnects}},
		results: "a changed",
	}, {
		rule: "canceling the run ends the pause",
		work: steps{differs("a", tries(2))},
		on:   incidents{"apply a": {fails}},
		run: func(w *world) {
			time.AfterFunc(time.Second/2, w.cancel)
			w.stage()
		},
		trips:   "probe a | apply a",
		results: "a failed",
		err:     "...boom",
	}})
}

func TestScriptIsNotRepeatedWhileItMayStillRun(t *testing.T) {
	play(t, []scenario{{
		rule:    "one that was killed is repeated",
		work:    steps{script("a", tries(2))},
		on:      incidents{"apply a": {hangs}},
		trips:   "probe a | apply a | probe a | apply a",
		results: "a changed",
		took:    61 * time.Second,
	}, {
		rule:    "one that could not be killed is not",
		work:    steps{script("a", tries(2))},
		on:      incidents{"apply a": {cannotBeKilled}},
		trips:   "probe a | apply a",
		results: "a failed",
		err:     "...a: ...1m...",
		took:    time.Minute,
	}, {
		rule:    "a change with a probe is repeated even then",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {cannotBeKilled}},
		results: "a changed",
		took:    61 * time.Second,
	}})
}

func TestLostConnectionIsReplacedIfThatIsSafe(t *testing.T) {
	play(t, []scenario{{
		rule:    "all probes are repeated",
		work:    steps{inSync("a"), inSync("b")},
		on:      incidents{"probe b": {disconnects}},
		trips:   "probe a b | probe a b",
		results: "a ok, b ok",
	}, {
		rule:    "three losses in a row are allowed, and each result restarts that count",
		work:    steps{inSync("a"), differs("b")},
		on:      incidents{"probe a": times(3, disconnects), "guard b": times(3, disconnects)},
		results: "a ok, b changed",
	}, {
		rule:    "the fourth fails the host",
		work:    steps{inSync("a")},
		on:      incidents{"probe a": times(4, disconnects)},
		results: "host lost, a skipped",
		err:     "...connection reset",
		shows:   fields{"web1.Unreachable": true},
	}, {
		rule:    "a change that was under way fails",
		work:    steps{differs("a"), inSync("b"), differs("c"), differs("d")},
		on:      incidents{"apply c": {disconnects}},
		results: "a changed, b ok, c failed, host lost, d skipped",
		err:     "...connection reset",
		shows:   fields{"c.Err": "the connection broke; the change may be incomplete", "c.Tries": 1},
	}, {
		rule:    "with a try left, it is probed again",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {both(disconnects, takesEffect)}},
		trips:   "probe a | apply a | probe a",
		results: "a changed",
		shows:   fields{"a.Steps.0.Was": "old"},
		took:    time.Second,
	}, {
		rule:    "waiting needs no further try",
		work:    steps{differs("a", waits)},
		on:      incidents{"apply a": {disconnects}},
		trips:   "probe a | apply a | probe a | apply a",
		results: "a ok",
	}, {
		rule:    "no script of the chain is repeated, since any may have run",
		config:  converge.Config{Tries: 3},
		work:    steps{script("a"), script("b"), script("c"), differs("d")},
		on:      incidents{"apply b": {disconnects}},
		trips:   "probe a b c d | apply a b",
		results: "a changed, b failed, c failed, host lost, d skipped",
		err:     "...connection reset",
		shows:   fields{"b.Err": "...not known whether the script has run..."},
	}, {
		rule:    "a script that has finished is no obstacle",
		work:    steps{script("a"), differs("b")},
		on:      incidents{"guard b": {disconnects}},
		trips:   "probe a b | apply a, stale b | probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "nor is one that was never sent",
		work:    steps{script("a")},
		on:      incidents{"send": {works, wasClosed}},
		trips:   "probe a | no answer | probe a | apply a",
		results: "a changed",
	}, {
		rule:    "nor is one before which the chain has ended",
		work:    steps{script("a")},
		on:      incidents{"guard a": {fails}, "probe a": {works, disconnects}},
		trips:   "probe a | stale a, probe a | probe a | apply a",
		results: "a changed",
	}, {
		rule:    "an earlier failure of the chain remains the host's error",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"verify a": {prints("wrong")}, "apply b": {disconnects}},
		results: "a failed, b failed",
		err:     "web1: main: a: ...",
	}, {
		rule:    "a task that waits for its next try fails with its own error",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"apply a": {hangs}, "connect": {works, disconnects}},
		results: "a failed, host lost",
		err:     "...connection reset",
		shows:   fields{"a.Err": "...1m..."},
		took:    61 * time.Second,
	}, {
		rule:    "a shell that answers out of order is not replaced",
		work:    steps{inSync("a")},
		on:      incidents{"send": {hostError(true, &wire.DisorderError{})}},
		results: "host lost, a skipped",
		err:     "...out of order...",
	}, {
		rule:    "nor is one that has stalled",
		work:    steps{inSync("a")},
		on:      incidents{"send": {hostError(true, &fault.StalledError{})}},
		results: "host lost, a skipped",
		err:     "web1...",
	}, {
		rule:    "a canceled run reports the change that it has interrupted",
		work:    steps{differs("a", tries(2)), differs("b")},
		on:      incidents{"apply a": {isCanceled}},
		results: "a failed, b skipped",
		err:     "context canceled",
		shows:   fields{"a.Err": "interrupted; ..."},
	}, {
		rule:    "it also reports each script that the host has got",
		work:    steps{script("a"), script("b")},
		on:      incidents{"apply a": {isCanceled}},
		results: "a failed, b failed",
		err:     "context canceled",
		shows:   fields{"b.Err": "interrupted; ..."},
	}, {
		rule:    "it starts no change",
		work:    steps{differs("a")},
		on:      incidents{"probe a": {func(a *action) { a.session.lab.cancel() }}},
		trips:   "probe a",
		results: "a skipped",
		err:     "context canceled",
	}, {
		rule: "the host's error names the task, and the run counts as having changed something",
		work: steps{differs("a")},
		on:   incidents{"apply a": {disconnects}},
		run: func(w *world) {
			w.stage()
			w.expect("task", w.host("web1").Outcome.Errors()[0].(*fault.HostError).Task, "a")
			w.expect("changed", w.fleet.Changed(), true)
		},
		results: "a failed, host lost",
		err:     "...connection reset",
	}, {
		rule:    "a guard that hangs leaves no doubt about later scripts",
		work:    steps{script("a"), inSync("b", tries(2)), script("c")},
		on:      incidents{"guard b": {hangs}},
		results: "a changed, b ok, c changed",
		took:    61 * time.Second,
	}})
}

func TestRebootIsAwaitedAndVerified(t *testing.T) {
	play(t, []scenario{{
		rule:    "all is probed again once the host is back",
		work:    steps{differs("a", reboots), inSync("b")},
		on:      incidents{"apply a": {both(disconnects, takesEffect)}},
		trips:   "probe a b | apply a | await reboot | probe a b",
		results: "a changed, b ok",
	}, {
		rule:    "a reboot that has not helped is not repeated",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {disconnects}},
		trips:   "probe a | apply a | await reboot | probe a",
		results: "a failed",
		err:     "...still...",
	}, {
		rule:    "with a try left, it is",
		work:    steps{differs("a", reboots, tries(2))},
		on:      incidents{"apply a": {disconnects}},
		results: "a changed",
		took:    time.Second,
	}, {
		rule:    "a host that does not come back fails the task",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {disconnects}, "await reboot": {endsWith(&fault.RebootError{Err: io.EOF})}},
		results: "a failed",
		err:     "web1: main: a: ...",
	}, {
		rule:    "a failed script means that the host has not gone down",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {fails}},
		results: "a failed",
		err:     "...did not shut down...boom",
	}, {
		rule:    "a wait needs no reboot for three lost connections",
		work:    steps{differs("a", reboots, waits)},
		on:      incidents{"apply a": times(3, disconnects)},
		results: "a ok",
	}, {
		rule:    "for the fourth it does",
		work:    steps{differs("a", reboots, waits)},
		on:      incidents{"apply a": times(4, disconnects)},
		results: "a failed",
		err:     "...still...",
	}, {
		rule:    "a script that hangs is not waited for again",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {hangs}},
		trips:   "probe a | apply a",
		results: "a failed",
		err:     "web1: main: a: script ...1m...",
		took:    time.Minute,
	}, {
		rule:    "a wait that fails has its own error",
		work:    steps{differs("a", reboots, waits)},
		on:      incidents{"apply a": {fails}},
		results: "a failed",
		err:     "web1: main: a: script exited...",
	}, {
		rule:    "a canceled run does not wait",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {isCanceled}},
		trips:   "probe a | apply a",
		results: "a failed",
		err:     "context canceled",
	}, {
		rule:    "the connection may break again afterwards",
		work:    steps{differs("a", reboots)},
		on:      incidents{"apply a": {both(disconnects, takesEffect)}, "probe a": {works, disconnects}},
		results: "a changed",
	}})
}
