package forecast

import (
	"cmp"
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
	Alters bool         // something other than the package lists
	Exact  bool         // all that it declares is known
	Reach  effect.Reach // beyond that
}

// latest has the title of the last change of each sort, or "".
type latest struct {
	change  string // planned or waiting
	planned string
	command string // planned, and it may alter anything
	unit    string // planned; a service creates files of its own
	removal string // of packages
	creator string // it may create things without naming them, and is not an installation
	spill   string // it may alter more than the forecast knows
	unrun   string // a command that is said to change nothing, and that the check has not run
}

// over returns the changes of l, and those of earlier where it has none.
func (l latest) over(earlier latest) latest {
	return latest{
		change: cmp.Or(l.change, earlier.change), planned: cmp.Or(l.planned, earlier.planned), command: cmp.Or(l.command, earlier.command),
		unit: cmp.Or(l.unit, earlier.unit), removal: cmp.Or(l.removal, earlier.removal), spill: cmp.Or(l.spill, earlier.spill),
		creator: cmp.Or(l.creator, earlier.creator), unrun: cmp.Or(l.unrun, earlier.unrun),
	}
}

func (f *Forecast) latest() latest { return f.own.latest.over(f.machine.shared.latest) }

// LastChange returns the title of the last task that may change the machine, or "".
func (f *Forecast) LastChange() string { return f.latest().change }

// LastCommand returns the title of the last planned task that may alter anything, or "".
func (f *Forecast) LastCommand() string { return f.latest().command }

// LastSpill returns the title of the last task that may alter more of the machine than the forecast
// knows, or "". No result after it is certain.
func (f *Forecast) LastSpill() string { return f.latest().spill }

// LastUnrun returns the title of the last command that is said to change nothing, and that the check has
// not run, or "".
func (f *Forecast) LastUnrun() string { return f.latest().unrun }

// LikelyFix returns the title of the task that is most likely to bring what a failing one lacks, or "".
func (f *Forecast) LikelyFix() string {
	return cmp.Or(f.lastInstallation(func(installation) bool { return true }), f.latest().creator)
}

// Record adds the change of the view's task to the forecast.
func (v *View) Record(c Change) (s Summary) {
	e, accounts := c.Effects, v.accountsVersion()
	exact, bounded := v.apply(c)
	s.Exact, s.Reach = exact, effect.Altering(e, c.Harmless)
	if !bounded && !c.Harmless || v.accountsVersion() != accounts {
		s.Reach = max(s.Reach, effect.Machine)
	}
	note := func(sort *string, applies bool) {
		if applies {
			*sort = v.title
		}
	}
	last := &v.own.latest
	note(&last.spill, s.Reach > effect.Declared)
	note(&last.removal, effect.Has(e, effect.Removes))
	alters := func(kind effect.Kind) bool {
		return slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == kind })
	}
	note(&last.unrun, c.Harmless && alters(effect.Anything))
	if c.Harmless && !alters(effect.Package) {
		return s
	}
	s.Alters = slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind != effect.PackageLists })
	installs := alters(effect.Package) && !effect.Has(e, effect.Removes) && !c.InSync
	if installs || effect.Has(e, effect.Installs) {
		v.install(e)
	}
	note(&last.change, s.Alters)
	note(&last.planned, c.Certain && s.Alters || installs)
	command, unit := alters(effect.Anything) || alters(effect.Undeclared), c.Certain && alters(effect.Unit)
	note(&last.command, c.Certain && command)
	note(&last.unit, unit)
	note(&last.creator, command || unit || !bounded)
	return s
}

// apply stores as much of a change's result as is known, and makes the rest unknown. Bounded is false
// if too little is known of a name for that.
func (v *View) apply(c Change) (exact, bounded bool) {
	model, rest := effect.ModelOf(c.Effects)
	exact = model != nil && c.Predicted && model.Apply(c.Got, v) == nil
	unknown := c.Effects.Alters
	if exact {
		unknown, exact = rest.Alters, len(rest.Alters) == 0
	}
	bounded = true
	for _, r := range unknown {
		if r.Kind != effect.Anything && !(c.Harmless && r.Kind == effect.Mentioned) {
			bounded = v.doubt(r) && bounded
		}
	}
	if model != nil && !c.Predicted {
		v.doubting = true
		defer func() { v.doubting = false }()
		_ = model.Apply(c.Got, v) // see [effect.Model]
	}
	return exact, bounded
}

// Changed returns the files whose last change is known and has the title of the view's task, by path.
func (v *View) Changed() (files []effect.File) {
	var names []string
	for name, e := range v.own.entries {
		if e.cause == v.title {
			names = append(names, name)
		}
	}
	for _, n := range v.own.nodes {
		if n.cause == v.title {
			names = append(names, n.Path)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if f, err := v.Lstat(name); err == nil {
			files = append(files, f)
		}
	}
	return files
}

// accountsVersion returns a text that changes when the host replaces one of [effect.AccountFiles], or
// may. Their modes and owners do not matter.
func (f *Forecast) accountsVersion() (version string) {
	for _, name := range effect.AccountFiles() {
		e := f.own.entries[name]
		version += e.key + "\n" + e.cause + "\n"
	}
	return version
}
