package hapx

import (
	"net/netip"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/manager"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sole is the role that refuses the nodes of a vrrp cluster.
func (r Recipe) sole(all []inventory.Host, member corosync.Member) manager.Sole {
	return manager.Sole{
		Manager: manager.Pacemaker, Instance: r.Instance, Group: r.GroupName(), Nodes: all, VIPs: r.VIPs(),
		Trials: func(h inventory.Host) []manager.Trial {
			return slices.Concat([]manager.Trial{manager.ProxyTrial(r.proxy())}, corosyncTrials(h, member.WithDefaults()), r.pacemakerTrials())
		},
	}
}

// successor describes what precedes the retirement of another cluster in the same run.
func (r Recipe) successor(nodes, removed []inventory.Host, member corosync.Member, trust recipes.Role) manager.Successor {
	return manager.Successor{
		Sole: r.sole(slices.Concat(nodes, removed), member), Members: nodes, Firewall: r.Firewall,
		Fit: func(holders []inventory.Host) []recipes.Role {
			return []recipes.Role{r.fit(holders), r.Proxy.Bindable(r.kernel()), r.firewall(nodes).Preflight()}
		},
		Prepare: []recipes.Role{haproxy.RHEL{}, r.kernel(), trust},
	}
}

// corosyncTrials tries the configuration, and what corosync's own check leaves out.
func corosyncTrials(h inventory.Host, m corosync.Member) []manager.Trial {
	const dir, main = "/etc/corosync", "corosync.conf"
	sockets := []string{"--", netip.AddrPortFrom(h.Address.Addr(), uint16(m.Port)).String()}
	for _, l := range m.Links {
		sockets = append(sockets, netip.AddrPortFrom(l.Addresses[h.Name], uint16(l.Port)).String())
	}
	logs := path.Dir(path.Dir(m.LogFile)) // the role creates the directory itself
	m.LogFile = dir + "/trial.log"
	text, _ := m.Text(h.Name) // the role reports the error
	return []manager.Trial{{
		Subject: "corosync's configuration", Needs: []string{"corosync"},
		Script: manager.Staged(dir, main, map[string]string{main: text, "authkey": m.Key.Reveal()}, verify.Corosync()),
	}, {
		Subject: "corosync's log", Remedy: "create the directory, or correct corosync.log_file",
		Script: "[ -d " + sh.Word(logs) + " ] || { " + sh.Cmd("echo", "there is no directory "+logs) + "; exit 1; }",
	}, {
		Subject: "corosync's links", Remedy: "correct corosync.port or corosync.links, or stop the other program",
		Script: sh.Cmd("set", sockets...) + "\n" + bindable,
	}}
}

// bindable fails unless corosync could open the UDP sockets in $@.
const bindable sh.Script = `for socket; do
	address=${socket%:*} port=${socket##*:}
	address=${address#\[}
	[ -n "$(ip -o address show to "${address%\]}")" ] || { echo "$socket is not an address of this node"; exit 1; }
	ss -Hlunp | while read -r _ _ _ at _ user; do
		case $user in *'"corosync"'*) continue ;; esac
		case $at in "$socket" | "0.0.0.0:$port" | "*:$port" | "[::]:$port") ;; *) continue ;; esac
		user=${user#*\"}
		echo "UDP port $port is in use by ${user%%\"*}"
		exit 1
	done || exit
done`

// emptyCluster is the configuration that a new cluster starts with, as cibadmin prints it.
const emptyCluster = `<configuration>
  <crm_config/>
  <nodes/>
  <resources/>
  <constraints/>
</configuration>
`

// pacemakerTrials previews the resources in a file that stands for the new cluster.
func (r Recipe) pacemakerTrials() []manager.Trial {
	trial := manager.Trial{Subject: "pacemaker's configuration"}
	service, _ := r.service().Configuration() // the stage that writes it reports the error
	switch change, err := service.Plan(emptyCluster); {
	case r.Pacemaker.Stonith && len(r.Pacemaker.Fencing) == 0:
		trial.Script = "echo 'pacemaker.stonith is set, but a new cluster has no fencing device'; exit 1"
		trial.Remedy = "list the devices in pacemaker.fencing, or set pacemaker.stonith once you have added them"
	case err != nil:
		trial.Script = sh.Cmd("echo", err.Error()) + "; exit 1"
	case change.Empty():
		return nil
	default:
		trial.Needs = []string{"cibadmin", "crm_verify"}
		trial.Script = `CIB_file=$(mktemp) || exit
trap 'rm -f "$CIB_file"' EXIT
{ cibadmin --empty | sed '/<configuration/,$d' && ` + sh.Cmd("printf", "%s", emptyCluster+"<status/></cib>\n") + `; } >"$CIB_file" || exit
export CIB_file
` + change.Steps[0].Preview
	}
	return []manager.Trial{trial}
}
