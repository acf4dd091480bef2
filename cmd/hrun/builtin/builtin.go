// Package builtin lists the recipes of the hrun command, for programs that include them.
package builtin

import (
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/hapx"
	hapxfailover "github.com/hrun-dev/hrun/recipes/hapx/failover"
	hapxretire "github.com/hrun-dev/hrun/recipes/hapx/retire"
	"github.com/hrun-dev/hrun/recipes/hapx/upgrade"
	"github.com/hrun-dev/hrun/recipes/hapx/verify"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	vrrpfailover "github.com/hrun-dev/hrun/recipes/vrrp/failover"
	vrrpretire "github.com/hrun-dev/hrun/recipes/vrrp/retire"
	vrrpverify "github.com/hrun-dev/hrun/recipes/vrrp/verify"
)

// Recipes returns the built-in recipes in display order.
func Recipes() []cli.Recipe {
	return []cli.Recipe{
		entry("hapx", "HAProxy on two or more nodes, with a VIP managed by Pacemaker", hapx.Recipe{}),
		entry("hapx/verify", "check the health of a hapx cluster (read-only)", verify.Recipe{}),
		entry("hapx/failover", "test failover of a hapx cluster and measure the downtime", hapxfailover.Recipe{}),
		entry("hapx/upgrade", "rolling package upgrade of a hapx cluster", upgrade.Recipe{}),
		entry("hapx/retire", "stop a hapx cluster and remove it from its nodes", hapxretire.Recipe{}),
		entry("busybox", "a lab bastion with DNS, DHCP and SSH access to the machines", busybox.Recipe{}),
		entry("busybox/down", "remove the routes that busybox added to the control node", busybox.Down{}),
		entry("vm", "create machines with systemd-nspawn, QEMU or VirtualBox", vm.Recipe{}),
		entry("vm/down", "destroy the machines created by vm, including their data", vm.Down{}),
		entry("vrrp", "HAProxy on two or more nodes, with a VIP managed by keepalived", vrrp.Recipe{}),
		entry("vrrp/verify", "check the health of a vrrp cluster (read-only)", vrrpverify.Recipe{}),
		entry("vrrp/failover", "test failover of a vrrp cluster and measure the downtime", vrrpfailover.Recipe{}),
		entry("vrrp/retire", "stop a vrrp cluster and remove it from its nodes", vrrpretire.Recipe{}),
	}
}

// entry registers a recipe with the defaults that [recipes.Bind] would give it.
func entry[R recipes.Recipe](name, doc string, zero R) cli.Recipe {
	r := cli.Of(name, doc, binding.Defaults(zero))
	parent, _, _ := strings.Cut(name, "/")
	r.DefaultTexts = defaultTexts(parent)
	return r
}
