package recipestest

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Two tasks are opposites if no host can satisfy both. A model finds those that manage files. For the others, only the
// fields tell: a sample makes up what its task leaves alone, so it would show conflicts that no host has.

func mayHaveOpposite(t tasks.Task) bool {
	switch byValue(t).(type) {
	case systemd.Unit, systemd.DropIn, packages.Set, pip.Packages, postgresql.Grant:
		return true
	}
	return false
}

func areOpposites(a, b tasks.Task) bool { return reverts(a, b) || reverts(b, a) }

// reverts reports whether a task takes away some of what another has made.
func reverts(t, other tasks.Task) bool {
	other = byValue(other)
	switch t := byValue(t).(type) {
	case systemd.Unit:
		o, is := other.(systemd.Unit)
		isSame := is && strings.TrimSuffix(t.Name, ".service") == strings.TrimSuffix(o.Name, ".service")
		return isSame && (clash(t.State, o.State) || clash(t.Boot, o.Boot) || clash(t.Mask, o.Mask))
	case systemd.DropIn:
		o, is := other.(systemd.DropIn)
		return is && t.Unit == o.Unit && !o.Absent && (t.Only && t.Name != o.Name || t.Absent && t.Name == o.Name)
	case packages.Set:
		o, is := other.(packages.Set)
		return is && len(withoutPackages(t.Absent, slices.Concat(o.Names, o.Latest))) < len(t.Absent)
	case pip.Packages:
		o, is := other.(pip.Packages)
		return is && shareVirtualenv(t, o) && slices.ContainsFunc(o.Names, rulesOut(t))
	case postgresql.Grant:
		o, is := other.(postgresql.Grant)
		return is && (t.Exact || t.Absent) && !o.Absent && overlap(t, o) && revokes(t, o.Privileges)
	}
	return false
}

// clash reports whether two values of a field are both set, and differ.
func clash[T ~string](a, b T) bool { return a != "" && b != "" && a != b }

// overlap reports whether two grants concern one role and one object.
func overlap(a, b postgresql.Grant) bool {
	scope := func(g postgresql.Grant) [4]any {
		return [...]any{cmp.Or(g.Database, g.Login.Database), cmp.Or(g.Schema, "public"), cmp.Or(g.On, postgresql.Tables), g.Future}
	}
	sharesObject := a.All || b.All || len(a.Objects)+len(b.Objects) == 0 || intersect(a.Objects, b.Objects)
	return isSameServer(a.Login, b.Login) && scope(a) == scope(b) && sharesObject && intersect(a.Roles, b.Roles)
}

func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
}

// revokes reports whether a grant that is exact or absent takes away one of the privileges.
func revokes(g postgresql.Grant, privileges []string) bool {
	held := g
	held.Privileges, held.Absent = privileges, false
	if g.Exact {
		held.Privileges = slices.Concat(privileges, g.Privileges)
	}
	_, output := held.Sample()
	return !isInSync(g, output)
}

// outputAfterOpposite returns what the probe prints for a task that was in sync until its opposite was applied.
func outputAfterOpposite(applied, t tasks.Task) string {
	switch t := byValue(t).(type) {
	case systemd.Unit:
		return unitAfter(byValue(applied).(systemd.Unit), t)
	case packages.Set:
		output, _ := packagesAfter([]tasks.Task{t, byValue(applied)}, t)
		return output
	case pip.Packages:
		return pipAfter(byValue(applied).(pip.Packages), t)
	}
	if reverts(applied, t) {
		return newHostOutput(t)
	}
	return program.UnknownDifference
}

func unitAfter(applied, u systemd.Unit) string {
	both := systemd.Unit{
		State: cmp.Or(applied.State, u.State), Boot: cmp.Or(applied.Boot, u.Boot, systemd.Enabled), Mask: cmp.Or(applied.Mask, u.Mask),
	}
	_, output := both.Sample()
	if !canPlan(u, output) || isInSync(u, output) { // in a sample, a unit that is off is not installed
		return program.UnknownDifference
	}
	return output
}

// noteOpposable remembers a task that another may undo.
func (w *World) noteOpposable(host string, t tasks.Task) {
	isKnown := func(other tasks.Task) bool { return reflect.DeepEqual(other, t) }
	if mayHaveOpposite(t) && !slices.ContainsFunc(w.opposable[host], isKnown) {
		w.opposable[host] = append(w.opposable[host], t)
	}
}

// undoOpposites gives work to the opposites of a task that has been applied.
func (w *World) undoOpposites(applied simulation.Task) {
	if !mayHaveOpposite(applied.Task) {
		return
	}
	for _, t := range w.opposable[applied.Host] {
		w.undoIfOpposite(applied, t)
	}
}

// undoIfOpposite leaves a task alone that has work anyway, since that may be more than the other has undone.
func (w *World) undoIfOpposite(applied simulation.Task, t tasks.Task) {
	if !areOpposites(applied.Task, t) {
		return
	}
	where := probeAt(applied.Host, t.Probe())
	r := reopening{place: place{where, t}, cause: applied, before: w.current(where, t), after: outputAfterOpposite(applied.Task, t)}
	if isInSync(t, r.before) {
		w.reopen(where, t, r.after)
		w.reopened[applied.Host] = append(w.reopened[applied.Host], r)
	}
}

// inheritOpposites gives work to the steps whose opposite the earlier play has left in effect.
func (w *World) inheritOpposites(e edition, standing []tasks.Task) {
	for _, s := range e.later {
		if w.isHeir(s) {
			w.oppose(e.host, standing, s.Task)
		}
		if s.If == nil {
			standing = withoutOpposites(standing, s.Task)
		}
		standing = withoutRemoved(standing, s.Task)
	}
}

func (w *World) oppose(host string, standing []tasks.Task, t tasks.Task) {
	for _, other := range standing {
		w.undoIfOpposite(simulation.Task{Host: host, Task: other}, t)
	}
}

// standingAfter returns the tasks that may have opposites, and are certain to be in effect after some steps.
func standingAfter(steps []ownedStep) (standing []tasks.Task) {
	for _, s := range steps {
		if s.Kind == program.Try || s.Kind == program.Barrier {
			continue
		}
		standing = slices.DeleteFunc(standing, func(t tasks.Task) bool { return mayUndo(s.Task, t) })
		if s.isPlain() && s.If == nil && mayHaveOpposite(s.Task) {
			standing = append(standing, s.Task)
		}
	}
	return standing
}

// withoutRemoved leaves out the tasks whose files another may remove. A simulated removal does not see a virtualenv.
func withoutRemoved(all []tasks.Task, t tasks.Task) []tasks.Task {
	_, isRemoval := byValue(t).(file.Absent)
	return slices.DeleteFunc(all, func(other tasks.Task) bool { return isRemoval && mayUndoDirectly(t, other) })
}

func withoutOpposites(all []tasks.Task, t tasks.Task) []tasks.Task {
	return slices.DeleteFunc(all, func(other tasks.Task) bool { return areOpposites(t, other) })
}
