package manager

import (
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/maintenance"
)

const (
	units   = "/etc/systemd/system/"
	sbin    = "/usr/local/sbin/"
	state   = `"$hrun_state"/`
	pending = state + "owed/to-"
)

// footprint is what a recipe leaves on a node. Paths are shell patterns.
type footprint struct {
	// These are hrun's own, whoever has set up the daemons.
	helpers []string // units
	files   []string

	// These go only if hrun has set up the daemons.
	daemons []string // units besides the manager's, in the order in which they stop
	data    []string // $cluster is corosync's cluster name
	emptied []string // directories
}

func (m Manager) footprint() footprint {
	if m == Keepalived {
		return footprint{
			helpers: []string{"vrrp-health.timer", "vrrp-health.service"},
			files: []string{
				units + "vrrp-health.timer", units + "vrrp-health.service", sbin + "vrrp-health",
				units + "keepalived.service.d/*hrun*.conf", state + "vrrp-members.1", liveness.ContestedPath + "*",
				liveness.CheckPath, "/usr/libexec/keepalived/vips-complete",
			},
			data: []string{pending + "reload+keepalived", pending + "gate+of+keepalived+*"},
		}
	}
	return footprint{
		helpers: []string{"hrun-links.service", "hrun-backends.service", "hrun-guard.service", maintenance.Unit + ".service"},
		files: []string{
			units + "hrun-links.service", sbin + "hrun-links", pending + "restart+hrun-links",
			units + "hrun-backends.service", sbin + "hrun-backends", sbin + "hrun-reach", pending + "restart+hrun-backends",
			units + "hrun-guard.service", sbin + "hrun-guard", pending + "restart+hrun-guard", "/run/hrun-guard.units",
			"/etc/systemd/network/*.d/hrun-vip.conf", pending + "reload+systemd-networkd",
			units + maintenance.Unit + ".service", sbin + maintenance.Unit, pending + "restart+" + maintenance.Unit,
			units + "corosync.service.d/*hrun*.conf", units + "corosync-qdevice.service.d/*hrun*.conf",
			units + "pacemaker.service.d/*hrun*.conf",
		},
		daemons: []string{"corosync-qdevice", "corosync"},
		emptied: []string{"/var/lib/pacemaker/cib"},
		data: []string{
			haproxy.AgentPath, "/etc/corosync/authkey", "/etc/corosync/qdevice",
			pending + "*+corosync", pending + "*+corosync+*", pending + "*+corosync-qdevice*", pending + "restart+pacemaker",
			pending + "*+maintenance+mode", pending + "*+removed+nodes", pending + `gate+of+"$cluster"`, pending + `gate+of+"$cluster"+*`,
		},
	}
}

// proxyFootprint is what both recipes add to haproxy. Its configuration is not part of it.
func proxyFootprint() footprint {
	return footprint{
		helpers: []string{"proxy-watchdog.service"},
		files: []string{
			units + "proxy-watchdog.service", sbin + "proxy-watchdog", pending + "restart+proxy-watchdog",
			units + "haproxy.service.d/*hrun*.conf", "/etc/tmpfiles.d/hrun-haproxy.conf", sbin + "proxy-state",
			"/etc/haproxy/.previous", state + "haproxy-refused", pending + "reload+haproxy", pending + "*+haproxy%27s+*",
		},
		daemons: []string{"haproxy"},
	}
}
