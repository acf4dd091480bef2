package hostfile

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Absolute returns a path argument as a look would take it, for a task that needs an absolute path.
// It asks the host only if the path is relative or has something to expand. "" stays empty.
func Absolute(c *module.Call, name string) (string, error) {
	if name == "" || path.IsAbs(name) && !variable().MatchString(name) {
		return name, nil
	}
	o, err := c.Do(expansion{name})
	return o.Before, err
}

// Completing returns the modules such that they get the arguments marked [module.Param.Full] as
// absolute paths.
func Completing(modules []module.Module) []module.Module {
	for i, m := range modules {
		modules[i].Run = func(c *module.Call) (module.Result, error) {
			for _, p := range m.Params {
				if !p.Full || !c.Has(p.Name) || strings.Contains(c.String(p.Name), "://") { // dnf takes a URL as conf_file
					continue
				}
				full, err := Absolute(c, c.String(p.Name))
				if err != nil {
					return nil, err
				}
				c.Replace(p.Name, full)
			}
			return m.Run(c)
		}
	}
	return modules
}

// expansion is the task that prints a path in full.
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
