package keepalived

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pingPolicy lets keepalived run ping under SELinux. RHEL's policy allows ordinary
// programs such as pgrep, but ping has a type of its own.
const pingPolicy = `(allow keepalived_t ping_exec_t (file (getattr open read map execute execute_no_trans)))
(allow keepalived_t self (process (getcap setcap)))
(allow keepalived_t self (icmp_socket (create ioctl read write getattr getopt setopt bind connect)))
`

// pingSockets widens net.ipv4.ping_group_range, which covers IPv6 too, to include a
// user's group. It does so even if ping has CAP_NET_RAW, because an upgrade to Debian
// 13 takes that away, and every router would then release the VIPs.
type pingSockets struct {
	User string
}

var _ tasks.Sampler = pingSockets{}

const (
	pingRange = "/proc/sys/net/ipv4/ping_group_range"
	pingFile  = "/etc/sysctl.d/99-zz-hrun-ping.conf" // after 99-sysctl.conf
)

func (p pingSockets) String() string { return "ping sockets for " + p.User }

// Probe prints the user's group and the range, or nothing if the user is root or the
// range cannot be changed, as in some containers. It prints "unknown" for a missing user.
func (p pingSockets) Probe() sh.Script {
	return "user=" + sh.Word(p.User) + `
[ "$user" != root ] && [ -w ` + pingRange + ` ] || exit 0
id -g -- "$user" || { echo unknown; exit 0; }
cat ` + pingRange
}

// Plan writes the file first, so that the next run completes an interrupted change.
func (p pingSockets) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "":
		return c, nil
	case "unknown\n":
		return c, fmt.Errorf("there is no user %s to run keepalived's scripts", p.User)
	}
	var group, low, high uint32
	if _, err := fmt.Sscan(got, &group, &low, &high); err != nil {
		return c, fmt.Errorf("the probe printed %q", got)
	}
	was := fmt.Sprint(low, high)
	if low > high { // no group, the kernel's default
		low, high = group, group
	}
	want := fmt.Sprint(min(low, group), max(high, group))
	c.Differ("net.ipv4.ping_group_range", was, want, sh.Lines(
		"mkdir -p /etc/sysctl.d",
		sh.Cmd("echo", "net.ipv4.ping_group_range = "+want)+" >"+pingFile,
		sh.Cmd("echo", want)+" >"+pingRange,
	))
	return c, nil
}

// Sample simulates the kernel's default.
func (pingSockets) Sample() (before, after string) { return "65534\n1\t0\n", "65534\n65534\t65534\n" }
