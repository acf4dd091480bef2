package manager

import (
	"slices"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
)

const (
	units   = "/etc/systemd/system/"
	sbin    = "/usr/local/sbin/"
	scripts = "/usr/libexec/keepalived/"
	state   = `"$hrun_state"/`
	pending = state + "owed/to-"

	firewallRules = "/etc/hrun-firewall.nft" // a retirement keeps them
)

// footprint is what a recipe leaves on a node. Paths are shell patterns.
type footprint struct {
	// These are hrun's own, whoever has set up the daemons.
	timers   []string // each starts the service of its name
	services []string // each runs the program of its name
	files    []string

	// These go only if hrun has set up the daemons.
	daemons []string // units besides the manager's, in the order in which they stop
	data    []string // $cluster is corosync's cluster name
	emptied []string // directories
}

// helpers returns the units of the timers and the services.
func (f footprint) helpers() (all []string) {
	for _, name := range f.timers {
		all = append(all, name+".timer")
	}
	for _, name := range f.services {
		all = append(all, name+".service")
	}
	return all
}

// paths returns the files, and those of the helpers.
func (f footprint) paths() (all []string) {
	for _, unit := range f.helpers() {
		all = append(all, units+unit)
	}
	for _, name := range f.services {
		all = append(all, sbin+name, pending+"restart+"+name)
	}
	return slices.Concat(all, f.files)
}

func (m Manager) footprint() footprint {
	if m == Keepalived {
		return footprint{
			timers:   []string{"vrrp-health"},
			services: []string{"vrrp-health", "vrrp-backends", "vrrp-watchdog"},
			files: []string{
				units + "keepalived.service.d/10-hrun.conf", state + "vrrp-members.1", liveness.ContestedPath + "*", liveness.CheckPath,
				scripts + "vips-complete", scripts + "heartbeat", scripts + "backends-not", sbin + "vrrp-reaches-backend",
				alert.KeepalivedProgram, alert.KeepalivedReceiver,
			},
			data: []string{pending + "reload+keepalived", pending + "gate+of+keepalived+*"},
		}
	}
	return footprint{
		services: []string{"hrun-guard", "hrun-links", "hrun-backends", maintenance.Unit},
		files: []string{
			units + "corosync.service.d/hrun-guard.conf", units + "pacemaker.service.d/hrun-guard.conf",
			units + "corosync.service.d/10-hrun.conf", units + "corosync-qdevice.service.d/10-hrun.conf", sbin + "hrun-started",
			"/run/hrun-guard.*", sbin + "hrun-reach", alert.PacemakerProgram, alert.PacemakerReceiver,
		},
		daemons: []string{"corosync-qdevice", "corosync"},
		data: []string{
			haproxy.AgentPath, "/etc/corosync/authkey", "/etc/corosync/qdevice",
			pending + "*+corosync", pending + "*+corosync+*", pending + "*+corosync-qdevice*", pending + "restart+pacemaker",
			pending + "*+maintenance+mode", pending + "*+removed+nodes", pending + `gate+of+"$cluster"`, pending + `gate+of+"$cluster"+*`,
		},
		emptied: []string{"/var/lib/pacemaker/cib"},
	}
}

// sharedFootprint is what both recipes install. haproxy's configuration is not part of it.
func sharedFootprint() footprint {
	return footprint{
		services: []string{"proxy-watchdog"},
		files: []string{
			units + "haproxy.service.d/10-hrun.conf", "/etc/tmpfiles.d/hrun-haproxy.conf",
			sbin + "proxy-state", "/run/haproxy/hrun-servers*", sbin + "proxy-loaded", "/run/hrun-haproxy.*",
			"/etc/haproxy/.previous", state + "haproxy-refused", pending + "reload+haproxy", pending + "*+haproxy%27s+*",
			"/etc/systemd/network/*.d/hrun-vip.conf", pending + "reload+systemd-networkd",
		},
		daemons: []string{"haproxy"},
	}
}
