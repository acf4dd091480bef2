package recordscript

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/openrc"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The states of a unit come from the steps of its plan, whose texts saved plans hold too. So they cost no
// process, and an undo restores only the properties that the run has changed.

var daemonReload = hostrecord.Repeat{Unit: hostrecord.Unit{Manager: hostrecord.Systemd}, Verb: hostrecord.DaemonReload}

func onlyReloadsDaemon(c tasks.Change) bool {
	return len(c.Steps) == 1 && c.Always && strings.HasSuffix(string(c.Steps[0].Do), "systemctl daemon-reload")
}

func unitOf(manager, name string) hostrecord.Unit {
	if manager == hostrecord.Systemd {
		return hostrecord.Unit{Manager: manager, Name: initsys.Service{Name: name}.Unit()}
	}
	return hostrecord.Unit{Manager: manager, Name: strings.TrimSuffix(name, ".service")}
}

func managerOf(p Plan) string {
	first, _, _ := strings.Cut(p.Got, "\n")
	if _, is := p.Task.(openrc.Service); is || first == initsys.OpenRC {
		return initsys.OpenRC
	}
	if first == initsys.SysV {
		return initsys.SysV
	}
	return hostrecord.Systemd
}

// addUnit adds what the steps of a plan do to the one unit that its task declares.
func addUnit(in *hostrecord.Intent, name string, p Plan) {
	note := func(what string) { in.Irreversible = cmp.Or(in.Irreversible, what) }
	if name == "" || strings.Contains(name, " ") { // all units, or one of a user
		note("unit")
		return
	}
	u := hostrecord.UnitChange{Unit: unitOf(managerOf(p), name)}
	repeat := func(verb hostrecord.Verb) {
		in.Repeats = append(in.Repeats, hostrecord.Repeat{Unit: u.Unit, Verb: verb})
	}
	current, _ := p.Task.(systemd.Current)
	for _, s := range p.Change.Steps {
		switch {
		case s.Field == "boot":
			u.Before.Boot = s.Was
			u.After.Boot = s.Want
		case s.Field == "mask":
			u.Before.Mask = s.Was
			u.After.Mask = s.Want
		case s.Field == "state" && s.Want == initsys.Restarted, s.Field == "files" && !current.Reload, s.Field == "start" && !current.Reload:
			repeat(hostrecord.Restart)
		case s.Field == "state" && s.Want == initsys.Reloaded, s.Field == "files", s.Field == "start":
			repeat(hostrecord.Reload)
		case s.Field == "state":
			u.Before.Active = activity(s.Was)
			u.After.Active = activity(s.Want)
		case s.Field == "unit files":
			in.Repeats = append(in.Repeats, daemonReload)
		case s.Field == "boot links", s.Field == "runlevels":
			note(s.Field)
		case len(in.Paths)+len(in.Trees) == 0:
			note("unit")
		}
	}
	if u.Before != u.After {
		in.Units = append(in.Units, u)
	}
}

// activity returns the [hostrecord.UnitState.Active] for the state in any manager's words.
func activity(state string) string {
	word, _, _ := strings.Cut(state, " ")
	if slices.Contains([]string{"active", "activating", "reloading", "refreshing", initsys.Started, "starting", "running"}, word) {
		return "active"
	}
	return "inactive"
}

// ofHandler returns the work of a recipe's handler, given what the probe of its marker has printed.
func ofHandler(action tasks.Action, got string) Work {
	repeats := func(manager, name string, verb hostrecord.Verb) Work {
		r := hostrecord.Repeat{Unit: unitOf(manager, name), Verb: verb}
		w := Work{Intent: hostrecord.Intent{Repeats: []hostrecord.Repeat{r}}, Wide: true}
		if manager == hostrecord.Systemd && verb == hostrecord.Restart && got == program.Pending {
			w.mayStart = []hostrecord.Unit{r.Unit}
		}
		return w
	}
	switch a := action.(type) { // these also count if the unit has read its files by itself, since it has the new ones then
	case systemd.Restart:
		return repeats(hostrecord.Systemd, string(a), hostrecord.Restart)
	case systemd.Reload:
		return repeats(hostrecord.Systemd, string(a), hostrecord.Reload)
	case systemd.DaemonReload:
		return Work{Intent: hostrecord.Intent{Repeats: []hostrecord.Repeat{daemonReload}}}
	case openrc.Restart:
		return repeats(initsys.OpenRC, string(a), hostrecord.Restart)
	case openrc.Reload:
		return repeats(initsys.OpenRC, string(a), hostrecord.Reload)
	case service.Action:
		return ofServiceAction(a)
	}
	m := program.Marker{Action: action}
	if got == program.Satisfied || m.IsUpdate() || m.IsCondition() {
		return Work{}
	}
	return irreversible("command")
}

func ofServiceAction(a service.Action) Work {
	w := Work{Wide: true}
	unit := hostrecord.Unit{Name: a.Name}
	if a.Systemd {
		unit = unitOf(hostrecord.Systemd, a.Name)
	}
	if a.DaemonReload {
		w.Repeats = append(w.Repeats, daemonReload)
	}
	switch a.State {
	case "":
	case service.Restarted:
		w.Repeats = append(w.Repeats, hostrecord.Repeat{Unit: unit, Verb: hostrecord.Restart})
		w.mayStart = []hostrecord.Unit{unitOf(hostrecord.Systemd, a.Name)}
	case service.Reloaded:
		w.Repeats = append(w.Repeats, hostrecord.Repeat{Unit: unit, Verb: hostrecord.Reload})
	default: // it has no probe, so the state from before is not known
		w.Irreversible = "unit"
	}
	if a.Enable {
		w.Irreversible = "unit"
	}
	return w
}
