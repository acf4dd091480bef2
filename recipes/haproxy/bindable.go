package haproxy

import (
	"errors"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Bindable returns a read-only role that fails unless haproxy could open all its
// sockets on the host, and has the memory for its connections; "haproxy -c" checks neither.
// Run it on all nodes before any of them gets the configuration. k describes the VIPs,
// which count as present, and the kernel parameters that the recipe is going to set.
func (p Proxy) Bindable(k vip.Kernel) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if p.WithDefaults().check() != nil { // On says why
			return nil
		}
		sections := p.sections()
		h.Do(bindableOf(h.Name, sections, k))
		if limit := connectionLimit(sections); limit > anyNode {
			h.Do(affordable{limit})
		}
		return nil
	})
}

// bindable checks what a configuration binds to.
type bindable struct {
	Host        string
	Listeners   []Listener // whose ports must be free
	Addresses   []string   // IP addresses and names that must be the host's own
	Directories []string   // of Unix sockets
	IPv6        bool       // the kernel must support it
	Kernel      vip.Kernel
}

var (
	_ tasks.Questioner = bindable{}
	_ tasks.Sampler    = bindable{}
)

func bindableOf(host string, sections []proxyconf.Section, k vip.Kernel) bindable {
	b := bindable{Host: host, Kernel: k}
	prefixed := slices.ContainsFunc(sections, func(s proxyconf.Section) bool { return s.Has("unix-bind") })
	for _, s := range sections {
		for _, line := range s.Binds {
			if slices.Contains(line.Options, "namespace") {
				continue
			}
			for address := range strings.SplitSeq(line.Addresses, ",") {
				if socket := strings.TrimPrefix(address, "unix@"); path.IsAbs(socket) {
					if !prefixed || s.Kind == "global" {
						b.addDirectory(path.Dir(socket))
					}
					continue
				}
				b.addAddress(address, line)
			}
		}
	}
	return b
}

func (b *bindable) addDirectory(dir string) {
	// The role and the package create these.
	provided := []string{runDir, "/var" + runDir, "/var/lib/haproxy", "/etc/haproxy"}
	if !slices.Contains(provided, dir) && !slices.Contains(b.Directories, dir) && !strings.Contains(dir, "$") {
		b.Directories = append(b.Directories, dir)
	}
}

func (b *bindable) addAddress(address string, line proxyconf.Bind) {
	family, rest, found := strings.Cut(address, "@")
	datagram := found && (strings.HasPrefix(family, "quic") || strings.HasPrefix(family, "udp"))
	if datagram {
		address = "ipv" + strings.TrimLeft(family, "quicdp") + "@" + rest
	}
	listeners := parseBind(address)
	if len(listeners) == 0 {
		return
	}
	if !datagram && !line.Datagram {
		b.Listeners = append(b.Listeners, listeners...)
	}
	l := listeners[0]
	own := l.Bind[:strings.LastIndexByte(l.Bind, ':')] // a name
	if a := l.Address.Unmap().WithZone(""); a.IsValid() {
		b.IPv6 = b.IPv6 || l.Address.Is6()
		if a.IsUnspecified() || b.granted(a) {
			return
		}
		own = a.String()
	}
	if !slices.Contains(line.Options, "transparent") && !slices.Contains(b.Addresses, own) {
		b.Addresses = append(b.Addresses, own)
	}
}

// granted reports whether the address is a VIP, which the recipe makes bindable.
func (b bindable) granted(a netip.Addr) bool {
	return slices.ContainsFunc(b.Kernel.VIPs, func(v vip.Address) bool { return v.VIP.Addr() == a })
}

// nonlocal returns the IP versions for which the recipe sets ip_nonlocal_bind.
func (b bindable) nonlocal() (versions string) {
	if slices.ContainsFunc(b.Kernel.Bound, netip.Addr.Is4) {
		versions += "4"
	}
	if slices.ContainsFunc(b.Kernel.Bound, netip.Addr.Is6) {
		versions += "6"
	}
	return versions
}

func (bindable) String() string { return "addresses and ports of haproxy" }

