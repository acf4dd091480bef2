package converge

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/forecast"
)

// No forecast is complete, so a check has to say which of its results may be wrong:
//
//	- shell: /opt/install.sh                       # planned, and may alter anything
//	- file: {path: /etc/app, state: directory}     # ok now, but only provisionally
//
// Invariant: a result is certain only if no earlier change can reach the task in a way that the forecast
// does not model; see [effect.Reach]. Otherwise it is provisional, and an error makes the task wait.
// Package checktest compares such checks with real runs.

// wideChanges are the planned changes that may matter beyond their own machine. The zero value has none.
type wideChanges struct {
	global   change      // the last change that may alter any machine, such as a script
	reliedOn change      // a change that may falsify a result which the play has used
	altered  lastChanges // the last changes of any sort
}

// add takes in later changes.
func (d *wideChanges) add(later wideChanges) {
	d.global = cmp.Or(later.global, d.global)
	d.reliedOn = cmp.Or(later.reliedOn, d.reliedOn)
	d.altered.add(later.altered[1])
	d.altered.add(later.altered[0])
}

// lastChanges has the last change, and the last one on any other machine than that.
type lastChanges [2]change

func (e *lastChanges) add(c change) {
	switch {
	case c.host == "":
	case c.machine == e[0].machine:
		e[0] = c
	default:
		e[0], e[1] = c, e[0]
	}
}

// notOn returns the last change on another machine, or none.
func (e lastChanges) notOn(machine string) change {
	if e[0].machine != machine {
		return e[0]
	}
	return e[1]
}

// titleOf returns the first of the changes as the host refers to it, or "".
func (f *hostForecasts) titleOf(changes ...change) string {
	c := cmp.Or(changes...)
	if c.host == f.host {
		return c.title
	}
	return c.String()
}

// noteReach says that the host has added a change to the forecast of a machine.
func (f *hostForecasts) noteReach(title, machine string, s forecast.Summary) {
	c := change{title: title, host: f.host, machine: machine}
	d := wideChanges{}
	if s.Alters {
		d.altered.add(c)
	}
	// The tasks of all hosts read the files of the control node.
	if s.Reach == effect.Network || s.Reach == effect.Machine && machine == controlNode {
		d.global = c
	}
	f.addWideChanges(d)
}

func (f *hostForecasts) addWideChanges(d wideChanges) {
	if d != (wideChanges{}) {
		f.wide.add(d)
		f.unshared.add(d)
		f.markDirty()
	}
}

// relyOn says that the play goes by the result of a task, which a change may falsify. Cause may be empty.
// Variables and facts can take that result to any host.
func (f *hostForecasts) relyOn(cause string) {
	if cause != "" && f.wide.reliedOn.host == "" {
		f.addWideChanges(wideChanges{reliedOn: change{title: cause, host: f.host}})
	}
}

// relyOnFacts says that the play goes by facts that are gathered now. After Play.Result, a run
// gathers them with the changes made that a check has only planned.
func (h *Host) relyOnFacts() {
	if !h.fleet.cfg.Check || h.forecasts.shared.last.host == "" {
		return
	}
	fc := h.forecast()
	h.forecasts.relyOn(cmp.Or(h.forecasts.uncertainty(fc), fc.LastChange()))
}

// reliedOnChange returns the title of a change that may falsify a result which the play has used, or "".
func (f *hostForecasts) reliedOnChange() string {
	return f.titleOf(f.wide.reliedOn, f.shared.wide.reliedOn)
}

// uncertainty returns the title of a change that leaves none of the host's results on a machine
// certain, or "".
func (f *hostForecasts) uncertainty(fc *forecast.Forecast) string {
	return cmp.Or(fc.LastSpill(), f.titleOf(f.wide.global, f.shared.wide.global), f.reliedOnChange())
}

// uncertainty returns the title of a change that may affect the task in a way that the forecast does not
// model, or "". Got is the output of its probe.
func (it *item) uncertainty(got string) string {
	h := it.owner
	f := it.forecast()
	if cause := cmp.Or(h.forecasts.uncertainty(f), it.localUncertainty()); cause != "" || it.marker() != nil || it.task == nil {
		return cause
	}
	if it.changingSource != "" { // a deferred task is built from what that host prints before its changes
		return "the changes of " + it.changingSource
	}
	machine := it.host.machine()
	here := f.LastChange()
	there := h.forecasts.titleOf(h.forecasts.wide.altered.notOn(machine), h.fleet.machines.wide.altered.notOn(machine))
	if here == "" && there == "" {
		return ""
	}
	// A command such as "git pull" often has changed_when: false. Once a change has been made, a
	// surprise from it would leave a host half done.
	if unrun := f.LastUnrun(); unrun != "" {
		return unrun
	}
	e := it.effects(got)
	switch reach := effect.Reading(e); {
	case reach == effect.Network || it.step.Probing.Outbound:
		return cmp.Or(here, there)
	case reach == effect.Machine:
		return here
	}
	return it.view().Cause(effect.Consulted(e))
}

// uncertainty is that of the plan's task, before its own change was recorded.
func (p plan) uncertainty() string {
	if p.provisionalCause != nil {
		return *p.provisionalCause
	}
	return p.item.uncertainty(p.from)
}

// heldProvisionalCause returns the title of a change that may falsify the flow's last steps, or "".
func (d *driver) heldProvisionalCause() string {
	if i := slices.IndexFunc(d.held, func(step held) bool { return step.provisionalCause != "" }); i >= 0 {
		return d.held[i].provisionalCause
	}
	return ""
}

func (d *driver) ProvisionalCause() string {
	return cmp.Or(d.heldProvisionalCause(), d.host.forecasts.reliedOnChange())
}
