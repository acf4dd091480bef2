package agreementtest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// outcome is what check says of a task: what it plans, or why it refuses.
type outcome struct {
	change  tasks.Change
	refusal error
}

// check checks all tasks at once, as to enter the host takes longer than most probes.
func check(t *testing.T, h *taskstest.Host, all []tasks.Task) []outcome {
	t.Helper()
	probes := make([]sh.Script, len(all))
	for i, task := range all {
		probes[i] = task.Probe()
	}
	found := make([]outcome, len(all))
	var previews []sh.Script
	var of []int // the tasks that they are of
	for i, seen := range run(t, h, probes) {
		o := &found[i]
		o.refusal = seen.Err()
		if o.refusal == nil {
			o.change, o.refusal = all[i].Plan(seen.Stdout)
		}
		for _, s := range o.change.Steps {
			if o.refusal == nil && s.Preview != "" {
				previews, of = append(previews, s.Preview), append(of, i)
			}
		}
	}
	for i, seen := range run(t, h, previews) {
		if o := &found[of[i]]; o.refusal == nil {
			o.refusal = seen.Err()
		}
	}
	return found
}

// run runs the scripts one after another, each in a shell of its own.
func run(t *testing.T, h *taskstest.Host, scripts []sh.Script) []taskstest.Result {
	t.Helper()
	const end = "\036"
	var all sh.Script
	for _, s := range scripts {
		all += sh.Subshell(s) + "\nprintf '" + end + "%s" + end + "' $?; printf '" + end + "' >&2\n"
	}
	r := h.Run(all)
	out, failures := strings.Split(r.Stdout, end), strings.Split(r.Stderr, end)
	if len(out) != 2*len(scripts)+1 || len(failures) != len(scripts)+1 {
		t.Fatalf("%d scripts printed %d texts and %d errors: %v", len(scripts), len(out), len(failures), r.Err())
	}
	results := make([]taskstest.Result, len(scripts))
	for i := range results {
		status, err := strconv.Atoi(out[2*i+1])
		if err != nil {
			t.Fatal(err)
		}
		results[i] = taskstest.Result{Stdout: out[2*i], Stderr: failures[i], Status: status}
	}
	return results
}

// disagreement returns how apply fails where check has planned a change.
func (o outcome) disagreement(h *taskstest.Host) error {
	switch {
	case errors.As(o.refusal, new(*tasks.FinalError)):
		return fmt.Errorf("no state of the host is one for it: %w", o.refusal)
	case o.refusal != nil:
		return nil
	case o.change.Empty():
		return errors.New("there is nothing to do: this is not a state that it cannot handle")
	}
	if err := h.Run(o.change.Script()).Err(); err != nil {
		return fmt.Errorf("check plans a change of %s, and apply fails: %w", o.change.Steps[0].Field, err)
	}
	return errors.New("apply succeeds: this is not a state that it cannot handle")
}
