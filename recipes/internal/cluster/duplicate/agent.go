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

// probe has the masters as its arguments. It sets $second_state if haproxy runs on the active node, but the agent
// knows none. That happens if the agent that it has replaced left no trace of itself in the process. Pacemaker only
// notices at its next monitor, and then starts a second one.
func (a *Agent) probe() sh.Script {
	if a == nil {
		return ""
	}
	return `second_doubt=$#
for second_id; do ! second_by_agent "$second_id" || second_doubt=0; done
if [ $second_doubt != 0 ] && [ -x ` + sh.Word(a.Path) + ` ]; then
	second_vip=$(` + sh.Cmd("ip", "-o", "address", "show", "to", a.VIP.String()) + `) || exit
	[ -z "$second_vip" ] || ` + sh.Cmd("env", "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=haproxy", a.Path, "status") + ` >/dev/null 2>&1
	[ $? != 7 ] || second_state=unmanaged
fi
`
}

// unmanagedOn returns an error for an instance that serves in place of the managed one, or nil.
func (a *Agent) unmanagedOn(n node) error {
	for _, i := range n.listening() {
		if n.unmanaged && (i.usesConfig || i.inPIDFile) {
			return unmanagedError{pid: i.pid, socket: i.sockets[0], resource: a.Resource}
		}
	}
	return nil
}

type unmanagedError struct {
	pid      string
	socket   socket
	resource string
}

func (e unmanagedError) Error() string {
	return fmt.Sprintf("process %s listens on %s, but the resource agent has not started it. Reloads do not reach it, so clients may get an old configuration",
		e.pid, e.socket)
}

// Hint starts the new process first, so that no client is refused.
func (e unmanagedError) Hint() string {
	return "to replace it, on this node, run: " + string(sh.Cmd("crm_resource", "--refresh", "--resource", e.resource)) +
		" && crm_resource --wait && kill -s USR1 " + e.pid
}
