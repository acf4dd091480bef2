package vrrp

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
)

// alerts is the role that installs or removes the program that reports events.
func (r Recipe) alerts() recipes.Role {
	return alert.Cluster{Receiver: r.Alert, Name: r.GroupName(), VIP: r.VIP.Addr()}.Keepalived()
}

// withAlerts adds that role to a router's. A configuration that names a missing program is invalid.
func (r Recipe) withAlerts(router recipes.Role) recipes.Role {
	first, second := r.alerts(), router
	if r.Alert.IsZero() {
		first, second = second, first
	}
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if err := first.On(h); err != nil {
			return err
		}
		return second.On(h)
	})
}
