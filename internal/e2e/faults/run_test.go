//go:build soak

package faults_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// event is a line of hrun's JSON output.
type event struct {
	labtest.Event
	Warning string
}

// run is the outcome of hrun apply.
type run struct {
	events []event
	stderr string
	code   int // -1 if it was killed
}

// hrun runs hrun apply, and kills it at the first event that last accepts, unless last
// is nil.
func (c *cluster) hrun(t *testing.T, last func(event) bool, args ...string) (r run) {
	t.Helper()
	c.checkStopped(t)
	ctx, kill := context.WithTimeout(c.series, 10*time.Minute)
	defer kill()
	cmd := c.Command(ctx, append([]string{"apply", "-o", "json"}, args...)...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			if ctx.Err() == nil { // or else the line is cut short
				t.Errorf("not JSON: %q: %v", lines.Text(), err)
			}
			continue
		}
		r.events = append(r.events, e)
		if last != nil && ctx.Err() == nil && last(e) {
			kill()
		}
	}
	_ = cmd.Wait() // the exit code says it all
	c.checkStopped(t)
	r.stderr, r.code = stderr.String(), cmd.ProcessState.ExitCode()
	if ctx.Err() == context.DeadlineExceeded || r.code == 1 {
		t.Fatalf("apply %s hangs or refuses its input: %s", strings.Join(args, " "), r)
	}
	return r
}

// mustApply is like [labtest.Lab.Apply], but ends when the series is stopped.
func (c *cluster) mustApply(t *testing.T, args ...string) {
	t.Helper()
	if r := c.hrun(t, nil, args...); r.code != 0 {
		t.Fatalf("apply %s: %s", strings.Join(args, " "), r)
	}
}

// with returns the events that have one of the results.
func (r run) with(results ...string) []event {
	return slices.DeleteFunc(slices.Clone(r.events), func(e event) bool { return !slices.Contains(results, e.Result) })
}

// String returns the exit code, the changes, the errors and their hints.
func (r run) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "exit %d", r.code)
	for _, e := range r.events {
		switch {
		case e.Warning != "":
			fmt.Fprintf(&b, "\n  warning  %s", e.Warning)
		case e.Result == "changed" || e.Error != "" && e.Result != "skipped":
			fmt.Fprintf(&b, "\n  %s  %s: %s: %s  %s", e.Result, e.Host, e.Stage, e.Task, e.Error)
			for line := range strings.Lines(e.Stderr) {
				fmt.Fprintf(&b, "\n      | %s", strings.TrimSpace(line))
			}
			for line := range strings.Lines(e.Hint) {
				fmt.Fprintf(&b, "\n      hint: %s", strings.TrimSpace(line))
			}
		}
	}
	return strings.TrimSpace(b.String() + "\n" + r.stderr)
}
