package vm

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
)

// logins returns the sshd settings of a new machine: no X11 forwarding, and no
// root login unless the inventory logs in to some host as root. Every host but
// the hypervisor counts, because a machine may have a second inventory name.
func (s seeder) logins() []cloudinit.File {
	settings := "# Written by hrun when the machine was created.\nX11Forwarding no\n"
	if !slices.ContainsFunc(s.from.Hosts(), func(h inventory.Host) bool {
		return h.Connection.Kind == inventory.SSH && h.Connection.User == "root" && !slices.Contains(h.Groups, "hypervisors")
	}) {
		settings += "PermitRootLogin no\n"
	}
	return []cloudinit.File{{Path: "/etc/ssh/sshd_config.d/50-hrun-logins.conf", Content: settings}}
}
