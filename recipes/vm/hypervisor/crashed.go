package hypervisor

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Crashed stops a machine as a power failure would, by killing all its
// processes. A container's unsynced writes survive, because it shares the
// hypervisor's kernel.
//
// A container's interfaces are removed first: its network namespace outlives
// its processes, and would keep answering on its addresses.
type Crashed struct {
	Lab, Machine string
	Cut          []string // names of the interfaces that lead to the machine, in the network namespace of the lab
}

func (c Crashed) String() string { return "machine " + c.Machine + " crashed" }

// Probe prints whether the machine is on.
func (c Crashed) Probe() sh.Script {
	return With(Tree+`group=$tree/machine/$machine
`+Alive+`echo "$state"`, "lab", c.Lab, "machine", c.Machine)
}

// Plan kills the machine if it is running.
func (c Crashed) Plan(got string) (change tasks.Change, err error) {
	was := strings.TrimSpace(got)
	if was != "running" && was != "stopped" {
		return change, fmt.Errorf("the probe printed %q", got)
	}
	change.Differ("power", was, "stopped", With(End+`links=$(ip -n "$net" -o link show) || exit
for link in $cut; do
	case $links in *" $link@"* | *" $link:"*) ip -n "$net" link del "$link" || exit ;; esac
done
end "$lab/machine/$machine"`, "lab", c.Lab, "machine", c.Machine, "net", Namespace(c.Lab, "net"), "cut", strings.Join(c.Cut, " ")))
	return change, nil
}
