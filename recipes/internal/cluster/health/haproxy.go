package health

import (
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Accepted checks that haproxy would start with its current configuration. That
// matters most on passive nodes.
func Accepted(path string) Look {
	return Look{
		Name: "haproxy accepts its configuration",
		Script: `command -v haproxy >/dev/null || { echo 'haproxy is not installed'; exit 1; }
said=$(` + sh.Cmd("haproxy", "-c", "-f", path) + ` 2>&1) && exit 0
why=$(printf '%s\n' "$said" | sed -n 's/^\[ALERT\] *([0-9]*) *: *//p' | sed 1q)
echo "it would not start: ${why:-no reason given}"
exit 1`,
		Remedy: "on this node, run haproxy -c -f " + sh.Quote(path) + " for details; apply the recipe again to restore the file",
	}
}

// namesakes matches the command lines of processes that are named haproxy but serve nobody: the
// resource agent, a check of a configuration, and the agent's request to the stats socket. A child of the
// agent has its name until it starts another program, so read the name again after the command line.
const namesakes = `/resource[.]d/| -c | /dev/stdin `

// Follows checks that haproxy runs on the node with the VIP and nowhere else. It
// is for proxies that move with the VIP.
func Follows(address netip.Addr) Look {
	return Look{
		Name: "haproxy is where the address is",
		Script: `shown=$(` + sh.Cmd("ip", "-o", "addr", "show", "to", address.String()) + `) || exit 2
runs=no
for dir in /proc/[0-9]*; do
	{ read -r comm <"$dir/comm"; } 2>/dev/null && [ "$comm" = haproxy ] || continue
	if tr '\0' ' ' 2>/dev/null <"$dir/cmdline" | grep -qvE '` + namesakes + `' && grep -qsx haproxy "$dir/comm"; then runs=yes; break; fi
done
case $runs,$shown in
yes,?*) echo "both are on this node" ;;
no,) echo "neither is on this node" ;;
yes,) echo ` + sh.Word("haproxy runs here, and "+address.String()+" is not here: something other than the cluster has started it") + `; exit 1 ;;
*) echo ` + sh.Word(address.String()+" is here, and haproxy does not run here: clients are refused") + `; exit 1 ;;
esac`,
		Remedy: "on this node, check the resources with crm_mon -1, and find what started haproxy with ps -C haproxy -o args,ppid",
	}
}

// Duplicates checks that no other haproxy takes the clients of a pacemaker resource, given by its ID and its agent.
func Duplicates(resource, agent string, address netip.Addr) duplicate.Check {
	if strings.HasPrefix(agent, "systemd:") {
		return duplicate.Check{}
	}
	return duplicate.Check{Agent: &duplicate.Agent{Path: haproxy.AgentPath, Resource: resource, VIP: address}}
}
