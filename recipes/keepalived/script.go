package keepalived

import (
	"cmp"
	"net/netip"
	"path"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/selinux"
)

// Script is a health check that reports through its exit status. keepalived runs
// it only if it is writable by root alone (enable_script_security in
// keepalived.conf(5)). SELinux confines it, unless it is in /usr/libexec/keepalived.
type Script struct {
	Name    string // one word, unique on the router
	Command string // absolute path and arguments, without quotes or anything that is special to a shell
	Package string // package that provides the program, installed first; empty means none

	Interval time.Duration // interval between runs, in whole seconds; default 2s
	Timeout  time.Duration // timeout of one run, in whole seconds; default 2s
	Fall     int           // failures before the router is unhealthy; default 2
	Rise     int           // successes before the router is healthy again; default 2

	// Weight is added to the priority on failure, -253 to -1. To cause a failover, it must
	// outweigh the difference between any two routers' priorities. Zero takes the router
	// out of service, so no router holds the VIPs if the script fails on all of them.
	// Default 0.
	Weight int
}

// HAProxy returns a script that checks that haproxy runs. It avoids the customary
// killall, which Debian does not install by default.
func HAProxy() Script {
	return Script{Name: "haproxy", Command: "/usr/bin/pgrep -x haproxy", Package: "procps"}
}

// Reaches returns a script that pings an address, such as the gateway. A router
// that gets no reply releases the VIPs, even if it sees no other router, so all of
// them do if the address is down. Detection takes about six seconds, and recovery
// four.
//
// This is not a quorum: partitioned routers that can all reach the address all
// hold the VIPs.
func Reaches(address netip.Addr) Script {
	return Script{Name: "gateway", Command: "/usr/bin/ping -n -q -c 1 -W 1 " + address.String(), Package: "iputils-ping", Fall: 3}
}

// Needs returns the tasks that let keepalived run the script as the user: they install
// its package and, for ping, grant the permissions.
func (s Script) Needs(user string) []tasks.Task {
	var needs []tasks.Task
	if s.Package != "" {
		needs = append(needs, packages.Portable(s.Package))
	}
	if s.Command == liveness.CheckPath {
		needs = append(needs, liveness.Check()...)
	}
	if program, _, _ := strings.Cut(s.Command, " "); path.Base(program) == "ping" {
		policy := selinux.Module{Name: "hrun_keepalived", CIL: pingPolicy}
		needs = append(needs, pingSockets{user}, selinux.Optional{Boolean: "keepalived_connect_any", Task: policy})
	}
	return needs
}

var scriptCommand = lazyregexp.New(`^/[A-Za-z0-9_./+-]+( [A-Za-z0-9_./:=,+@%-]+)*$`)

func (s Script) withDefaults() Script {
	s.Interval = cmp.Or(s.Interval, 2*time.Second)
	s.Timeout = cmp.Or(s.Timeout, 2*time.Second)
	s.Fall = cmp.Or(s.Fall, 2)
	s.Rise = cmp.Or(s.Rise, 2)
	return s
}

// check reports every value that keepalived would reject or silently misread.
func (s Script) check(fault func(wrong bool, format string, args ...any)) {
	fault(!word().MatchString(s.Name), "script %q: a name is one word of letters, digits, '_', '-' and '.'", s.Name)
	fault(!scriptCommand().MatchString(s.Command), "script %s: command %q is not an absolute path, with arguments that need no quotes", s.Name, s.Command)
	for _, d := range []struct {
		what  string
		value time.Duration
	}{{"interval", s.Interval}, {"timeout", s.Timeout}} {
		fault(d.value < time.Second || d.value%time.Second != 0, "script %s: %s of %v, want whole seconds", s.Name, d.what, d.value)
	}
	fault(s.Fall < 1 || s.Rise < 1, "script %s: fall %d and rise %d, want at least 1", s.Name, s.Fall, s.Rise)
	fault(s.Weight < -253 || s.Weight > 0, "script %s: weight %d, want -253 to 0", s.Name, s.Weight)
}
