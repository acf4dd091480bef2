package schedule

import (
	"cmp"
	"context"
	"errors"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// transaction follows a [program.Transaction] from its stage to that of its commit. The zero
// value has none open.
type transaction struct {
	task       program.Transaction
	stage      *stage
	committing bool // the stage of the commit has started
}

// enter is called before a stage that will run.
func (t *transaction) enter(st *stage) {
	for _, h := range st.spec.Hosts {
		for _, w := range h.Work {
			switch task := w.Task.(type) {
			case program.Transaction:
				*t = transaction{task: task, stage: st}
			case program.Commit:
				t.committing = t.task != nil
			}
		}
	}
}

// leave is called after every stage. While the transaction is open, its hosts must keep their
// shells, since a host rolls back when its shell ends.
func (t *transaction) leave(ctx context.Context, stopped bool) {
	if t.task == nil {
		return
	}
	failed := stopped || ctx.Err() != nil
	staysOpen := !failed && !t.committing
	for _, h := range t.stage.hosts {
		h.PinShell(staysOpen)
	}
	if staysOpen {
		return
	}
	if !t.committing {
		t.stage.rollBack(ctx, t.task)
	}
	*t = transaction{}
}

// rollBack waits for the rollback of the stage's hosts, and reports the result.
func (st *stage) rollBack(ctx context.Context, task program.Transaction) {
	var outcome string
	if ctx.Err() == nil {
		outcome = task.Rollback(func(script sh.Script) []program.Answer { return st.exec(ctx, script) })
	}
	if ctx.Err() != nil {
		outcome = task.Interrupted()
	}
	if outcome != "" {
		st.fleet.Events().Warn(outcome)
	}
}

// exec runs a script on all hosts of the stage.
func (st *stage) exec(ctx context.Context, script sh.Script) []program.Answer {
	type result struct{ Stdout, Failure string } // workers exchange it, so it cannot hold an error
	var results converge.Results[result]
	st.fleet.Each(converge.Forks, st.hosts, func(h *converge.Host) {
		r, err := h.Exec(ctx, script)
		got := result{Stdout: r.Stdout}
		if err := cmp.Or(err, r.Err); err != nil {
			got.Failure = err.Error()
		}
		results.Set(h, got)
	})
	var answers []program.Answer
	for _, h := range st.hosts {
		got := results.Of(h)
		answer := program.Answer{Host: h.Name, Printed: got.Stdout}
		if got.Failure != "" {
			answer.Err = errors.New(got.Failure)
		}
		answers = append(answers, answer)
	}
	return answers
}
