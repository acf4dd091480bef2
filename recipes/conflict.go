package recipes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/tasks"
)

// findConflicts warns of the tasks that undo each other on a host, in any of its stages.
func (p *Play) findConflicts() {
	var hosts []string
	work := map[string]sequence{}
	for i, s := range p.Stages {
		if s.ReadOnly() {
			continue
		}
		workers := s.Hosts
		if s.Once {
			workers = workers[:min(len(workers), 1)]
		}
		for _, h := range workers {
			if work[h.Name] == nil {
				hosts = append(hosts, h.Name)
			}
			work[h.Name] = work[h.Name].with(h.Work, i)
		}
	}
	var predictor, withCalls secondrun.Predictor
	undone := map[string][]program.Undone{}
	secrets := p.secretForms()
	for _, host := range hosts {
		undone[host] = p.warnOfConflicts(work[host], &predictor)
		p.warnOfConflictingCalls(work[host], &withCalls)
		p.warnOfIdleNotifiers(work[host], undone[host])
		p.warnOfSecretsInUnits(work[host], secrets)
	}
	program.OutlineOf(p.Context()).SecondRun = undone
}

// warnOfConflicts returns the tasks that a second run does again, whether or not that is deliberate.
func (p *Play) warnOfConflicts(all sequence, predictor *secondrun.Predictor) (undone []program.Undone) {
	list := all.reached()
	result := predictor.Predict(list)
	for _, c := range result.Conflicts {
		p.warnOfConflict(all, c)
	}
	for _, i := range slices.Sorted(maps.Keys(result.Outputs)) {
		undone = append(undone, program.Undone{Task: list[i], Output: result.Outputs[i]})
	}
	return undone
}

// warnOfConflictingCalls finds the conflicts that involve the call of a module. It has a prediction of its own, since
// a simulation goes by the other one, and does not know what a call does to a file.
func (p *Play) warnOfConflictingCalls(all sequence, predictor *secondrun.Predictor) {
	list := all.reached()
	isCall := map[int]bool{}
	for i, t := range list {
		if typed := typedCall(t); typed != nil {
			list[i], isCall[i] = typed, true
		}
	}
	if len(isCall) == 0 {
		return
	}
	for _, c := range predictor.Predict(list).Conflicts {
		if isCall[c.Earlier] || isCall[c.Later] {
			p.warnOfConflict(all, c)
		}
	}
}

// typedCall returns a task that leaves a file as the call of a module does, or nil.
func typedCall(t tasks.Task) tasks.Task {
	if flow, ok := t.(program.Flow); ok && flow.Call != nil {
		if standIn, ok := flow.Call.StandIn.(interface{ AsTyped() tasks.Task }); ok {
			return standIn.AsTyped()
		}
	}
	return nil
}

func (p *Play) warnOfConflict(all sequence, c secondrun.Conflict) {
	if earlier, later := all[c.Earlier], all[c.Later]; !all.isDeliberate(c) {
		p.Warn("%s", warning.OverwrittenFile.Labelf("%s: %s undoes %s (%s), so no run leaves both in sync",
			cmp.Or(later.inYAML, later.caller).Short(), later.Task, earlier.Task, cmp.Or(earlier.inYAML, earlier.caller).Short()))
	}
}

// sequence is a host's work in the order of a run.
type sequence []stagedWork

type stagedWork struct {
	*Work
	stage int
}

func (s sequence) with(work []Work, stage int) sequence {
	for i := range work {
		s = append(s, stagedWork{&work[i], stage})
	}
	return s
}

// reached returns the tasks, with nil for those that a run may not reach.
func (s sequence) reached() []tasks.Task {
	list := make([]tasks.Task, len(s))
	for i, w := range s {
		if w.alwaysReached() {
			list[i] = w.Task
		}
	}
	return list
}

// alwaysReached reports whether the work is a task that a run without failures does on its own host.
func (w Work) alwaysReached() bool {
	if o := w.options; o != nil && (o.on != nil || o.condition != "" || o.ignoreFailure) {
		return false
	}
	_, delegated := w.Task.(Delegated)
	return isTask(w) && !delegated && w.branch == nil && !w.section.cleansUp()
}

// isDeliberate reports whether two tasks are meant to follow each other, and the first has a purpose.
func (s sequence) isDeliberate(c secondrun.Conflict) bool {
	if c.EarlierRemoves { // it clears the path for the later one
		return true
	}
	earlier, later := s[c.Earlier], s[c.Later]
	if !c.LaterRemoves && !areOrdered(earlier, later) {
		return false
	}
	if earlier.stage != later.stage { // handlers and other hosts may use it in between
		return true
	}
	files := earlier.effects().Alters
	if typed := typedCall(earlier.Task); typed != nil {
		files = Work{Task: typed}.effects().Alters
	}
	return slices.ContainsFunc(s[c.Earlier+1:c.Later], func(w stagedWork) bool { return w.mayUse(files) })
}

// areOrdered reports whether a recipe has added two tasks as a sequence, and not as two states.
func areOrdered(a, b stagedWork) bool {
	isStep := func(w stagedWork) bool { return !w.shared() || w.section.block != nil }
	if isStep(a) && isStep(b) {
		return true
	}
	return a.stage == b.stage && a.Task.String() == b.Task.String() // Do would have refused that
}

// mayUse reports whether the work may use some files for more than editing them.
func (w Work) mayUse(files []effect.Resource) bool {
	e := w.effects()
	isSource := func(r effect.Resource) bool { return slices.Contains(e.Reads, r) && !slices.Contains(e.Alters, r) }
	return slices.ContainsFunc(files, isSource) || effect.Reading(e) != effect.Declared || effect.Altering(e, false) != effect.Declared
}
