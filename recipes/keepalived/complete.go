package keepalived

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

const completePath = "/usr/libexec/keepalived/vips-complete"

const complete = `#!/bin/sh
# Written by hrun; changes are lost.
#
# usage: vips-complete MAIN INTERFACE=ADDRESS...
#
# Fails if this node holds the main VIP, but lacks another whose interface is up.
# keepalived does not restore a no_track address that has vanished with its link, but
# adds all of them when it becomes the master again.

shown=$(ip -o addr show) || exit 0
case $shown in *" $1/"*) shift ;; *) exit 0 ;; esac
for extra; do
	nic=${extra%%=*} address=${extra#*=}
	case $shown in *" $address/"*) continue ;; esac
	case $address in *:*) grep -qsx 0 "/proc/sys/net/ipv6/conf/$nic/disable_ipv6" || continue ;; esac
	if grep -qsx -e up -e unknown "/sys/class/net/$nic/operstate"; then exit 1; fi
done
`

// scripts returns Scripts, and the check of the addresses on weighted interfaces.
func (r Router) scripts() []Script {
	weighted := r.weighted()
	if len(weighted) == 0 {
		return r.Scripts
	}
	check := Script{Name: "vips_complete", Command: completePath + " " + r.VIPs[0].Addr().String()}
	for _, a := range r.Extra {
		if slices.Contains(weighted, a.NIC) {
			check.Command += " " + a.NIC + "=" + a.VIP.Addr().String()
		}
	}
	return append(slices.Clone(r.Scripts), check.withDefaults())
}

// installComplete returns the tasks that install that check, if it is needed.
func (r Router) installComplete() []tasks.Task {
	if len(r.weighted()) == 0 {
		return nil
	}
	dir := path.Dir(completePath)
	return []tasks.Task{
		file.Directory{Path: path.Dir(dir), Mode: 0o755},
		file.Directory{Path: dir, Mode: 0o755, Owner: "root:root"},
		file.Content{Path: completePath, Body: complete, Mode: 0o755, Owner: "root:root"},
	}
}
