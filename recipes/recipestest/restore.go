package recipestest

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/firstrun"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// A simulation must not show work that a run may not have. So a task loses what an opposite has given it as soon as
// another may have done that work.

// reopening is the work that an opposite has given to a task.
type reopening struct {
	place
	cause         simulation.Task // has no owner if it is of the earlier play
	before, after string          // what the probe prints without and with that work
}

// restore takes back the work on a host whose cause may be undone.
func (w *World) restore(host string, isUndone func(cause simulation.Task) bool) {
	if len(w.reopened[host]) == 0 {
		return
	}
	var open []reopening
	for _, r := range w.reopened[host] {
		switch {
		case w.current(r.at, r.task) != r.after: // it has been applied, or the test has said otherwise
		case isUndone(r.cause):
			w.reopen(r.at, r.task, r.before)
		default:
			open = append(open, r)
		}
	}
	w.reopened[host] = open
}

// restoreAfterChange takes a task that has been applied. If it is delegated, it may still act on its owner, as a reset does.
func (w *World) restoreAfterChange(t simulation.Task) {
	isUndone := func(cause simulation.Task) bool { return mayUndo(t.Task, cause.Task) }
	w.restore(t.Host, isUndone)
	w.restore(t.Owner, isUndone)
}

// restoreAfterEvent is for a task that is in sync only because it has not seen an earlier change of this run, such as
// a script that starts a unit unless that is active.
func (h *hosts) restoreAfterEvent(e report.Event) {
	switch {
	case len(h.world.reopened) == 0:
	case e.Result == report.Changed:
		h.changed[[3]string{e.Host, e.ID, e.Task}] = true
	case e.Result == report.OK && e.Type == report.TypeTask:
		h.restoreAfterIdle(e.Host, h.world.listed()[stepKey{e.Stage, e.Host, e.ID, e.Task}])
	}
}

func (h *hosts) restoreAfterIdle(host string, s listedStep) {
	var t tasks.Task
	if s.Step != nil {
		host, t = s.Host, s.Task
	}
	h.world.restore(host, func(cause simulation.Task) bool {
		return h.changed[[3]string{cause.Owner, cause.ID, cause.Name}] && mayUndoDirectly(t, cause.Task)
	})
}

// mayUndo reports whether a task may take back what an earlier one has done. Nil stands for any task.
func mayUndo(t, earlier tasks.Task) bool {
	isPackage := func(r effect.Resource) bool { return r.Kind == effect.Package } // its scripts may do anything
	return mayUndoDirectly(t, earlier) || slices.ContainsFunc(alteredBy(t), isPackage)
}

// mayUndoDirectly leaves out the side effects of packages.
func mayUndoDirectly(t, earlier tasks.Task) bool {
	switch was := byValue(earlier).(type) {
	case systemd.Unit:
		if now, is := byValue(t).(systemd.Unit); is {
			now.Name = was.Name // one may be an alias of the other, or depend on it
			return areOpposites(now, was)
		}
	case pip.Packages:
		if now, is := byValue(t).(pip.Packages); is && now.Virtualenv != "" {
			return mayUndoPip(now, was)
		}
	case postgresql.Grant:
		if now, is := byValue(t).(postgresql.Grant); is {
			return mayRevoke(now, was) || mayRevoke(was, now)
		}
		if isRestart(t) {
			return was.Exact || was.Absent // a service may grant what it needs as it starts
		}
	default:
		if isRestart(t) {
			return false
		}
	}
	return isOpaque(t) || mayTouch(alteredBy(t), alteredBy(earlier))
}

// mayRevoke ignores the servers and the objects, since each may have several names.
func mayRevoke(g, other postgresql.Grant) bool {
	return (g.Exact || g.Absent) && !other.Absent && intersect(g.Roles, other.Roles)
}

func isRestart(t tasks.Task) bool {
	m, _ := t.(program.Marker)
	switch m.Action.(type) {
	case systemd.Restart, systemd.Reload:
		return true
	}
	return false
}

// mayTouch reports whether a change to some resources may reach others. Only files are known to be independent.
func mayTouch(changed, others []effect.Resource) bool {
	return slices.ContainsFunc(changed, func(a effect.Resource) bool {
		return slices.ContainsFunc(others, func(b effect.Resource) bool {
			if isFile(a) && isFile(b) {
				return subpath.Within(a.Name, b.Name) || subpath.Within(b.Name, a.Name)
			}
			return a.Kind == b.Kind
		})
	})
}

func isFile(r effect.Resource) bool { return r.Kind == effect.Path || r.Kind == effect.Tree }

func alteredBy(t tasks.Task) []effect.Resource {
	_, isMarker := t.(program.Marker)
	if isMarker {
		return nil
	}
	e, _ := effect.Of(t, "")
	return e.Alters
}

// isOpaque reports whether a task may do anything, as a script, a handler or a module does. Nil stands for any task.
func isOpaque(t tasks.Task) bool {
	m, isMarker := t.(program.Marker)
	if isMarker {
		return !m.IsCondition() && !m.IsUpdate()
	}
	return t == nil || !firstrun.IsBuiltIn(byValue(t)) || isScript(t)
}
