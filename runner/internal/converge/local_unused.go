package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// StepUse says which steps of a stage a host has had no need for, so that their local files do not matter.
type StepUse struct{ used map[stepKey]bool }

type stepKey struct {
	line, title string // without a title, it stands for the whole line
	rescues     bool
}

// StepUse describes the stages of some name that have run. The host must not be at work.
func (h *Host) StepUse(stage string) StepUse {
	used := map[stepKey]bool{}
	for _, p := range h.parts {
		if p.Stage != stage {
			continue
		}
		for _, it := range descendants(slices.Concat(p.before, p.work, p.after, p.gate, p.marker)) {
			if !it.reported || it.step.Caller == 0 {
				continue
			}
			for _, title := range []string{it.step.Title, ""} {
				key := stepKey{it.step.Caller.Short(), title, it.rescues}
				used[key] = used[key] || !it.wasNeedless()
			}
		}
	}
	return StepUse{used}
}

// wasNeedless reports whether a handler was not notified, or a conditional task was not due.
func (it *item) wasNeedless() bool {
	if it.step.Kind == program.Handler {
		return !it.result.Changed && it.result.Err == nil && it.applied == 0
	}
	return it.result.Skipped && (it.when != nil || it.rescues)
}

// Unused takes a step of any build, in which its title may be another.
func (u StepUse) Unused(s stepid.Step) bool {
	for _, title := range []string{s.Title, ""} {
		if used, known := u.used[stepKey{s.Line, title, s.Rescues}]; known {
			return !used
		}
	}
	return s.Rescues
}
