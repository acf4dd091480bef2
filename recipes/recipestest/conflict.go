package recipestest

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/tasks"
)

// complement reports whether two tasks of one name and probe can both be in sync, although neither sample shows that.
// Each must only update fields that the other leaves alone, or only add lines.
func complement(a, b ownOutput) bool {
	if a.text == b.text {
		return false
	}
	byA, errA := plan(a.task, b.text)
	byB, errB := plan(b.task, a.text)
	if errA != nil || errB != nil || byA.Empty() || byB.Empty() {
		return false
	}
	return !undoes(byA, byB) && !undoes(byB, byA)
}

func undoes(change, other tasks.Change) bool {
	return slices.ContainsFunc(change.Steps, func(s tasks.Step) bool {
		shared := slices.ContainsFunc(other.Steps, func(o tasks.Step) bool { return o.Field == s.Field })
		return s.Operation() != tasks.Update || shared && !onlyAddsLines(s)
	})
}

func onlyAddsLines(s tasks.Step) bool {
	wanted := strings.Split(s.Want, "\n")
	return !slices.ContainsFunc(strings.Split(s.Was, "\n"), func(line string) bool { return !slices.Contains(wanted, line) })
}

// linkUpdate lets the tasks before and after a rolling update undo each other, even if their probes differ.
func (w *World) linkUpdate(host string, part *program.Part) {
	for before := range program.Walk(part.Before...) {
		for after := range program.Walk(part.After...) {
			on := hostOf(host, before)
			if on == hostOf(host, after) && before.Task != nil && after.Task != nil {
				w.link(on, before.Task, after.Task)
				w.link(on, after.Task, before.Task)
			}
		}
	}
}

// link notes what the probe of a task prints once another has been applied, if that gives it work.
func (w *World) link(host string, applied, other tasks.Task) {
	from, to := probeAt(host, applied.Probe()), probeAt(host, other.Probe())
	if from == to || !hasSample(applied) || !hasSample(other) {
		return
	}
	output, undone := undoneBy(applied, other)
	if !undone {
		return
	}
	if w.undoes[from] == nil {
		w.undoes[from] = map[at]string{}
	}
	w.undoes[from][to] = output
}

// undoneBy returns what the probe of a task prints after another task, and whether that gives it work.
func undoneBy(applied, other tasks.Task) (output string, undone bool) {
	output, undone = fileUndoneBy(applied, other)
	_, isReverted := fileUndoneBy(other, applied)
	switch {
	case undone:
		return output, true
	case isReverted && isIdleOnNewHost(applied): // a removal makes no change that a model could show
		return newHostOutput(other), true
	case applied.String() == other.String():
		output, differs := outputAfterEdit(applied, other)
		return output, differs && !isInSync(other, output)
	}
	return "", false
}

func fileUndoneBy(applied, other tasks.Task) (output string, undone bool) {
	output, predicted := secondrun.AfterChange([]tasks.Task{applied}, []tasks.Task{other})[0]
	return output, predicted && !isInSync(other, output)
}
