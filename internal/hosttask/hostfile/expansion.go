package hostfile

import (
	"path"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Expansion is the task that prints a path in full.
type Expansion = expansion

type expansion struct{ Name string }

func (e expansion) String() string { return "path " + e.Name }

func (e expansion) Probe() sh.Script {
	return login.Directory + "p=" + Path{Name: e.Name}.Word() + `
case $p in /*) printf %s "$p" ;; *) printf %s "${PWD%/}/$p" ;; esac`
}

func (expansion) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

func (e expansion) Effects(string) effect.Effects {
	return effect.With(effect.Effects{Reads: Path{Name: e.Name}.home()}, effect.Isolated)
}

func (e expansion) Sample() (before, after string) {
	full := path.Join("/root", e.Name)
	return full, full
}

// HasVariable reports whether a path names an environment variable.
func HasVariable(name string) bool { return variable().MatchString(name) }
