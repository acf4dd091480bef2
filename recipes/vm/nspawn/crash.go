package nspawn

import (
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var _ lab.Crasher = Provider{}

// Crash kills all processes of a container, and its keeper before it can react.
func (Provider) Crash(l lab.Lab, m lab.Machine) tasks.Task {
	return hypervisor.Crashed{Lab: l.Name, Machine: m.Name, Cut: outsides(l, m)}
}

// Start boots an existing container. If an interrupted crash left it running
// without a link, Start completes the crash first.
func (Provider) Start(l lab.Lab, m lab.Machine) sh.Script {
	r := running(l, m)
	return hypervisor.With(`[ -d "$dir/upper" ] || { echo "there is no machine $machine" >&2; exit 1; }
`+r.start(outsides(l, m)), "machine", m.Name, "dir", r.Dir)
}

// outsides returns the names of the ends of a machine's links at the bridges.
func outsides(l lab.Lab, m lab.Machine) (all []string) {
	for _, k := range m.Links {
		all = append(all, outside(l, m, k))
	}
	return all
}
