package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// StepUse records the steps that a host ran in one stage. The engine ignores stale files in the others.
type StepUse struct {
	used      map[stepKey]bool
	succeeded map[string]bool // by line
	reached   map[string]bool // by line
	rescued   bool            // it has entered a rescue
}

type stepKey struct{ line, title string }

// StepUse describes the stages of some name that have run. The host must not be at work.
func (h *Host) StepUse(stage string) StepUse {
	u := StepUse{used: map[stepKey]bool{}, succeeded: map[string]bool{}, reached: map[string]bool{}}
	for _, p := range h.parts {
		if p.Stage != stage {
			continue
		}
		for _, it := range descendants(slices.Concat(p.before, p.work, p.after, p.gate, p.marker)) {
			u.add(it)
		}
	}
	return u
}

func (u *StepUse) add(it *item) {
	u.rescued = u.rescued || it.enteredRescue
	if !it.reported || it.step.Caller == 0 {
		return
	}
	key := stepKey{it.step.Caller.Short(), it.step.Title}
	if it.step.Kind == program.Handler { // each flush gives it another title
		key.title = it.marker().String()
	}
	u.used[key] = u.used[key] || !it.wasNeedless()
	u.reached[key.line] = u.reached[key.line] || !it.result.Skipped
	u.succeeded[key.line] = u.succeeded[key.line] || it.result.Err == nil && !it.result.Skipped
}

// wasNeedless reports whether a handler was not notified, or a conditional task was not due. A task in YAML may
// flush handlers, and may be skipped because of an old file.
func (it *item) wasNeedless() bool {
	if it.step.Kind == program.Handler {
		return !it.host.hasFlow() && !it.result.Changed && it.result.Err == nil && it.applied == 0
	}
	return it.step.Kind == program.Task && it.when != nil && it.result.Skipped
}

// Unused takes a step of any build. It reports false if it cannot tell.
func (u StepUse) Unused(s stepid.Step) bool {
	if s.Rescues {
		return !u.rescued
	}
	used, known := u.used[stepKey{s.Line, s.Title}]
	return known && !used
}

// Succeeded reports whether the host has needed a step, and a task of its line has run or was in sync.
func (u StepUse) Succeeded(s stepid.Step) bool { return !u.Unused(s) && u.succeeded[s.Line] }

// Reached reports whether the host has tried a task of a step's line.
func (u StepUse) Reached(s stepid.Step) bool { return u.reached[s.Line] }
