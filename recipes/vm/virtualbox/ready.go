package virtualbox

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Ready waits until the guest additions report an address or, without them,
// until an SSH server answers on the forwarded port. It does not wait for
// cloud-init.
//
// Deprecated: This type is an implementation detail. Use the tasks that
// [Provider] returns.
type Ready struct {
	Lab, Machine string
	Address      string // expected address; empty accepts any
	Port         int    // port on 127.0.0.1 that is forwarded to sshd; 0 means none
	Log          string // what it prints on its serial port
	Bound        int    // how long that may take, in seconds; 0 means 300
}

func ready(l lab.Lab, m lab.Machine) Ready {
	r := Ready{Lab: l.Name, Machine: m.Name, Port: m.Forward, Log: l.MachineDir(m.Name) + "/console.log"}
	if a, err := netip.ParseAddr(m.Address); err == nil && !a.IsLoopback() {
		r.Address = a.String()
	}
	return r
}

func (r Ready) String() string { return "machine " + r.Machine + " is ready" }

// Probe prints the guest's addresses, or "ssh" if only its SSH server answers.
func (r Ready) Probe() sh.Script {
	return hypervisor.With(told+"told", "uuid", UUID(r.Lab, r.Machine), "port", strconv.Itoa(r.Port))
}

// Plan waits until the machine is ready.
func (r Ready) Plan(got string) (c tasks.Change, err error) {
	has := strings.Fields(got)
	switch {
	case r.Address == "" && len(has) > 0 && has[0] != "absent", slices.Contains(has, r.Address), slices.Contains(has, "ssh"):
		return c, nil
	}
	was, want := strings.Join(has, ", "), r.Address
	if was == "" || was == "absent" {
		was = "unknown"
	}
	if want == "" {
		want = "known"
	}
	c.Add(tasks.Step{
		Op: tasks.Run, Field: "address", Was: was, Want: want, Do: r.wait(),
		Summary: tasks.Summary{Planned: "would wait", Done: "ready"},
	})
	if slices.Equal(has, []string{"absent"}) {
		return c, fmt.Errorf("there is no machine %s in VirtualBox", r.Machine)
	}
	return c, nil
}

// wait looks every second. A machine that has told another address than it
// should is given a minute more, for its other interfaces.
func (r Ready) wait() sh.Script {
	bound := r.Bound
	if bound == 0 {
		bound = 300
	}
	return hypervisor.With(told+`arrived() {
	for line in $got; do
		case $line in absent) ;; ssh | "${address:-$line}") return 0 ;; esac
	done
	return 1
}
fail() {
	echo "$machine $1" >&2
	if [ -s "$log" ]; then
		echo "the end of $log:" >&2
		tail -n 20 "$log" >&2
	else
		echo "$log is empty: does its base image have a console on ttyS0?" >&2
	fi
	exit 1
}
tries=0
strange=0
until got=$(told) || exit; arrived; do
	now=$(state "$uuid") || exit
	case $now in running | starting) ;; *) fail "is $now, not running" ;; esac
	[ -z "$got" ] || strange=$((strange + 1))
	if [ "$strange" -gt 60 ] || { [ -n "$got" ] && [ "$tries" -ge "$bound" ]; }; then
		echo "$machine reports the address" $got "and the inventory dials it at $address: set ansible_host to the address that it has, or give it that one" >&2
		exit 1
	fi
	[ "$tries" -lt "$bound" ] || fail "did not report its address within $bound seconds: does its base image have the guest additions?"
	tries=$((tries + 1))
	sleep 1
done`, "uuid", UUID(r.Lab, r.Machine), "machine", r.Machine, "port", strconv.Itoa(r.Port), "address", r.Address, "log", r.Log, "bound", strconv.Itoa(bound))
}
