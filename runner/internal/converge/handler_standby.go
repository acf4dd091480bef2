package converge

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// A stage that runs once may run on another host each time, but its markers stay on the host that has written them.
// So the scheduler asks the standbys whether an earlier run has left one of them with work.
//
// Invariant: asking takes no lock and fails no host, since the run can do without a standby.

// standbyPatience is how long the run waits for a host that it might not otherwise connect to.
const standbyPatience = 10 * time.Second

// markerItems returns the handlers and conditions of the parts, and the branches and flows that may add more.
func markerItems(parts []*Part) (all []*item) {
	for _, p := range parts {
		all = append(all, descendants(slices.Concat(p.work, p.marker))...)
	}
	return slices.DeleteFunc(all, func(it *item) bool {
		_, isDeclared := handlerOf(it.step)
		return !isDeclared && it.roleMarkers().Has == nil && !it.mayAddRole()
	})
}

func (it *item) roleMarkers() program.RoleMarkers {
	if f := it.step.Flow; f != nil && f.RoleMarkers != nil {
		return f.RoleMarkers()
	}
	return program.RoleMarkers{}
}

// mayAddRole reports whether only the run can tell which roles the item has.
func (it *item) mayAddRole() bool { return it.addedConditions() != "" || it.roleMarkers().Incomplete }

// addedConditions returns [program.Branch.Conditions], or "" for any other item.
func (it *item) addedConditions() string {
	if it.step.Branch == nil {
		return ""
	}
	return it.step.Branch.Conditions
}

// completes reports whether the item does the work of a record, under its name or one that it inherits.
func (it *item) completes(r program.Record) bool {
	m, isDeclared := handlerOf(it.step)
	if !isDeclared {
		has := it.roleMarkers().Has
		return has != nil && has(r.Name)
	}
	_, inherits := program.Inherit(m, r)
	return inherits || r.Name == m.Name || it.marker() == nil && program.IsRecordOf(m.Name, r.Name)
}

// CanBeUnfinished reports whether the parts have any work that may be pending.
func CanBeUnfinished(parts []*Part) bool { return len(markerItems(parts)) > 0 }

// Unfinished says how sure it is that a host has pending work of a stage. Higher goes first.
type Unfinished int

// The values of Unfinished.
const (
	Finished          Unfinished = iota
	PerhapsUnfinished            // a function of After has left it, and may not add it again
	SurelyUnfinished
)

// Unfinished finds out whether an earlier run has left work pending that only these parts of the host will do. A host
// that cannot be asked counts as finished, with a warning, and as unchecked in a check.
func (h *Host) Unfinished(ctx context.Context, parts []*Part) (found Unfinished) {
	own := markerItems(parts)
	if len(own) == 0 || h.Failed() || h.Outcome.Absent() || h.conn.failedEarly() {
		return Finished
	}
	others := markerItems(slices.DeleteFunc(slices.Clone(h.parts), func(p *Part) bool { return slices.Contains(parts, p) }))
	var unclear []program.Record
	for _, stored := range h.earlierMarkers(ctx).records() {
		r, mayBeForeign := h.originalOf(stored, parts)
		isOwn := func(it *item) bool {
			prefix := it.addedConditions()
			return it.completes(r) || prefix != "" && strings.HasPrefix(r.Name, prefix)
		}
		takesIt := func(it *item) bool {
			leavesIt := it.reported && it.waitsForCause()
			return it.completes(r) && (!it.lazy || it.reported) && !leavesIt
		}
		switch {
		case slices.ContainsFunc(others, takesIt):
		case slices.ContainsFunc(own, func(it *item) bool { return it.completes(r) }) && !mayBeForeign:
			return SurelyUnfinished
		case slices.ContainsFunc(own, isOwn) && !mayBeForeign:
			found = PerhapsUnfinished
		case isOfRole(r) && (slices.ContainsFunc(own, isOwn) || slices.ContainsFunc(own, (*item).mayAddRole)):
			unclear = append(unclear, stored)
		}
	}
	if found == Finished {
		h.warnOfUnclear(parts[0].Stage, unclear)
	}
	return found
}

// originalOf gives a copy the name of its marker, and reports whether the parts are not known to take it back.
func (h *Host) originalOf(r program.Record, parts []*Part) (_ program.Record, mayBeForeign bool) {
	name, isCopy := handlerid.Original(r)
	if !isCopy {
		return r, false
	}
	all := declarations{}
	maps.Copy(all, h.handlers.declared)
	for _, p := range parts {
		all.addPart(&p.steps, parts[0].andLater())
	}
	r.Name = name
	id, isDeclared := ofRecord(all, name)
	return r, !isDeclared || !slices.ContainsFunc(r.Notes, id().Owns)
}

func isOfRole(r program.Record) bool {
	return strings.Contains(r.Name, " : ") || program.IsShortened(r.Name)
}

// warnOfUnclear names the records that the stage may have left. They do not move it, since they may as well be those of
// any playbook. A host that has other work is left to [Fleet.WarnOfLeftovers].
func (h *Host) warnOfUnclear(stage string, records []program.Record) {
	if h.seen.primed {
		return
	}
	for _, r := range records {
		h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: %s is pending from an earlier run, and may belong to stage %s, which runs once; "+
			"if so, apply again with only this host", h.Name, r.Marker(), stage))
		if h.fleet.cfg.Check {
			reportLeftover(h, r.Marker())
		}
	}
}

// earlierMarkers asks the host at most once in a run.
func (h *Host) earlierMarkers(ctx context.Context) leftover {
	if h.seen.primed {
		return h.handlers.leftover
	}
	if h.handlers.asStandby == nil {
		output, err := h.listWithoutLock(ctx)
		if err != nil && ctx.Err() == nil {
			h.reportUnasked(err)
		}
		h.handlers.asStandby = new(parseLeftover(output))
	}
	return *h.handlers.asStandby
}

func (h *Host) reportUnasked(err error) {
	h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: it is not known whether a stage that runs once has work pending here: %v", h.Name, fault.WithoutHost(err)))
	if h.fleet.cfg.Check {
		reportUnchecked(h, report.Event{Type: report.TypeHandler, Task: "pending work"}, "hrun could not ask this standby")
	}
}

func (h *Host) listWithoutLock(ctx context.Context) (output string, err error) {
	defer h.events.Progress("", h.Name, "", "")
	if !h.Lock.held() {
		defer h.Lock.require(h.Lock.required)
		h.Lock.require(false)
	}
	ctx, cancel := fault.Within(ctx, standbyPatience)
	defer cancel()
	defer h.session.Recover()
	err = h.session.Connect(ctx, 1)
	if err != nil {
		return "", err
	}
	results, err := h.run(ctx, session.Script{Purpose: session.Listing, Body: program.ListRecords, Timeout: standbyPatience})
	if err != nil {
		return "", err
	}
	return results[0].Stdout, results[0].Err
}

func (l leftover) records() (all []program.Record) {
	for _, file := range l.files {
		if m, valid := program.MarkerOf(file); valid {
			all = append(all, program.Record{Name: m.Name, Notes: l.notes[file], Origin: l.origins[file]})
		}
	}
	return all
}

// TakeOver says that a standby will do its stage, so it is to be locked like any host with work.
func (h *Host) TakeOver() { h.eager = true }

// WarnOfUnfinished says that a stage which runs once does so elsewhere, although this host has work left from it.
func (h *Host) WarnOfUnfinished(stage string) {
	h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: stage %s has pending work here from an earlier run, but runs on another host that has some too; apply again, if need be with only this host", h.Name, stage))
}
