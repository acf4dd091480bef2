package nspawn

import (
	"cmp"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// keeper returns the script that supervises a machine. It runs in a private
// mount namespace, so its mounts go away however it ends.
//
// Each boot recreates the machine's links, because ifupdown removes interfaces
// with a dot in their name as VLANs, and a crash must not leave an address
// behind. Exit status 133 requests a reboot (systemd-nspawn(1)). A container
// outlives a killed nspawn, so the keeper kills it before exiting.
//
// The container can set the sysctls of its own network namespace. In return,
// nspawn omits parts of /sys, such as the modules.
//
// It lacks the capability to raise priorities, because it shares the hypervisor's kernel, which
// a few spinning real-time processes would starve. A corosync that is refused its priority
// moves to the root cgroup, where its unit loses track of it, so it gets a read-only cgroup tree.
func keeper(l lab.Lab, m lab.Machine) sh.Script {
	dir := l.MachineDir(m.Name)
	repository := imageOf(l).repository(nil).Dir()
	container := sh.Cmd("systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--boot",
		"--directory="+path.Join(dir, "root"),
		"--machine="+hypervisor.Namespace(l.Name, m.Name), "--hostname="+m.Name,
		"--network-namespace-path=/run/netns/"+hypervisor.Namespace(l.Name, m.Name),
		"--capability=CAP_NET_ADMIN,CAP_NET_RAW,CAP_IPC_LOCK", "--drop-capability=CAP_SYS_NICE", "--rlimit=RLIMIT_RTPRIO=0",
		"--bind-ro="+path.Join(dir, "corosync.conf")+":/run/systemd/system/corosync.service.d/container.conf",
		"--bind-ro="+repository+":/srv/repo", "--bind-ro=/sys/module",
		"--resolv-conf=off", "--timezone=off", "--link-journal=no")
	return hypervisor.Assign("lab", l.Name, "machine", m.Name, "dir", dir, "image", imageOf(l).Root()) +
		hypervisor.Tree + hypervisor.Join + hypervisor.End + plug(l, m) + `join "$lab/machine/$machine" || exit
overlay=lowerdir=$image,upperdir=$dir/upper,workdir=$dir/work
tries=0
until mount -t overlay hrun -o "$overlay" "$dir/root"; do
	tries=$((tries + 1))
	[ "$tries" -le 50 ] || exit 1
	sleep 0.1
done
printf '[Service]\nProtectControlGroups=yes\n' >"$dir/corosync.conf" && chmod 644 "$dir/corosync.conf" || exit
` + allFamilies + `while plug; do
	TERM=dumb SYSTEMD_NSPAWN_API_VFS_WRITABLE=network ` + container + ` $families
	status=$?
	echo "hrun: the container ended with status $status"
	[ "$status" = 133 ] || break
	end "$lab/machine/$machine/payload" || break
done
left=$(find "$tree/machine/$machine/payload" -name cgroup.procs -exec cat {} +)
[ -z "$left" ] || kill -KILL $left`
}

// allFamilies sets $families to the option that allows all socket address families, if
// nspawn has it. A future systemd will otherwise deny the netlink and packet sockets
// that ip(8), DHCP and ARP need.
const allFamilies sh.Script = `case $(systemd-nspawn --help) in
*--restrict-address-families*) families=--restrict-address-families= ;;
*) families= ;;
esac
`

// plug defines a function that connects a machine with its networks.
func plug(l lab.Lab, m lab.Machine) sh.Script {
	in, net := hypervisor.Namespace(l.Name, m.Name), hypervisor.Namespace(l.Name, "net")
	body := sh.Script("plug() {\n")
	for _, k := range m.Links {
		id, outside := hypervisor.Identity(l.Name, m.Name, k.Network.Name), outside(l, m, k)
		mac := cmp.Or(k.MAC, fmt.Sprintf("52:54:%02x:%02x:%02x:%02x", id[0], id[1], id[2], id[3]))
		body += "\t" + sh.Cmd("ip", "-n", net, "link", "del", outside) + " 2>/dev/null\n\t" +
			sh.Cmd("ip", "-n", net, "link", "add", outside, "type", "veth", "peer", "name", k.Network.NIC, "address", mac, "netns", in) + " || return\n\t" +
			sh.Cmd("ip", "-n", net, "link", "set", outside, "master", hypervisor.Bridge(k.Network.Name), "up") + " || return\n"
	}
	return body + "}\n"
}

// outside returns the name of the end of a machine's link that is at the bridge.
func outside(l lab.Lab, m lab.Machine, k lab.Link) string {
	return fmt.Sprintf("p%x", hypervisor.Identity(l.Name, m.Name, k.Network.Name))
}
