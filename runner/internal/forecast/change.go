package forecast

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Change is what a task will or may do.
type Change struct {
	Effects effect.Effects
	Got     string // the probe's output, as it is predicted if Predicted is set

	Predicted bool // the task will run on that state, so its model gives the result
	Certain   bool // it will change the host; otherwise it only waits
	InSync    bool // it had nothing to do when it was probed
	Harmless  bool // its author says that it changes nothing, so only what it evidently writes counts
}

// Summary says how far a recorded change reaches.
type Summary struct {
	Alters bool // something other than the package lists
	Exact  bool // its whole result is known
}

// provisional is altered by the changes after which no result is quite certain.
const provisional effect.Kind = "provisional"

// Record adds the change of the view's task to the forecast.
func (v *View) Record(c Change) (s Summary) {
	model, rest := effect.ModelOf(c.Effects)
	s.Exact = model != nil && c.Predicted && model.Apply(c.Got, v) == nil
	unknown := c.Effects.Alters
	if s.Exact {
		unknown, s.Exact = rest.Alters, len(rest.Alters) == 0
	}
	bounded := true
	for _, r := range unknown {
		if r.Kind != effect.Anything && !(c.Harmless && r.Kind == effect.Mentioned) {
			bounded = v.doubt(r) && bounded
		}
	}
	if model != nil && !c.Predicted {
		v.doubting = true
		_ = model.Apply(c.Got, v) // see [effect.Model]
		v.doubting = false
	}

	alters := func(kind effect.Kind) bool {
		return slices.ContainsFunc(c.Effects.Alters, func(r effect.Resource) bool { return r.Kind == kind })
	}
	if c.Harmless && !alters(effect.Package) {
		return s
	}
	s.Alters = slices.ContainsFunc(c.Effects.Alters, func(r effect.Resource) bool { return r.Kind != effect.PackageLists })
	command, installs, undeclared := alters(effect.Anything), alters(effect.Package) && !alters(effect.Removal) && !c.InSync, alters(effect.Undeclared)
	if installs || alters(effect.Installation) {
		v.install(c.Effects)
	}
	for kind, altered := range map[effect.Kind]bool{
		effect.Anything:     c.Certain && s.Alters || installs,
		effect.Command:      c.Certain && (command || undeclared),
		effect.Installation: installs,
		effect.SideEffects:  command || undeclared || !bounded || c.Certain && alters(effect.Unit),
		provisional:         command || alters(effect.Package) || !bounded,
		started:             c.Certain && alters(effect.Unit),
	} {
		if altered {
			v.mark(effect.Resource{Kind: kind}, mark{cause: v.title})
		}
	}
	return s
}

// started is altered by planned changes to units, since a service creates files of its own.
const started effect.Kind = "started"

// Provisional reports whether an earlier change may alter things that the forecast does not know of.
func (f *Forecast) Provisional() bool {
	return f.markOf(effect.Resource{Kind: provisional}).cause != ""
}

// SideEffects returns the title of the last task that may create things without naming them, even if
// it only waits, or "". That leaves out installations.
func (f *Forecast) SideEffects() string { return f.first(effect.SideEffects) }

// MayFix is like SideEffects, but includes installations.
func (f *Forecast) MayFix() string { return f.first(effect.Installation, effect.SideEffects) }

func (f *Forecast) first(kinds ...effect.Kind) string {
	for _, kind := range kinds {
		if cause := f.markOf(effect.Resource{Kind: kind}).cause; cause != "" {
			return cause
		}
	}
	return ""
}
