package recipes

import (
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
)

// needsRepeat reports whether the work at an index is a state or a check that the work after it may have undone.
func (h *Host) needsRepeat(i int) bool {
	w := &h.Work[i]
	since := h.Work[min(i+1+int(w.harmless), len(h.Work)):]
	if len(since) == 0 || runsOnce(w.Task) {
		return false
	}
	if h.play != nil && program.BuildOf(h.play.Context()).NoRepeats {
		return false
	}
	state := w.effects()
	if slices.ContainsFunc(since, func(later Work) bool { return mayUndo(later.effects(), state) }) {
		return true
	}
	w.harmless += int32(len(since))
	return false
}

// warnOfDropped takes work that is not added again. If that always runs, the recipe may have meant it to follow a change.
func (h *Host) warnOfDropped(i int, again program.Caller) {
	w := h.Work[i]
	changes := func(later Work) bool { return !later.repeat && len(later.effects().Alters) > 0 }
	if h.play != nil && settledPlan(undelegated(w.Task)).Always && slices.ContainsFunc(h.Work[i+1:], changes) {
		text := fmt.Sprintf("%s: %s is dropped, since %s has already added it; to run it again, use Task instead of Do", again.Short(), w.Task, w.caller.Short())
		h.play.Warn("%s", warning.DroppedScript.Label(text))
	}
}

// runsOnce reports whether a task has no state that could be verified again. For one that
// only shows this on a host, see [program.Step.RepeatsWork].
func runsOnce(t tasks.Task) bool {
	t = undelegated(t)
	switch t.(type) {
	case Message, program.Flow:
		return true
	}
	return settledPlan(t).Always
}

// repeatRule implements [program.Step.RepeatsWork].
func (w Work) repeatRule() program.RepeatRule {
	_, isDelegated := w.Task.(Delegated)
	switch {
	case !w.repeat:
		return program.WheneverDue
	case isDelegated:
		return program.NeverHere
	}
	return program.IfNotYetRun
}

// repeatsScript implements [program.Step.RepeatsScript].
func (w Work) repeatsScript() bool {
	if !w.repeat {
		return false
	}
	e, _ := effect.Of(undelegated(w.Task), "")
	return alters(e, effect.Anything)
}

func undelegated(t tasks.Task) tasks.Task {
	if d, ok := t.(Delegated); ok {
		return undelegated(d.Task)
	}
	return t
}

// settledPlan returns what a task plans once it has run, as far as its sample tells.
func settledPlan(t tasks.Task) tasks.Change {
	sampler, ok := t.(tasks.Sampler)
	if !ok {
		return tasks.Change{}
	}
	_, after := sampler.Sample()
	c, _ := t.Plan(after) // the run reports an error that is real
	return c
}

// effects returns what the work may read and alter.
func (w Work) effects() effect.Effects {
	_, prints := w.Task.(Message)
	switch {
	case !isTask(w), w.branch != nil:
		return effect.Manages(effect.Anything.All())
	case prints:
		return effect.Effects{}
	}
	e, complete := effect.Of(w.Task, "")
	if !complete && settledPlan(w.Task).Waits {
		e.Alters = nil
	}
	return e
}

func alters(e effect.Effects, kind effect.Kind) bool {
	return slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == kind })
}

// mayUndo reports whether a change can affect what a state reads.
func mayUndo(change, state effect.Effects) bool {
	switch reach := effect.Altering(change, false); {
	case len(change.Alters) == 0:
		return false
	case reach == effect.Network, effect.Reading(state) == effect.Network:
		return true
	case reach == effect.Machine: // but no unit or account removes a package
		return !alters(state, effect.Package) || alters(change, effect.Package)
	}
	return slices.ContainsFunc(change.Alters, func(altered effect.Resource) bool {
		return slices.ContainsFunc(state.Reads, func(read effect.Resource) bool {
			return overlaps(altered, read) && !(isInside(altered, read) && effect.KeepsDirectory(change, state))
		})
	})
}

func isFile(r effect.Resource) bool {
	return slices.Contains([]effect.Kind{effect.Path, effect.Tree, effect.Mentioned, effect.Matching}, r.Kind)
}

// overlaps reports whether two resources may be the same. Any two paths may be, since the host can
// have links that no task declares.
func overlaps(altered, read effect.Resource) bool {
	if isFile(altered) && isFile(read) {
		return true
	}
	return altered.Kind == read.Kind && (altered.Name == "" || read.Name == "" || altered.Name == read.Name)
}

func isInside(r, dir effect.Resource) bool {
	return dir.Kind == effect.Path && subpath.Below(path.Clean(r.Name), path.Clean(dir.Name))
}
