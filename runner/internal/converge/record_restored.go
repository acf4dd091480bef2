package converge

import (
	"path"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// An ordinary task may do the work of a handler:
//
//	- {template: {src: app.j2, dest: /etc/app}, register: config}
//	- {command: app reload, when: config is changed}
//
// After an undo, the old template is in sync, so nothing would load it. The undo therefore leaves a
// [hostrecord.Restored], and a task that manages the path gets a change that only adds a report to that marker.
//
// Invariant: a marker holds once for each task, in whichever run reaches that, since several tasks may manage one
// path. A task's handlers are pending before its report is written.

// restoredPaths has the markers that a run has found. It belongs to the fleet, since the extra shells of a
// delegate list none themselves.
type restoredPaths struct {
	mu      sync.Mutex
	markers map[markerSite][]hostrecord.Restored
	changed map[changedStep]bool
}

// markerSite is one account of a host.
type markerSite struct {
	host   string
	become bool
}

// changedStep is a step that has changed a marked path, or has reported that.
type changedStep struct{ owner, stage, id string }

func markerSiteOf(h *Host) markerSite {
	return markerSite{h.Name, h.inventory.Connection.Become.Enabled}
}

// add notes the markers in the host's present account.
func (r *restoredPaths) add(h *Host, found []hostrecord.Restored) {
	r.mu.Lock()
	defer r.mu.Unlock()
	site := markerSiteOf(h)
	for _, m := range found {
		if !slices.ContainsFunc(r.markers[site], func(known hostrecord.Restored) bool { return known.File == m.File }) {
			set(&r.markers, site, append(r.markers[site], m))
		}
	}
}

// noteChanged keeps a repeated step from reporting a change again.
func (r *restoredPaths) noteChanged(it *item) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.markers) > 0 {
		set(&r.changed, changedStep{it.owner.Name, it.stage, it.step.ID}, true)
	}
}

// of returns the markers of what a plan's task manages, unless it has reported them.
func (r *restoredPaths) of(p plan) (found []hostrecord.Restored) {
	it := p.item
	r.mu.Lock()
	all := r.markers[markerSiteOf(it.host)]
	done := r.changed[changedStep{it.owner.Name, it.stage, it.step.ID}]
	r.mu.Unlock()
	_, undoesOrPrunes := it.task.(hostrecord.Describer)
	if len(all) == 0 || done || undoesOrPrunes || hasOwnShell(it.step) || it.step.Harmless {
		return nil
	}
	effects := it.effects(p.from)
	managed := managedPaths(effects)
	keys := sync.OnceValue(func() []string { return reportKeys(it) })
	for _, m := range all {
		isPath := func(r effect.Resource) bool { return m.Affects(path.Clean(r.Name), r.Kind == effect.Tree) }
		isUnit := func(r effect.Resource) bool { return r.Kind == effect.Unit && m.AffectsUnit(r.Name) }
		manages := slices.ContainsFunc(managed, isPath) || slices.ContainsFunc(effects.Alters, isUnit)
		if manages && !ignores(it.task, m.Aspect) && !m.ReportedBy(keys()) {
			found = append(found, m)
		}
	}
	return found
}

// reportKeys returns the keys by which a later run knows a task: one that survives a new name or position, and
// one that survives new arguments. They are stored on the host, so they are short and cover no known secret.
func reportKeys(it *item) []string {
	key := func(texts ...string) string {
		for i, text := range texts {
			texts[i] = it.host.events.Mask.Certain().Text(text)
		}
		return stepid.Sum(append(texts, it.owner.Name)...)[:8]
	}
	return []string{key(stepid.Of(it.task).Texts...), key(it.taskKey(), path.Base(it.place()))}
}

// managedPaths returns nothing for a task that only alters paths as a side effect.
func managedPaths(e effect.Effects) (paths []effect.Resource) {
	if members := effect.MembersOf(e); members != nil {
		return effect.Path.Of(members...)
	}
	for _, r := range e.Alters {
		switch r.Kind {
		case effect.Anything, effect.Mentioned, effect.Package, effect.User, effect.Group, effect.Unit:
			return nil
		case effect.Path, effect.Tree:
			paths = append(paths, r)
		}
	}
	return paths
}

func ignores(t tasks.Task, a hostrecord.Aspect) bool {
	i, is := innermost(t).(hostrecord.Ignorer)
	return is && i.Ignores(a)
}

// KeepResults says whether the play is built again with the results of the next stages. No host may be at work.
func (f *Fleet) KeepResults(keep bool) { f.keepsResults = keep }

// resultIsUsed reports whether a later task may depend on whether the item has changed anything.
func (it *item) resultIsUsed() bool { return it.resultUsed || it.step.Ordering().ResultUsed }

// withRestored gives a plan that is in sync a change, if an undo has restored its path and anything may follow from that.
func (p plan) withRestored() plan {
	it := p.item
	matters := it.resultIsUsed() || len(it.step.Notify) > 0 || len(it.notify) > 0
	if !matters || !p.inSync() || it.independent || it.started != nil || it.host.fleet.restored.of(p) == nil {
		return p
	}
	const text = "restored by an undo"
	step := tasks.Step{Op: tasks.Run, Field: "undo", Want: text, Do: ":", Summary: tasks.Summary{Planned: text, Done: text, Complete: true}}
	p.ownChange = new(p.change)
	p.change = tasks.Change{Always: true, Steps: []tasks.Step{step}, Warning: p.change.Warning}
	return p
}

// onlyRestored reports whether the plan's change is that of [plan.withRestored].
func (p plan) onlyRestored() bool { return p.ownChange != nil }

// reportRestored has the link of a change add its report to the markers of its paths.
func reportRestored(p plan, l *session.Link) {
	if p.change.Empty() {
		return
	}
	var files sh.Script
	for _, m := range p.item.host.fleet.restored.of(p) {
		files += ` "$hrun_state"/owed/` + sh.Word(m.File)
	}
	if files == "" {
		return
	}
	l.Writer = nil // a series has no follow-up
	if l.FollowUp == nil {
		l.FollowUp = &session.FollowUp{Command: ":", Succeeded: func() {}}
	}
	report := sh.Cmd("echo", hostrecord.Report(time.Now(), reportKeys(p.item)))
	l.FollowUp.Command = "for hrun_debt in" + files + `; do [ ! -s "$hrun_debt" ] || ` + report + ` >>"$hrun_debt"; done; ` + l.FollowUp.Command
}
