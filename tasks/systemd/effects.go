package systemd

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// unitFiles returns the places where a unit, or its template, may be defined.
func unitFiles(unit string) (all []tasks.Resource) {
	if !strings.Contains(unit, ".") {
		unit += ".service"
	}
	names := []string{unit}
	if template, instance, ok := strings.Cut(unit, "@"); ok {
		names = append(names, template+"@"+path.Ext(instance))
	}
	for _, dir := range []string{directory, "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"} {
		for _, name := range names {
			all = append(all, tasks.Path.Of(dir+"/"+name)...)
		}
	}
	return all
}

// Effects implements [tasks.Declarer].
func (u Unit) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Unit.Of(u.Name))
	files := unitFiles(u.Name)
	e.Reads = append(e.Reads, files...)
	if u.Mask != "" { // a mask is a link in the place of the first one
		e.Alters = append(e.Alters, files[0])
	}
	return e
}

// Effects implements [tasks.Declarer].
func (u Current) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Unit.Of(u.Unit))
	e.Reads = append(e.Reads, tasks.Tree.Of(u.Files...)...)
	return e
}

// Effects implements [tasks.Declarer].
func (DefaultTarget) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Path.Of(directory + "/default.target"))
}

// Effects implements [tasks.Declarer].
func (f UnitFile) Effects(got string) tasks.Effects { return part.AfterLine(f.file(), got) }

// Effects implements [tasks.Declarer].
func (d DropIn) Effects(got string) tasks.Effects {
	if dir := path.Dir(d.path()); d.Only || strings.HasSuffix(got, "\nmissing\n") {
		return effect.Manages(tasks.Tree.Of(dir))
	}
	return part.AfterLine(d.file(), got)
}

// Effects implements [tasks.Declarer].
func (t Timer) Effects(got string) tasks.Effects {
	e := t.parts().Effects(got)
	c, _ := t.Plan(got)
	if t.Command != "" && !t.Absent && !c.Empty() { // a package of its name may bring a daemon
		e.Reads = append(e.Reads, tasks.Package.Of(t.Name)...)
	}
	return e
}
