package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// withoutSecondRun keeps a step that repeats a script from running it twice, and from failing: the tasks between
// the two may well have removed what only the script needed. A timeout still fails, as it ends the probes after it.
// It treats any other work that always runs like a script, unless that only restores a state.
func (p plan) withoutSecondRun() plan {
	it := p.item
	rule := it.step.RepeatsWork
	limited := it.step.RepeatsScript || p.change.Always && !p.onlyRestored()
	if rule == program.WheneverDue || !limited || p.inSync() || it.mayHaveRun || it.seen.TimedOut() || p.restoresState() {
		return p
	}
	if rule == program.IfNotYetRun && p.err == nil && !it.hasBusyNamesake() {
		return p
	}
	held := plan{item: it, from: p.from}
	switch {
	case it.host.fleet.cfg.Check: // the first step has not done its work
	case p.err != nil:
		held.change = warnOnly("%s cannot be tested again at a later call of Do: %v", it.task, fault.WithoutHost(p.err))
	default:
		held.change = warnOnly("%s is due at a later call of Do, but does not run there; to run it, use Task instead of Do", it.task)
	}
	return held
}

// restorer is the model of a task that does not verify its change, but can tell whether it is safe to repeat.
type restorer interface {
	RestoresState(got string) bool
}

func (p plan) restoresState() bool {
	model, _ := effect.ModelOf(p.item.declaredEffects(p.from))
	r, is := model.(restorer)
	return is && p.err == nil && r.RestoresState(p.from)
}

func warnOnly(format string, args ...any) tasks.Change {
	return tasks.Change{Warning: warning.DroppedScript.Labelf(format, args...)}
}

// hasBusyNamesake reports whether another step of the stage with the item's name has had work, or may yet have. Later
// repeats will ask for themselves.
func (it *item) hasBusyNamesake() bool {
	return slices.ContainsFunc(it.host.items, func(other *item) bool {
		switch {
		case other == it || other.owner != it.owner || other.stage != it.stage || other.step.Title != it.step.Title:
			return false
		case other.mayHaveRun || other.started != nil || other.restored || other.differs:
			return true
		}
		isLaterRepeat := other.step.Repeat && other.id > it.id
		return !other.reported && !isLaterRepeat
	})
}
