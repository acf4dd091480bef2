package npm

import (
	"path"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// global is a package outside any project. It keeps its dependencies to itself.
const global effect.Kind = "global npm package"

func (r request) Effects(string) effect.Effects {
	if r.Path == "" {
		own := []effect.Resource{{Kind: global, Name: r.Name}}
		return installer.Conditional(effect.With(effect.Manages(own), effect.Installs))
	}
	modules, manifest := path.Join(r.Path, "node_modules"), path.Join(r.Path, "package.json")
	e := effect.Effects{
		Reads:  append(installer.Files(manifest), effect.Tree.Of(modules)...),
		Alters: append(effect.Tree.Of(modules), effect.Path.Of(path.Join(r.Path, "package-lock.json"))...),
	}
	if r.Name != "" {
		e.Alters = append(e.Alters, effect.Path.Of(manifest)...)
	}
	return installer.Conditional(e)
}
