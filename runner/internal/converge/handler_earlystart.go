package converge

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// A restart or a reboot is no longer needed if one has come since the change. But a change may only take effect through
// an earlier handler, such as update-grub, or a pending migration, or once systemd has read its unit files again.
//
// Invariant: a start that may have come before that step does not count.

// mayHaveStartedEarly reports whether a handler has to run although its probe has printed [program.Satisfied].
func (it *item) mayHaveStartedEarly() bool {
	m := it.marker()
	if m == nil || it.rebooted || it.step.Caller.InHrun() || !goesByTime(m.Action) {
		return false
	}
	all := it.host.workInOrder()
	earlier := slices.DeleteFunc(all[:max(0, slices.Index(all, it))], func(other *item) bool { return other.stage != it.stage })
	wasInterrupted := it.leftBehind() != nil && !reboots(*m) // an interrupted reboot must not be repeated
	for _, cause := range earlier {
		if !cause.notifies(m.Name) {
			continue
		}
		if !reboots(*m) && cause.leavesUnitsUnread(wasInterrupted) {
			return true
		}
		for _, other := range cause.notify {
			completesChange := func(place *item) bool {
				if place.isConditionOf(other) {
					_, wasPending := it.host.handlers.origins[other.Name]
					return wasPending
				}
				mayRunUnseen := place.marker() == nil && it.leftBehind() == nil // in YAML, and with changed_when
				return place.runsScriptOf(other) && (wasInterrupted || mayRunUnseen || place.hasRunOrIsDue(other))
			}
			if slices.ContainsFunc(earlier, completesChange) {
				return true
			}
		}
	}
	return false
}

// goesByTime is false for an action that tests the host's state, and so can tell for itself.
func goesByTime(a tasks.Action) bool {
	paid := string(a.Paid())
	return strings.Contains(paid, "owed_at") || strings.Contains(paid, "owed_boot")
}

// runsScriptOf reports whether the item is a place of a handler that may do anything.
func (it *item) runsScriptOf(m program.Marker) bool {
	if !isScript(m) {
		return false
	}
	inYAML := it.step.Flow != nil && it.step.Title == m.String()
	return inYAML || it.handles(m.Name) && !it.isBuiltIn()
}

// isScript leaves out a daemon-reload, since the tasks that start a unit do that first.
func isScript(m program.Marker) bool {
	return !m.IsUpdate() && !m.IsCondition() && !reboots(m) && !isDaemonReload(m) && m.Action.Paid() == ""
}

func isDaemonReload(m program.Marker) bool {
	_, is := m.Action.(systemd.DaemonReload)
	return is
}

// hasRunOrIsDue takes the marker of the item, which a handler in YAML does not have itself.
func (it *item) hasRunOrIsDue(m program.Marker) bool {
	if it.result.Changed {
		return true
	}
	if it.marker() == nil {
		_, wasPending := it.host.handlers.found[m.Name]
		return wasPending || it.host.markers.pending[m.Name]
	}
	return !it.reported && it.probed() && it.host.markers.output(it) == program.Pending
}

// leavesUnitsUnread reports whether the task may have changed a unit without a daemon-reload, in this run or perhaps
// an earlier one. A new unit has no old definition to start with.
func (it *item) leavesUnitsUnread(orEarlier bool) bool {
	switch it.task.(type) {
	case systemd.UnitFile, systemd.DropIn, systemd.Timer:
		return false
	}
	if !orEarlier && !it.result.Changed {
		return false
	}
	isNew := it.created && !orEarlier
	altersUnit := func(r effect.Resource) bool {
		_, name, found := strings.Cut(path.Clean(r.Name)+"/", "/systemd/system/")
		isDropIn := strings.Contains(name, ".d/")
		return found && (r.Kind == effect.Path || r.Kind == effect.Tree) && (isDropIn || !isNew)
	}
	return !isNew && slices.ContainsFunc(it.notify, isDaemonReload) || slices.ContainsFunc(it.effects("").Alters, altersUnit)
}
