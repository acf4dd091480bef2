package duplicate

import (
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Agent describes a haproxy that pacemaker runs through hrun's resource agent.
type Agent struct {
	Path     string     // of the agent
	Resource string     // its ID in the cluster
	VIP      netip.Addr // the node that has it also runs the resource
}

// ownAgent is a line of hrun's agent. A probe must not run any other, since that might change the node.
const ownAgent = "# OCF resource agent for haproxy, run as a daemon with a master process and"

// probe has the masters as its arguments. It sets $proxies_state if haproxy runs on the active node, but the agent
// knows none. That happens if the agent that it has replaced left no trace of itself in the process. Pacemaker only
// notices at its next monitor, and then starts a second one.
func (a *Agent) probe() sh.Script {
	if a == nil {
		return ""
	}
	return `proxies_unrecognized=$#
for proxies_id; do ! proxies_by_agent "$proxies_id" || proxies_unrecognized=0; done
if [ $proxies_unrecognized != 0 ] && ` + sh.Cmd("grep", "-qsF", ownAgent, a.Path) + `; then
	proxies_vip=$(` + sh.Cmd("ip", "-o", "address", "show", "to", a.VIP.String()) + `) || exit
	[ -z "$proxies_vip" ] || ` + a.status() + ` >/dev/null 2>&1
	[ $? != 7 ] || proxies_state=unmanaged
fi
`
}

// status returns 0 if the agent's haproxy runs, and 7 if it knows none.
func (a *Agent) status() sh.Script {
	return sh.Cmd("env", "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=haproxy", a.Path, "status")
}

// unmanagedOn returns an error for an instance that serves in place of the managed one, or nil.
func (a *Agent) unmanagedOn(n node) error {
	for _, i := range n.listening() {
		if n.unmanaged && (i.usesConfig || i.inPIDFile) {
			return unmanagedError{pid: i.pid, socket: i.sockets[0], agent: a}
		}
	}
	return nil
}

type unmanagedError struct {
	pid    string
	socket socket
	agent  *Agent
}

func (e unmanagedError) Error() string {
	return fmt.Sprintf("process %s listens on %s, but the resource agent has not started it. Reloads do not reach it, so clients may get an old configuration",
		e.pid, e.socket)
}

// Hint stops the process only once the new one runs. Pacemaker starts none in maintenance mode.
func (e unmanagedError) Hint() string {
	refresh := sh.Cmd("crm_resource", "--refresh", "--resource", e.agent.Resource)
	return fmt.Sprintf("to replace it, outside maintenance mode, run on this node: %s && crm_resource --wait && %s && kill -s USR1 %s",
		refresh, e.agent.status(), e.pid)
}
