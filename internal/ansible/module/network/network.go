// Package network has the modules with which a host talks to servers: uri, get_url and git.
package network

import "github.com/hrun-dev/hrun/tasks"

// unverified returns a change whose script reports what it has done. Another probe could
// not confirm it, because a server may answer differently every time.
func unverified(step tasks.Step) tasks.Change {
	return tasks.Change{Always: true, Steps: []tasks.Step{step}}
}
