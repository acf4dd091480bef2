package undo

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo/restore"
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
	restore.Unit
	failed bool // it is so now
}

// is ignores the manager, which a handler may leave to the host.
func (u unit) is(other hostrecord.Unit) bool {
	return strings.TrimSuffix(u.Name, ".service") == strings.TrimSuffix(other.Name, ".service")
}

// interrupts reports whether undoing may take the unit out of service.
func (u unit) interrupts() bool { return u.Repeat != "" || u.Before.Active == inactive }

// shutDown returns the task that has to run while the unit still has its files, or nil.
func (u unit) shutDown() tasks.Task {
	var want systemd.Unit
	if u.Before.Mask == unmasked {
		want.Mask = systemd.Unmasked
	}
	if u.Before.Active == inactive {
		want.State = systemd.Stopped
	}
	boot := u.Before.Boot
	if boot != "" && boot != "static" && !strings.HasPrefix(boot, enabled) && !strings.HasPrefix(boot, masked) {
		want.Boot = systemd.Disabled
	}
	return u.task(want)
}

// bringUp returns the task that needs the restored files, or nil.
func (u unit) bringUp() tasks.Task {
	var want systemd.Unit
	if u.Before.Mask == masked {
		want.Mask = systemd.Masked
		return u.task(want)
	}
	if u.Before.Active == active {
		want.State = systemd.Started
	}
	if u.Before.Boot == enabled {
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
func (u unit) repeats() bool { return u.Repeat != "" && u.Before.Active != inactive }

// handler declares the handler for that, or returns nil. A unit that has died of its reload is restarted.
func (u unit) handler(h *recipes.Host) *recipes.Handler {
	if !u.repeats() {
		return nil
	}
	var action tasks.Action
	restarts := u.Repeat == hostrecord.Restart || u.failed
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
	return h.Handler(string(u.Repeat)+" "+u.Name, action)
}

// askSystemd finds whether systemd has to read its files again, and which of the reloaded units have failed. It
// returns false while the fact is not known.
func (w *work) askSystemd(h *recipes.Host, name string) bool {
	const running = "(running)"
	var script sh.Script
	for _, u := range w.units {
		if u.Repeat == hostrecord.Reload {
			script += "if " + sh.Cmd("systemctl", "-q", "is-failed", "--", u.Name) + "; then " + sh.Cmd("printf", `%s\n`, u.Name) + "; fi\n"
		}
	}
	if script == "" && !w.ReloadsSystemd {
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

// daemonReload returns the handler that a change of a path has to notify, or nil.
func (w work) daemonReload(h *recipes.Host) *recipes.Handler {
	if w.hasSystemd && w.ReloadsSystemd {
		return h.Handler("reload systemd", systemd.DaemonReload{})
	}
	return nil
}
