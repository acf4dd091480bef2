package vrrp

import (
	"cmp"
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
)

var _ recipes.Instance = Recipe{}

// InstanceName returns Instance.
func (r Recipe) InstanceName() string { return r.Instance }

// SetInstance turns r into the defaults of another cluster. It sets Instance, and
// clears what two clusters cannot share: Group, VIP, Addresses and the router id.
func (r *Recipe) SetInstance(name string) {
	r.Instance = name
	r.Group, r.VIP, r.Addresses, r.Router.RouterID = "", netip.Prefix{}, nil, 0
}

// Variable returns the inventory variable with the cluster's parameters: "vrrp", or
// "vrrp_NAME" for a named instance.
func (r Recipe) Variable() string { return instance.Qualify("vrrp", r.Instance) }

// GroupName returns Group or its default.
func (r Recipe) GroupName() string { return cmp.Or(r.Group, r.Instance, "vrrp") }
