// Package builtin lists the recipes of the hrun command, for programs that include them.
package builtin

import (
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/program/binding"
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
	timed := binding.Defaults(hapx.Recipe{}) // without the limits and timeouts that Build derives from the inventory
	cluster := hapx.Recipe{}.WithDefaults()
	check := verify.Recipe{}.WithDefaults()
	retire := hapxretire.Recipe{}.WithDefaults()
	cluster.Device, check.Device, retire.Device = timed.Device, timed.Device, timed.Device

	all := []cli.Recipe{
		cli.Of("hapx", "HAProxy on two or more nodes, with a VIP managed by Pacemaker", cluster),
		cli.Of("hapx/verify", "check the health of a hapx cluster (read-only)", check),
		cli.Of("hapx/failover", "test failover of a hapx cluster and measure the downtime", hapxfailover.Recipe{Recipe: timed}),
		cli.Of("hapx/upgrade", "rolling package upgrade of a hapx cluster", upgrade.Recipe{Recipe: timed}),
		cli.Of("hapx/retire", "stop a hapx cluster and remove it from its nodes", retire),
		cli.Of("busybox", "a lab bastion with DNS, DHCP and SSH access to the machines", busybox.Recipe{}.WithDefaults()),
		cli.Of("busybox/down", "remove the routes that busybox added to the control node", busybox.Down{}.WithDefaults()),
		cli.Of("vm", "create machines with systemd-nspawn, QEMU or VirtualBox", vm.Recipe{}.WithDefaults()),
		cli.Of("vm/down", "destroy the machines created by vm, including their data", vm.Down{}.WithDefaults()),
		cli.Of("vrrp", "HAProxy on two or more nodes, with a VIP managed by keepalived", vrrp.Recipe{}.WithDefaults()),
		cli.Of("vrrp/verify", "check the health of a vrrp cluster (read-only)", vrrpverify.Recipe{}.WithDefaults()),
		cli.Of("vrrp/failover", "test failover of a vrrp cluster and measure the downtime", vrrpfailover.Recipe{}.WithDefaults()),
		cli.Of("vrrp/retire", "stop a vrrp cluster and remove it from its nodes", vrrpretire.Recipe{}.WithDefaults()),
	}
	for i, r := range all {
		parent, _, _ := strings.Cut(r.Name, "/")
		all[i].DefaultTexts = defaultTexts(parent)
	}
	return all
}
