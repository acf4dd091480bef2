package kernel

import (
	"github.com/hrun-dev/hrun/internal/hosttask/kernelstate"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Loaded loads or unloads a module of the running kernel, like Ansible's modprobe module. Choose [Module] for
// one that must also be loaded at boot.
type Loaded struct {
	Name       string
	Parameters string // as on modprobe's command line; those of a loaded module are not compared
	Absent     bool   // unload it
}

func (l Loaded) task() ported.Task {
	t, err := kernelstate.Load(l.Name, l.Parameters, l.Absent)
	return ported.Task{Inner: t, Invalid: err}
}

var (
	_ tasks.Task     = Loaded{}
	_ tasks.Sampler  = Loaded{}
	_ tasks.Declarer = Loaded{}
)

// Validate checks the name and the parameters.
func (l Loaded) Validate() error { return l.task().Invalid }

// String returns "module NAME".
func (l Loaded) String() string { return l.task().String() }

// Probe prints whether the module is loaded, or can be.
func (l Loaded) Probe() sh.Script { return l.task().Probe() }

// Plan returns an error if the kernel has no such module.
func (l Loaded) Plan(got string) (tasks.Change, error) { return l.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (l Loaded) Effects(got string) tasks.Effects { return l.task().Effects(got) }

// Sample simulates a host on which the module is not loaded.
func (l Loaded) Sample() (before, after string) { return l.task().Sample() }
