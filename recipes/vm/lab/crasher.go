package lab

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Crasher is a [Provider] that can crash and restart a machine, for failover
// tests. The provider for existing machines does not implement it. Both methods
// affect only the given machine.
type Crasher interface {
	// Crash returns a hypervisor task that stops a machine abruptly, as a power
	// failure would. The machine, the data written to its disk and its forwarded
	// port are kept. It does nothing if the machine is off.
	Crash(Lab, Machine) tasks.Task

	// Start returns a script that starts the machine again, without waiting for it
	// to boot. The script does nothing if the machine is running, and fails if it
	// does not exist.
	Start(Lab, Machine) sh.Script
}
