package undo

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The words of a [hostrecord.UnitState].
const (
	active, inactive = "active", "inactive"
	enabled          = "enabled"
	masked, unmasked = "masked", "unmasked"
)

// unit is all that a run has done to one unit.
type unit struct {
	hostrecord.Unit
	before hostrecord.UnitState
	repeat hostrecord.Verb // may be empty
	failed bool            // it is so now
}

// units returns the units of a run in the order in which it has first changed them.
func units(log *hostrecord.Log, paths []*target) (all []unit) {
	of := func(name hostrecord.Unit) *unit {
		i := slices.IndexFunc(all, func(u unit) bool { return u.is(name) })
		if i < 0 {
			i = len(all)
			all = append(all, unit{Unit: name})
		}
		return &all[i]
	}
	for _, c := range log.Changes {
		for _, change := range c.Units {
			of(change.Unit).add(change)
		}
		for _, r := range c.Repeats {
			if r.Verb != hostrecord.DaemonReload && of(r.Unit).repeat != hostrecord.Restart {
				of(r.Unit).repeat = r.Verb
			}
		}
	}
	for i, u := range all {
		if u.before.Active == "" && u.repeat != "" && isNew(u.Name, paths) {
			all[i].before.Active = inactive
		}
	}
	return all
}

// is ignores the manager, which a handler may leave to the host.
func (u unit) is(other hostrecord.Unit) bool {
	return strings.TrimSuffix(u.Name, ".service") == strings.TrimSuffix(other.Name, ".service")
}

func (u *unit) add(change hostrecord.UnitChange) {
	if u.before.Active == active && change.Before.Active == inactive { // it was stopped, and started again
		u.repeat = hostrecord.Restart
	}
	u.before.Boot = cmp.Or(u.before.Boot, change.Before.Boot)
	u.before.Active = cmp.Or(u.before.Active, change.Before.Active)
	u.before.Mask = cmp.Or(u.before.Mask, change.Before.Mask)
}

// isNew reports whether the run has created the file of a unit.
func isNew(name string, paths []*target) bool {
	return slices.ContainsFunc(paths, func(t *target) bool {
		isItsFile := path.Base(t.path) == name && unitFile().MatchString(t.path)
		return isItsFile && !t.before.Exists() && t.left.Type == hostrecord.File
	})
}

// unitFile matches the paths that systemd reads at a daemon-reload, apart from those of generators.
var unitFile = lazyregexp.New(`^/(etc|run|lib|usr/lib|usr/local/lib)/systemd/system[./]`)

// interrupts reports whether undoing may take the unit out of service.
func (u unit) interrupts() bool { return u.repeat != "" || u.before.Active == inactive }

// shutDown returns the task that has to run while the unit still has its files, or nil.
func (u unit) shutDown() tasks.Task {
	var want systemd.Unit
	if u.before.Mask == unmasked {
		want.Mask = systemd.Unmasked
	}
	if u.before.Active == inactive {
		want.State = systemd.Stopped
	}
	boot := u.before.Boot
	if boot != "" && boot != "static" && !strings.HasPrefix(boot, enabled) && !strings.HasPrefix(boot, masked) {
		want.Boot = systemd.Disabled
	}
	return u.task(want)
}

// bringUp returns the task that needs the restored files, or nil.
func (u unit) bringUp() tasks.Task {
	var want systemd.Unit
	if u.before.Mask == masked {
		want.Mask = systemd.Masked
		return u.task(want)
	}
	if u.before.Active == active {
		want.State = systemd.Started
	}
	if u.before.Boot == enabled {
		want.Boot = systemd.Enabled
	}
	return u.task(want)
}

// task returns the task for a state, which has no name yet, or nil if it is empty.
func (u unit) task(want systemd.Unit) tasks.Task {
	if want == (systemd.Unit{}) {
		return nil
	}
	want.Name = u.Name
	if u.Manager == hostrecord.Systemd && want.Validate() == nil { // it refuses templates
		return want
	}
	lenient := service.Service{Name: u.Name, State: service.State(want.State), Systemd: u.Manager == hostrecord.Systemd}
	if want.Boot != "" {
		lenient.Enabled = new(want.Boot == systemd.Enabled)
	}
	if want.Mask != "" {
		lenient.Masked = new(want.Mask == systemd.Masked)
	}
	return lenient
}

// repeats reports whether the unit is restarted or reloaded. One that was not running is stopped instead.
func (u unit) repeats() bool { return u.repeat != "" && u.before.Active != inactive }

// handler declares the handler for that, or returns nil. A unit that has died of its reload is restarted.
func (u unit) handler(h *recipes.Host) *recipes.Handler {
	if !u.repeats() {
		return nil
	}
	var action tasks.Action
	restarts := u.repeat == hostrecord.Restart || u.failed
	switch {
	case u.Manager == hostrecord.Systemd && restarts:
		action = systemd.Restart(u.Name)
	case u.Manager == hostrecord.Systemd:
		action = systemd.Reload(u.Name)
	case restarts:
		action = service.Action{Name: u.Name, State: service.Restarted}
	default:
		action = service.Action{Name: u.Name, State: service.Reloaded}
	}
	return h.Handler(string(u.repeat)+" "+u.Name, action)
}

// askSystemd finds whether systemd has to read its files again, and which of the reloaded units have failed. It
// returns false while the fact is not known.
func (w *work) askSystemd(h *recipes.Host, name string) bool {
	const running = "(running)"
	var script sh.Script
	for _, u := range w.units {
		if u.repeat == hostrecord.Reload {
			script += "if " + sh.Cmd("systemctl", "-q", "is-failed", "--", u.Name) + "; then " + sh.Cmd("printf", `%s\n`, u.Name) + "; fi\n"
		}
	}
	w.reloadsForAll = slices.ContainsFunc(w.log.Changes, func(c hostrecord.Change) bool {
		return slices.ContainsFunc(c.Repeats, func(r hostrecord.Repeat) bool { return r.Verb == hostrecord.DaemonReload })
	})
	hasUnitFiles := slices.ContainsFunc(w.paths, func(t *target) bool { return unitFile().MatchString(t.path) })
	if script == "" && !w.reloadsForAll && !hasUnitFiles {
		return true
	}
	printed, known := h.Fact(name, "[ -d /run/systemd/system ] || exit 0\n"+sh.Cmd("echo", running)+"\n"+script)
	words := strings.Fields(printed)
	w.hasSystemd = slices.Contains(words, running)
	for i, u := range w.units {
		w.units[i].failed = slices.Contains(words, u.Name)
	}
	return known
}

// daemonReload returns the handler that a change of the path has to notify, or nil.
func (w work) daemonReload(h *recipes.Host, path string) *recipes.Handler {
	if w.hasSystemd && (w.reloadsForAll || unitFile().MatchString(path)) {
		return h.Handler("reload systemd", systemd.DaemonReload{})
	}
	return nil
}
