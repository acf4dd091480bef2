package labtest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os/exec"
	"testing"
	"time"
)

// Interrupt runs hrun apply, interrupts it when moment matches an event, and
// returns all events. The test fails if the run is not interrupted, or succeeds
// anyway.
func (l *Lab) Interrupt(t testing.TB, moment func(Event) bool, end func(run *exec.Cmd), args ...string) (events []Event) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	run := l.Command(ctx, append([]string{"apply", "-o", "json"}, args...)...)
	var errs bytes.Buffer
	run.Stderr = &errs
	out, err := run.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	come, lines := false, bufio.NewScanner(out)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var e Event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			if !come { // else it may be cut short
				t.Errorf("not JSON: %q: %v", lines.Text(), err)
			}
			continue
		}
		events = append(events, e)
		if !come && moment(e) {
			come = true
			end(run)
		}
	}
	if err := run.Wait(); !come || !errors.As(err, new(*exec.ExitError)) {
		t.Fatalf("the run was to be interrupted (%v): %v\n%s%s", come, err, Failures(events), &errs)
	}
	return events
}

// Kill returns a function that kills a run after a pause.
func Kill(pause time.Duration) func(run *exec.Cmd) {
	return func(run *exec.Cmd) {
		time.AfterFunc(pause, func() { _ = run.Process.Kill() }) // it may have ended
	}
}
