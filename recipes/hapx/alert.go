package hapx

import (
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
	"github.com/hrun-dev/hrun/tasks/cib"
)

const alertID = "hrun-alert"

// alerts is the role that installs or removes the program that reports events.
func (r Recipe) alerts() recipes.Role {
	cluster := alert.Cluster{Receiver: r.Alert, Name: r.Cluster, VIP: r.VIP.Addr()}
	return cluster.Pacemaker(r.Pacemaker.Address.ID, r.Pacemaker.Proxy.ID)
}

// withAlert returns the configuration in which pacemaker runs that program, or no longer does.
func (r Recipe) withAlert(c cib.Configuration) cib.Configuration {
	if r.Alert.IsZero() {
		c.Absent = slices.Concat(c.Absent, []string{alertID})
	} else {
		c.Alerts = []cib.Alert{{ID: alertID, Path: alert.PacemakerProgram}}
	}
	return c
}
