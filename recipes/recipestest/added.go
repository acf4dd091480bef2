package recipestest

import (
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
)

// Only a run shows the tasks that a function of After adds, so those of the earlier play come from a rehearsal. That may
// be wrong, since the function may read a field or a file that the test has changed since the build. So these tasks never
// take work away: they only give some to a task that has none on a new host, or make one fail.

// additions is what the functions of After have added to the two plays.
type additions struct {
	unrehearsed    *recipes.Play      // the earlier one, until the first run
	earlier, later branches           // the first is nil if it is not known
	met            map[[4]string]bool // the tasks in the second, by stage, owner, ID and name
}

// branches has the added steps, by the listed step of their After.
type branches map[branch][]ownedStep

type branch struct{ stage, owner, id string }

func branchOf(after ownedStep) branch { return branch{after.stage, after.owner, after.ID} }

func newAdditions(earlier *recipes.Play) *additions {
	return &additions{unrehearsed: earlier, later: branches{}, met: map[[4]string]bool{}}
}

// forgetAdditions is for a test that says what a task prints. That may or may not have been so in the earlier play.
func (w *World) forgetAdditions() { w.additions = nil }

// expand returns the steps with those that each After has added in its place. It keeps them if that is not known.
func (b branches) expand(steps []ownedStep) (all []ownedStep) {
	for _, s := range steps {
		if s.Kind == program.After && b != nil {
			all = append(all, b[branchOf(s)]...)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// findAfter returns the position of the After that has added a task, or -1.
func findAfter(steps []ownedStep, stage string, t simulation.Task) int {
	if !strings.Contains(t.ID, ".") {
		return -1
	}
	return slices.IndexFunc(steps, func(s ownedStep) bool {
		return s.Kind == program.After && s.stage == stage && s.owner == t.Owner && strings.HasPrefix(t.ID, s.ID+".")
	})
}

// addedStep leaves out a task that is delegated, so that it counts as unknown work of its owner.
func addedStep(stage string, t simulation.Task) ownedStep {
	s := &program.Step{Title: t.Name}
	if t.Host == t.Owner {
		s.Task = t.Task
	}
	return ownedStep{Step: s, owner: t.Owner, stage: stage}
}

// recallAdded lets the listed tasks see those that After has added to the earlier play. It waits for the first run, since
// the test may yet call [World.Prints].
func (w *World) recallAdded() {
	w.t.Helper()
	a := w.additions
	if a == nil || a.unrehearsed == nil {
		return
	}
	if hasAfter(w.earlier) {
		a.earlier = w.rehearse(a.unrehearsed)
	}
	a.unrehearsed = nil
	if len(a.earlier) == 0 {
		return
	}
	for host, later := range w.past.later {
		earlier := a.earlier.expand(w.past.earlier[host])
		for i, s := range later {
			if s.isPlain() && !hasTwin(earlier, s) {
				w.inheritWork(host, earlier, later[:i], s)
			}
		}
	}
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

// rehearse applies the earlier play to new hosts. It returns nil if that fails, as it may without the outputs that it needs.
func (w *World) rehearse(play *recipes.Play) branches {
	w.t.Helper()
	world := Simulate(w.t, play)
	world.cured = true // the play has worked
	r := &rehearsal{
		hosts:  &hosts{world: world, memory: world.memory},
		listed: w.past.earlier, probed: map[[3]string]simulation.Task{}, added: branches{},
	}
	err := world.simulate(r, false)
	if err != nil || r.failed {
		return nil
	}
	return r.added
}

// rehearsal is a run that notes which tasks After has added.
type rehearsal struct {
	*hosts
	listed map[string][]ownedStep
	probed map[[3]string]simulation.Task // by owner, ID and name
	added  branches
	failed bool
}

func (r *rehearsal) Probe(t simulation.Task) (string, error) {
	r.probed[[3]string{t.Owner, t.ID, t.Name}] = t
	return r.hosts.Probe(t)
}

func (r *rehearsal) Report(e report.Event) {
	if e.Kind != report.Task || e.Result == report.Skipped {
		return
	}
	r.failed = r.failed || e.Result != report.OK && e.Result != report.Changed
	t := r.probed[[3]string{e.Host, e.ID, e.Task}]
	t.Owner, t.ID = e.Host, e.ID // a module may have no probe
	i := findAfter(r.listed[e.Host], e.Stage, t)
	if i < 0 {
		return
	}
	s, b := addedStep(e.Stage, t), branchOf(r.listed[e.Host][i])
	s.mayNotRun = e.Result == report.OK // it may have a condition
	r.added[b] = append(r.added[b], s)
}

// meetAdded lets a task that the run has added see what the earlier play has left. It reports whether the task is such
// a one, and new to the world.
func (w *World) meetAdded(stage string, t simulation.Task) bool {
	a, key := w.additions, [4]string{stage, t.Owner, t.ID, t.Name}
	if a == nil || a.met[key] {
		return false
	}
	later := w.past.later[t.Owner]
	i := findAfter(later, stage, t)
	if i < 0 {
		return false
	}
	s, b := addedStep(stage, t), branchOf(later[i])
	if s.isPlain() {
		w.inheritWork(t.Host, a.earlier.expand(w.past.earlier[t.Host]), a.later.expand(later[:i+1]), s)
	}
	s.mayNotRun = true // a probe does not tell whether the task has a condition
	a.met[key], a.later[b] = true, append(a.later[b], s)
	return true
}

func hasTwin(steps []ownedStep, s ownedStep) bool {
	return slices.ContainsFunc(steps, func(other ownedStep) bool { return other.Title == s.Title && reflect.DeepEqual(other.Task, s.Task) })
}

// inheritWork gives a step the work that is certain after the earlier play, and after the steps before it in its own.
func (w *World) inheritWork(host string, earlier, before []ownedStep, s ownedStep) {
	if mayHaveOpposite(s.Task) {
		w.oppose(host, standingAfter(slices.Concat(earlier, before)), s.Task)
		return
	}
	last, found := lastToManage(slices.Concat(earlier, before), s)
	if !found || !slices.Contains(earlier, last) || hasTwin(earlier, s) {
		return
	}
	later := append(tasksOf(plain(before)), s.Task)
	output, known := secondrun.AfterChange(withTops(tasksOf(plain(earlier))), later)[len(later)-1]
	switch {
	case known && !isInSync(s.Task, output):
		w.correct(s, output)
	case !known && last.Title == s.Title:
		w.inheritFromNamesake(host, last.Task, s)
	}
}

// inheritFromNamesake only gives work to a removal, since a sample may make up differences for any other task.
func (w *World) inheritFromNamesake(host string, earlier tasks.Task, s ownedStep) {
	output, differs := outputAfterEdit(earlier, s.Task)
	_, recoded := outputAfterRecoding(byValue(earlier), byValue(s.Task))
	change, err := plan(s.Task, output)
	hasWork := output == program.UnknownDifference || err == nil && !change.Empty()
	switch {
	case recoded && err != nil:
		w.failWith(s, output, err)
	case differs && hasWork && isIdleOnNewHost(s.Task):
		w.reopen(probeAt(host, s.Task.Probe()), s.Task, output)
	}
}

// lastToManage returns the last of some steps with the name or a file of another. It reports false if that may not have run,
// or a later one may have undone it.
func lastToManage(steps []ownedStep, s ownedStep) (last ownedStep, found bool) {
	files := slices.DeleteFunc(slices.Clone(alteredBy(s.Task)), func(r effect.Resource) bool { return !isFile(r) })
	for _, other := range slices.Backward(steps) {
		switch {
		case other.Kind == program.Try, other.Kind == program.Barrier, isRestart(other.Task):
		case isOpaque(other.Task):
			return other, false
		case other.Title == s.Title, mayTouch(alteredBy(other.Task), files):
			return other, other.isPlain() && other.If == nil
		}
	}
	return last, false
}
