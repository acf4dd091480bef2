package converge

import (
	"path"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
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
// [hostrecord.Restored], and a task that manages the path gets a change that does nothing but remove that marker.
//
// Invariant: a marker holds for the whole run that has found it, since several tasks may manage one path, but only
// once for each task. A task's handlers are pending before the marker goes.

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
		if !slices.Contains(r.markers[site], m) {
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

// of returns the markers of the paths that a plan's task manages.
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
	managed := managedPaths(it.effects(p.from))
	for _, m := range all {
		affects := func(r effect.Resource) bool { return m.Affects(path.Clean(r.Name), r.Kind == effect.Tree) }
		if slices.ContainsFunc(managed, affects) && !ignores(it.task, m.Aspect) {
			found = append(found, m)
		}
	}
	return found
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

// removeRestored has the link of a change remove the markers of its paths.
func removeRestored(p plan, l *session.Link) {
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
	l.FollowUp.Command = "rm -f" + files + "; " + l.FollowUp.Command
}
