package hapx

import (
	"cmp"
	"time"
)

// Upgrade configures the recipe hapx/upgrade. Zero fields take their defaults.
type Upgrade struct {
	// Sources lists the source packages whose installed binary packages are upgraded.
	// Default: the cluster software and its libraries: corosync, corosync-qdevice,
	// kronosnet, libqb, pacemaker, cluster-glue, resource-agents, fence-agents, crmsh and
	// haproxy.
	Sources []string

	All bool // upgrade every package, ignoring Sources; default false

	Lists time.Duration // maximum age of the package lists before they are refreshed; default 1h

	Outage time.Duration `hrun:"derived"` // longest outage allowed while one node is upgraded; default: 5s plus pacemaker.grace

	// From is the host that sends client requests to the VIP during the upgrade. It
	// needs curl, and bash or nc. Default: the bastion that all nodes share, or else
	// the control node.
	From string
}

// WithDefaults returns a copy with defaults in place of zero fields, except From,
// whose default depends on the inventory.
func (u Upgrade) WithDefaults() Upgrade {
	if len(u.Sources) == 0 {
		u.Sources = []string{
			"corosync", "corosync-qdevice", "kronosnet", "libqb", "pacemaker",
			"cluster-glue", "resource-agents", "fence-agents", "crmsh", "haproxy",
		}
	}
	u.Lists = cmp.Or(u.Lists, time.Hour)
	u.Outage = cmp.Or(u.Outage, 5*time.Second)
	return u
}
