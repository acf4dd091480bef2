package interp

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
)

// As in Ansible, what a task defines takes effect when it has ended, and not at all if it has failed.
// Only its own later items and conditions see it earlier. With
//
//	- set_fact: {count: "{{ hostvars.web1.count + 1 }}"}
//
// all hosts read the same count of web1, whichever is faster. So the hosts that do a task together share
// a moment: the variables of all hosts as they were before it.

// moments gives the hosts that do a task together one [vars.Moment].
type moments struct {
	mu       sync.Mutex
	position []int // of the task that latest belongs to
	latest   *vars.Moment
	joined   map[string]bool // the hosts that have it; one that comes again has started another task
}

func (m *moments) join(host string, position []int) *vars.Moment {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.latest == nil || m.joined[host] || !slices.Equal(m.position, position) {
		m.position = position
		m.latest = &vars.Moment{}
		clear(m.joined)
	}
	if m.joined == nil {
		m.joined = map[string]bool{}
	}
	m.joined[host] = true
	return m.latest
}

func (local) begin(w *walker, t *project.Task, position []int) *vars.Moment {
	together := !w.free && len(w.batch.Hosts) > 1
	var m *vars.Moment
	if together {
		m = w.batch.moments.join(w.host, position)
		w.state = w.run.vars.StateAt(m, w.host)
	} else {
		m = &vars.Moment{}
	}
	if w.run.actions[t.Module].addsHosts && (together || t.Loop != nil) {
		w.run.vars.KeepInventory(m)
	}
	return m
}

// perform runs a task with its loop, and keeps what it defines unless it fails.
func (w *walker) perform(t *project.Task, outer, sc *scope, invalid error) *outcome {
	before := w.state
	o := w.observedLoop(t, outer, sc, invalid)
	if o.failed() {
		w.undo(before, o.varChanges)
		o.varChanges = nil
	}
	return o
}

// failed reports whether a task has failed, even if that is ignored.
func (o *outcome) failed() bool {
	if o.result == nil {
		return false
	}
	failed, _ := o.result.Get("failed")
	verdict, _ := o.result.Get("failed_when_result")
	return failed == true && verdict != false
}

// undo gives the variables that some effects have set their earlier values.
func (w *walker) undo(earlier vars.State, changes []varChange) {
	var edits []vars.Edit
	for _, e := range changes {
		edits = vars.Record(edits, e)
	}
	if len(edits) > 0 {
		w.others.revert(w, func(s vars.State) vars.State { return s.Reverted(earlier, edits) })
	}
}
