package kernel

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// running is the kind of the modules in the running kernel.
const running tasks.Kind = "kernel module"

// Effects implements [tasks.Declarer].
func (m Module) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Path.Of(m.path()), running.Of(canonical(m.Name)))
}

// Effects implements [tasks.Declarer].
func (b Blacklist) Effects(got string) tasks.Effects {
	return effect.Manages(configuration(b.path(), got), running.Of(canonical(b.Module)))
}

// Effects implements [tasks.Declarer].
func (o Options) Effects(got string) tasks.Effects {
	return effect.Manages(configuration(o.path(), got))
}

// configuration returns a file in modprobe.d, and that directory if the task has to create it.
func configuration(p, got string) []tasks.Resource {
	if strings.HasSuffix(got, "missing\n") {
		return tasks.Path.Of(p, path.Dir(p))
	}
	return tasks.Path.Of(p)
}
