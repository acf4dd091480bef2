package hapx

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/manager"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sole is the role that refuses the nodes of a vrrp cluster.
func (r Recipe) sole(all []inventory.Host, member corosync.Member) manager.Sole {
	return manager.Sole{
		Manager: manager.Pacemaker, Instance: r.Instance, Group: r.GroupName(), Nodes: all, VIPs: r.VIPs(),
		Trials: func(h inventory.Host) []manager.Trial {
			return append([]manager.Trial{manager.ProxyTrial(r.proxy()), corosyncTrial(h, member.WithDefaults())}, r.pacemakerTrials()...)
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

// corosyncTrial runs corosync's check on its configuration.
func corosyncTrial(h inventory.Host, m corosync.Member) manager.Trial {
	const dir, main = "/etc/corosync", "corosync.conf"
	m.LogFile = dir + "/trial.log"
	text, _ := m.Text(h.Name) // the role reports the error
	return manager.Trial{
		Subject: "corosync's configuration", Needs: []string{"corosync"},
		Script: manager.Staged(dir, main, map[string]string{main: text, "authkey": m.Key.Reveal()}, verify.Corosync()),
	}
}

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
