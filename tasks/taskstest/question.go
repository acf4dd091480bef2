package taskstest

import (
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Answer asks the task's [tasks.Question], and returns the answer, or false if the
// probe would have to run. The query also gets the subjects of the other tasks that
// share it.
func (h *Host) Answer(task tasks.Task, others ...tasks.Task) (string, bool) {
	h.t.Helper()
	q := tasks.QuestionOf(task)
	if q.Answer == "" {
		return "", false
	}
	query := sh.Cmd("_run", string(q.Query), q.Subject)
	seen := map[string]bool{q.Subject: true}
	for _, other := range others {
		if o := tasks.QuestionOf(other); o.Query == q.Query && !seen[o.Subject] {
			seen[o.Subject] = true
			query += " " + sh.Word(o.Subject)
		}
	}
	// A script that exits has not answered, whatever its status.
	r := h.Run(`trap 'exit 1' 0
_run() { _script=$1; shift; unset IFS; set +f; eval "$_script"; }
` + sh.Lines(query+" >/dev/null", sh.Cmd("_run", string(q.Answer), "1"), "trap - 0"))
	return r.Stdout, r.Status == 0
}

// sameAnswer checks that the task's answer, if it has one, is what its probe printed.
func sameAnswer(t testing.TB, h *Host, task tasks.Task, printed string) {
	t.Helper()
	if answer, ok := h.Answer(task); ok && answer != printed {
		t.Fatalf("the answer to the task's question differs from the output of its probe:\n%s", udiff.Unified("probe", "answer", printed, answer))
	}
}
