package kernel

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Module loads a kernel module now and at boot, through
// /etc/modules-load.d/hrun-NAME.conf (modules-load.d(5)). Built-in modules
// count as loaded. The file is written only after the module has loaded
// successfully.
type Module struct {
	Name string // as in /lib/modules, e.g. br_netfilter; not an alias

	// Absent unloads the module and removes the file. The task fails if the
	// module is in use. Use [Blacklist] to stop anything else from loading it
	// again.
	Absent bool

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = Module{}
	_ tasks.Sampler = Module{}
)

// Validate checks the module name.
func (m Module) Validate() error { return checkName(m.Name) }

func (m Module) String() string { return "module " + m.Name }

func (m Module) path() string {
	return m.root + "/etc/modules-load.d/hrun-" + canonical(m.Name) + ".conf"
}

func (m Module) file() file.Part {
	return file.Content{Path: m.path(), Body: canonical(m.Name) + "\n", Owner: "root:root"}.Unless(m.Absent)
}

// Probe prints the state of the module and of the file.
func (m Module) Probe() sh.Script {
	return sh.Lines(sh.Group(look(m.root, m.Name)), sh.Group(m.file().Probe()))
}

// Plan compares the module's state and the file. It returns a [MissingError] if
// the running kernel has no such module to load.
func (m Module) Plan(got string) (c tasks.Change, err error) {
	if err := m.Validate(); err != nil {
		return c, err
	}
	how, rest, err := parse(m.Name, got)
	missing := (*MissingError)(nil)
	if err != nil && (!m.Absent || !errors.As(err, &missing)) {
		return c, err
	}
	kept, err := m.file().Plan(rest)
	if err != nil {
		return c, err
	}
	writable.Need(&kept, m.path())
	switch {
	case m.Absent && how == builtIn:
		return c, fmt.Errorf("module %s is built into the kernel", m.Name)
	case m.Absent && how == loaded:
		c.Differ("module", loaded, "not loaded", sh.Cmd("modprobe", "-r", m.Name))
		c.Steps[0].Preview = removable(m.root, m.Name)
	case !m.Absent && how == available:
		c.Differ("module", "not loaded", loaded, sh.Cmd("modprobe", m.Name))
		c.Steps[0].Preview = loadable
	}
	c.Steps = append(c.Steps, kept.Steps...)
	return c, nil
}

// Sample simulates an available module that is not loaded yet.
func (m Module) Sample() (before, after string) {
	none, kept := m.file().Sample()
	if m.Absent {
		return available + "\n" + none, available + "\n" + kept
	}
	return available + "\n" + none, loaded + "\n" + kept
}