// foreign prints an address unless the host can bind to it. A name that does not
// resolve is left to "haproxy -c", because /etc/hosts may get it in the meantime.
// ip_nonlocal_bind does not count for the IP versions in $2, where it is meant for VIPs.
const foreign sh.Script = `foreign() {
	case $1 in
	*:*) bind_to=$1 ;;
	*[!0-9.]*) bind_to=$(getent ahosts "$1") || return 0; bind_to=${bind_to%% *} ;;
	*) bind_to=$1 ;;
	esac
	case $bind_to in *:*) bind_ip=6 ;; *) bind_ip=4 ;; esac
	case $2 in
	*"$bind_ip"*) ;;
	*) [ "$(cat "/proc/sys/net/ipv$bind_ip/ip_nonlocal_bind" 2>/dev/null)" != 1 ] || return 0 ;;
	esac
	bind_own=$(ip -o address show to "$bind_to" && ip -$bind_ip route show table all type local match "$bind_to") || return
	[ -n "$bind_own" ] || echo "address $1 $bind_to"
}
`

// Probe prints a line for each obstacle.
func (b bindable) Probe() sh.Script {
	var checks []sh.Script
	for _, a := range b.Addresses {
		checks = append(checks, sh.Cmd("foreign", a, b.nonlocal()))
	}
	for _, dir := range b.Directories {
		checks = append(checks, sh.Group("[ -d "+sh.Word(dir)+" ] || "+sh.Cmd("echo", "directory", dir)))
	}
	if b.IPv6 {
		checks = append(checks, sh.Group("[ -e /proc/net/if_inet6 ] || echo ipv6"))
	}
	checks = append(checks, sh.Group(eachTaken(b.Listeners, `echo "port $bind_at $bind_user"`)))
	return foreign + sh.Lines(checks...)
}

// Question implements [tasks.Questioner].
func (b bindable) Question() tasks.Question {
	return tasks.Question{Probe: b.Probe(), Answer: b.Probe()}
}

// Plan fails with all obstacles, and the remedy for the first.
func (b bindable) Plan(got string) (c tasks.Change, err error) {
	var obstacles []string
	var hint string
	for line := range strings.Lines(got) {
		kind, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		subject, detail, _ := strings.Cut(rest, " ")
		var what, remedy string
		switch kind {
		case "address":
			if a, err := netip.ParseAddr(detail); err == nil && b.granted(a) {
				continue // the name of a VIP
			}
			what = subject + " is not an address of this node"
			remedy = `every node gets the same configuration: bind to "*", "[::]" or a VIP instead of ` + subject
		case "directory":
			what = "the directory " + rest + " does not exist"
			remedy = fmt.Sprintf("put the socket in %s, or, on %s, run: %s", runDir, b.Host, create(rest))
		case "ipv6":
			what, remedy = "the kernel has no IPv6", "bind to IPv4 addresses only"
		case "port":
			what = subject + " is in use by " + detail
			remedy = fmt.Sprintf("choose another port, or stop %s; to find it, on %s, run: ss -ltnp sport = %s", detail, b.Host, subject[max(0, strings.LastIndexByte(subject, ':')):])
		default:
			return c, fmt.Errorf("the probe printed %q", line)
		}
		obstacles = append(obstacles, what)
		if hint == "" {
			hint = remedy
		}
	}
	if len(obstacles) > 0 {
		return c, hinted{errors.New("haproxy cannot bind its sockets: " + strings.Join(obstacles, "; ")), hint}
	}
	return c, nil
}

// create returns a command that creates a directory for good. /run is empty after a boot.
func create(dir string) sh.Script {
	inRun := strings.TrimPrefix(dir, "/var")
	if !strings.HasPrefix(inRun, "/run/") {
		return sh.Cmd("mkdir", "-p", dir)
	}
	const conf = "/etc/tmpfiles.d/haproxy-sockets.conf"
	return sh.Cmd("echo", fmt.Sprintf("d %q 0755 root root -", inRun)) + " >>" + conf + " && systemd-tmpfiles --create " + conf
}

// Sample simulates a host without obstacles.
func (bindable) Sample() (before, after string) { return "", "" }

type hinted struct {
	error
	hint string
}

// Hint implements [tasks.Hinter].
func (h hinted) Hint() string { return h.hint }
