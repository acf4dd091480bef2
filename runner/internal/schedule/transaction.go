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
	task  program.Transaction
	stage *stage
}

// enter is called before a stage that will run.
func (t *transaction) enter(st *stage) {
	for _, h := range st.spec.Hosts {
		for _, w := range h.Work {
			switch task := w.Task.(type) {
			case program.Transaction:
				*t = transaction{task, st}
			case program.Commit:
				*t = transaction{}
			}
		}
	}
}

// rollBack ends the open transaction, if there is one, and reports the result.
func (t *transaction) rollBack(ctx context.Context) {
	if t.task == nil {
		return
	}
	task, st := t.task, t.stage
	*t = transaction{}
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
