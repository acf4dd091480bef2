package recipestest

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
)

// Only a run shows the tasks that a function of After adds. So those of the earlier play come from a rehearsal, and those
// of the later one inherit when they are first probed.

// recallAdded lets the play see the tasks that After has added to the earlier one. It waits for the first run, since the
// functions may need what the test says with [World.Prints] and [World.Outputs].
func (w *World) recallAdded() {
	w.t.Helper()
	earlier := w.past.unrehearsed
	if earlier == nil {
		return
	}
	w.past.unrehearsed = nil
	told := maps.Clone(w.prints)
	maps.DeleteFunc(told, func(_ at, out output) bool { return out.own != nil })
	w.past.added = w.rehearse(earlier, told)
	if len(w.past.added) > 0 {
		clear(w.matched)
		w.inherit()
		maps.Copy(w.prints, told)
	}
}

// rehearse applies a play to new hosts, and returns the steps that After has added. A failure does not end the test, which
// may have no reason to supply all that this play needs.
func (w *World) rehearse(play *recipes.Play, told map[at]output) []ownedStep {
	w.t.Helper()
	world := Simulate(w.t, play)
	world.cured = true // the play has worked
	maps.Copy(world.prints, told)
	maps.Copy(world.unplaced, w.told)
	maps.Copy(world.outputs, w.outputs)
	r := &rehearsal{hosts: &hosts{world: world, memory: world.memory}, probed: map[[3]string]simulation.Task{}}
	err := world.simulate(r, false)
	if err != nil || r.err != nil {
		w.t.Logf("warning: some tasks of After may find a new host, since the earlier play stops at: %v; "+
			"call World.Prints or World.Outputs before the first run", cmp.Or(r.err, err))
	}
	return r.addedTo(world.play)
}

// rehearsal is a run that notes which tasks have succeeded.
type rehearsal struct {
	*hosts
	probed    map[[3]string]simulation.Task // by owner, ID and name
	succeeded []stagedTask
	err       error // the first one
}

type stagedTask struct {
	simulation.Task
	stage string
}

func (r *rehearsal) Probe(t simulation.Task) (string, error) {
	r.probed[[3]string{t.Owner, t.ID, t.Name}] = t
	return r.hosts.Probe(t)
}

func (r *rehearsal) Report(e report.Event) {
	t, probed := r.probed[[3]string{e.Host, e.ID, e.Task}]
	switch {
	case e.Kind != report.Task:
	case e.Result == report.Failed:
		r.err = cmp.Or(r.err, e.Err)
	case probed && e.Type == report.TypeTask && (e.Result == report.OK || e.Result == report.Changed):
		r.succeeded = append(r.succeeded, stagedTask{t, e.Stage})
	}
}

func (r *rehearsal) addedTo(play *recipes.Play) (added []ownedStep) {
	isAfter := map[[3]string]bool{}
	for key, s := range listedSteps(play) {
		isAfter[[3]string(key[:3])] = isAfter[[3]string(key[:3])] || s.branches
	}
	for _, t := range r.succeeded {
		top, _, _ := strings.Cut(t.ID, ".")
		if isAfter[[3]string{t.stage, t.Owner, top}] {
			added = append(added, stepOf(t.Task))
		}
	}
	return added
}

func stepOf(t simulation.Task) ownedStep {
	s := &program.Step{Title: t.Name, Task: t.Task}
	if t.Host != t.Owner {
		s.On = &inventory.Host{Name: t.Host}
	}
	_, after := sampleOf(t.Task)
	if after == program.StoodIn { // it is the call of a module
		s.Flow = &program.Flow{}
	}
	return ownedStep{s, t.Owner}
}

func hasAfter(play *recipes.Play) bool {
	for _, part := range partsOf(play) {
		for s := range stepsOf(part) {
			if s.Kind == program.After {
				return true
			}
		}
	}
	return false
}

// inheritAdded lets a task that the run has added see what the earlier play has left. It reports whether the task is such
// a one, and new to the world.
func (w *World) inheritAdded(t simulation.Task, where at) bool {
	key := [2]string{t.Owner, t.Name}
	if w.earlier == nil || w.matched[key] || w.past.met[heir{where, t.Name}] || len(w.work()[key]) > 0 {
		return false
	}
	w.past.met[heir{where, t.Name}] = true
	for _, s := range w.past.steps[t.Host] {
		if s.owner == t.Owner && s.Title == t.Name {
			w.applied(s.owner, s.Step, []place{{where, t.Task}})
		}
	}
	w.past.heirs[t.Host] = append(w.past.heirs[t.Host], stepOf(t))
	later := slices.Concat(w.past.later[t.Host], w.past.heirs[t.Host])
	w.inheritEdits(edition{host: t.Host, earlier: w.past.steps[t.Host], later: later, first: len(later) - 1})
	return true
}
