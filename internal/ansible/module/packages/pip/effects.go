package pip

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

const (
	distribution effect.Kind = "Python package"     // by its environment and its name
	dependencies effect.Kind = "Python environment" // the packages there that no task names
)

// resolve returns a path as pip finds it, with relative ones in a directory that chdir overrides.
func (e environment) resolve(name, directory string) string {
	if name == "" || strings.ContainsAny(name[:1], "/~$") {
		return name
	}
	return path.Join(cmp.Or(e.Directory, directory), name)
}

func (r request) Effects(got string) effect.Effects {
	venv := r.Environment.resolve(r.Environment.Virtualenv, "")
	place := cmp.Or(venv, "system")
	e := effect.Effects{Alters: dependencies.Of(place)}
	_, wanted, _ := r.wanted(got)
	for _, p := range wanted {
		own := distribution.Of(place + " " + p.Name)
		e.Reads, e.Alters = append(e.Reads, own...), append(e.Alters, own...)
	}
	c, err := r.Plan(got)
	if r.onlyUpgrades(got, c) { // later versions hardly matter to other tasks, and usually there are none
		return effect.Effects{}
	}
	installs := err != nil || !c.Empty() && c.Steps[0].Field == "packages"
	if installs || r.State == "absent" {
		e.Reads = append(e.Reads, dependencies.Of(place)...)
	}
	e.Reads = append(e.Reads, installer.Files(r.Environment.resolve(r.File, "/tmp"))...)
	switch {
	case venv != "":
		e.Reads = append(e.Reads, effect.Path.Of(path.Join(venv, "bin/activate"))...)
		if installs {
			e.Alters = append(e.Alters, effect.Tree.Of(venv)...)
		} else { // the virtualenv itself stays
			e.Alters = append(e.Alters, effect.Tree.Of(path.Join(venv, "lib"))...)
		}
	case installs: // the host's packages and pip's share their dependencies and directories
		e = effect.With(e, effect.Preempted|effect.Installs)
	}
	if !installs && !c.Empty() { // pip runs whatever the earlier tasks do
		return e
	}
	return installer.Conditional(e)
}
