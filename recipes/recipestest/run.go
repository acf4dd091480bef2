package recipestest

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
)

// Check returns what [World.Apply] would do, in order, and changes nothing. The text is
// indented by stage, host, task and difference; multi-line values are shown as unified
// diffs. It is empty if there is nothing to do.
//
// As in check mode, a task that cannot be planned before others are applied is
// "waiting", unless [recipes.Host.Do] only repeats it. Previews are not run.
func (w *World) Check() string {
	w.t.Helper()
	return w.run(&hosts{world: w, memory: w.memory.clone(), check: true})
}

// Apply applies the play, and returns what it did in the format of [World.Check]. Hosts
// that would work at the same time work one after another.
//
// A task is "failed" if it was told to fail, or if it cannot be planned and nothing has
// changed before it. If something has, in this Apply or an earlier one, that change is
// assumed to be the fix: the task is "settled", which means applied with an unknown diff.
// Use [World.Then] to say what its probe prints instead.
//
// The test fails if a task needs an account, a path or a PostgreSQL role that only a later task
// creates. It passes if a new system has that, or an earlier package, script or service may have
// made it. If your hosts have it from the start, pass the later task's "after" sample to [World.Prints].
// The test also fails if a git.Checkout clones into a directory in which an earlier task has
// created something; for hosts that have the checkout, pass its sample.
//
// A host keeps the releases of a ship.Service for the next run. If it has failed during an
// upgrade, and has not rolled back, a further Apply or Check fails the test.
func (w *World) Apply() string {
	w.t.Helper()
	h := &hosts{world: w, memory: w.memory, changed: map[[3]string]bool{}}
	text := w.run(h)
	err := w.order.follow(w.play, h.turns)
	if err != nil {
		w.t.Fatal(err)
	}
	w.endFailures(text)
	w.facts.follow(h.turns)
	w.undoConflicts(h.undone.hosts)
	w.cured = w.cured || h.acted && len(h.differed.hosts) > 0
	for _, s := range w.play.Stages {
		for _, rh := range s.Hosts {
			w.lived[rh.Name] = w.lived[rh.Name] || !h.undone.hosts[rh.Name]
		}
		for _, in := range s.Creates {
			w.made[in.Name] = w.made[in.Name] || h.undone.stages[s.Name] == nil
		}
	}
	return text
}

// undoConflicts gives the tasks that undo each other work for the next run, except on hosts that have not finished.
func (w *World) undoConflicts(unfinished map[string]bool) {
	secondRun := program.OutlineOf(w.play.Context()).SecondRun
	w.keepRemovalsInSync(secondRun, unfinished)
	for host, all := range secondRun {
		if unfinished[host] {
			continue
		}
		for _, u := range slices.Backward(all) { // of two tasks with one name, the first is probed next
			w.undo(probeAt(host, u.Task.Probe()), u.Task, u.Output)
		}
	}
}

// keepRemovalsInSync is for the tasks that share their probe with an undone one, and are in sync on a new host.
// They have never been applied, so they would see the other's sample, although a real run writes the file anew.
func (w *World) keepRemovalsInSync(secondRun map[string][]program.Undone, unfinished map[string]bool) {
	rewritten := map[at]bool{}
	for host, all := range secondRun {
		for _, u := range all {
			rewritten[probeAt(host, u.Task.Probe())] = !unfinished[host]
		}
	}
	if len(rewritten) == 0 {
		return
	}
	for _, found := range w.work() {
		for _, p := range found {
			sampler, samples := p.task.(tasks.Sampler)
			if !samples || !rewritten[p.at] || w.shared[p.at] {
				continue
			}
			before, after := sampler.Sample()
			if before == after {
				w.undo(p.at, p.task, after)
			}
		}
	}
}

func (w *World) run(h *hosts) string {
	w.t.Helper()
	w.refresh()
	h.story.heldBack = map[string]bool{}
	ctx := program.WithBuild(context.Background(), func(b *program.Build) { b.Simulation.Unseen = &w.unseen })
	if w.rebuild != nil {
		w.begun = false
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.Simulation.Rebuild = program.Rebuild[*recipes.Play](w.extend) })
	}
	err := simulation.Run(ctx, w.play, h, h.check, h)
	if err != nil {
		w.t.Fatal(err)
	}
	if h.misuse != nil {
		w.t.Fatal(h.misuse)
	}
	return h.story.String()
}

func differs(e report.Event) bool {
	return e.Result != report.OK && e.Result != report.Skipped || len(e.Steps) > 0
}
