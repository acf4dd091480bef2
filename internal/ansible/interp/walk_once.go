package interp

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// Some tasks run on one host for the whole batch:
//
//	- {command: ./migrate, run_once: true, register: migration}
//
// Each host first says that it has arrived, and then waits as for any task, so all that will come are
// known when it starts. The first of them in the batch is the leader, and runs it. The others follow: they
// get its result and its variables. So do the hosts that never arrive, such as those outside its include.

// onceTask is a task that runs once for the batch.
type onceTask struct {
	key     string          // see [walker.taskKey]
	leader  string          // the host that runs it
	at      []int           // the leader's position, if that may differ between hosts
	arrived map[string]bool // by host
	outcome *outcome        // nil until the leader has finished
	role    *project.Role   // of the leader's task, if that is on this worker; may be nil
	turn    turn            // likewise
}

// runsOnce reports whether the first host runs the task for all, so that only its conditions
// count. The action of meta decides that, whatever run_once says.
func (w *walker) runsOnce(t *project.Task, sc *scope, k *keyword.Evaluator) bool {
	if t.Module != "meta" {
		return k.Bool(sc.keywords.RunOnce, false) && !w.ignoresRunOnce() || w.run.actions[t.Module].once
	}
	return !w.free && slices.Contains([]string{"end_play", "end_batch", "clear_facts", "clear_host_errors", "refresh_inventory"}, metaAction(t))
}

// ignoresRunOnce reports whether every host runs a task with run_once, as under Ansible's free strategy.
func (w *walker) ignoresRunOnce() bool { return w.free && w.inRecipe == nil }

// warnOfRunOnce warns if the task's run_once is ignored.
func (w *walker) warnOfRunOnce(sc *scope, k keyword.Evaluator) {
	if w.ignoresRunOnce() && k.Bool(sc.keywords.RunOnce, false) && len(w.batch.Hosts) > 1 {
		w.notice(warning.PlaybookTask.Labelf("%s: as in Ansible, run_once has no effect under the strategies free and host_pinned, so every host "+
			"runs the task; move it to a play with the strategy linear", sc.keywords.RunOnce.Place))
	}
}

// warnOfMixedItems precedes a task that runs once, and warns if [mayRunOnce] has not foreseen it.
func warnOfMixedItems(w *walker, t *project.Task, sc *scope) {
	if sc.mixesItems && t.Module != "meta" {
		w.notice(warning.PlaybookTask.Labelf("%s: this task runs once for each position in the loop around it, but in Ansible once for each item; "+
			"include it by a name that no task in the loop changes", t.Place))
	}
}

// arrive registers a host for a task that runs once. The first of those that arrive leads.
func (b *batch) arrive(arrival, host string) *onceTask {
	key, position := splitArrival(arrival)
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.onceTasks[key]
	if s == nil {
		s = &onceTask{key: key, leader: host, at: position, arrived: map[string]bool{}}
		b.onceTasks[key] = s
	}
	s.arrived[host] = true
	if s.outcome == nil && cmp.Or(slices.Compare(position, s.at), b.rank[host]-b.rank[s.leader]) < 0 {
		s.leader = host
		s.at = position
	}
	return s
}

// absent returns the healthy hosts that have not reached a task that runs once.
func (b *batch) absent(s *onceTask) []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.Hosts), func(host string) bool { return s.arrived[host] || b.failed[host] })
}

// share follows the task on its leader. It gives what the task has defined to the hosts that do not
// reach it, such as those outside its include.
func (once *onceTask) share(w *walker, t *project.Task, sc *scope) {
	var changes []varChange
	if len(w.batch.absent(once)) > 0 && t.Module != "meta" {
		changes = extend(once.outcome.varChanges, w.registered(t, sc, nil, once.outcome.result)...)
	}
	w.others.lead(w, once, changes)
}

// follow waits for the leader, and takes over its outcome.
func (once *onceTask) follow(w *walker, t *project.Task, sc *scope) *outcome {
	after := sc.below(-1)
	after.cleansUp = true
	if err := w.wait(after, true); err != nil {
		return &outcome{fatal: err}
	}
	if sc.inFlush != nil && sc.keywords.DelegateTo == nil && w.batch.rank[w.host] < w.batch.rank[once.leader] {
		w.notice(warning.PlaybookTask.Labelf("%s: this handler runs once, on %s, but Ansible would choose the first host that has notified it; "+
			"use delegate_to if the host matters", t.Place, once.leader))
	}
	led := cmp.Or(once.outcome, &outcome{fatal: errEndHost})
	o := &outcome{result: led.result, skipped: led.skipped, inRun: led.inRun}
	if !o.skipped && !w.isGoInclude(t) { // as in Ansible, the task's role has run only on the leader
		w.uncounted++
	}
	if w.isGoInclude(t) && once.role == sc.role() { // the leader's code has chosen the tasks, which inherit run_once
		o.inclusions = led.inclusions
		o.followUps = led.followUps
	}
	if (&call{scope: sc, view: w.quietVariables(sc, nil)}).hasNoLog() { // the leader may be on another worker
		w.withholdResult(t)
	}
	if t.Module == "meta" && led.waits != nil {
		w.check.mayEnd(led.waits)
	}
	for _, e := range led.varChanges {
		w.changeVars(e)
	}
	mixed := sc.turn().hasOtherItem(once.turn)
	if mixed && led.err == nil && o.result != nil {
		w.withholdItem(t, o)
	}
	if led.err != nil || led.fatal != nil {
		o.result = cmp.Or[jinja.Mapping](o.result, jinja.DictOf("failed", true, "changed", false))
		why := fmt.Errorf("the task runs once for all hosts, and has failed on %s", once.leader)
		if unmet.Is(cmp.Or(led.err, led.fatal)) {
			why = unmet.Mark(why)
		}
		o.err = w.driver.Report(program.Verdict{
			ID: sc.id(), Title: titleOf(t, sc, w.variables(sc, nil)), Site: w.run.siteOf(t, sc), Rescued: sc.rescues(why), Place: t.Place.String(),
			Err: why,
		})
	}
	return o
}
