package network_test

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// The address and route of the run's own connection are not removed, even if sudo(8) hides that
// connection.
func TestConnectionStays(t *testing.T) {
	own := network.Address{Device: "v0", Prefix: netip.MustParsePrefix("192.168.4.2/27"), Absent: true}
	six := network.Address{Device: "v0", Prefix: netip.MustParsePrefix("fd00::2/64"), Absent: true}
	route := network.Route{To: netip.MustParsePrefix("0.0.0.0/0"), Absent: true}
	first := network.Address{Device: "v0", Prefix: netip.MustParsePrefix("10.1.0.1/24"), Absent: true}
	second := network.Address{Device: "v0", Prefix: netip.MustParsePrefix("10.1.0.2/24"), Absent: true}
	const gateway = link + ` && ip route add default via 192.168.4.1 && ip addr add 10.1.0.1/24 dev v0 && ip addr add 10.1.0.2/24 dev v0 &&
/usr/sbin/ip route add 203.0.113.0/24 via 192.168.4.1 src 10.1.0.1 && /usr/sbin/ip route add prohibit 203.0.114.0/24 &&
ip addr add 172.16.0.50/24 dev v0 && /usr/sbin/ip route add 172.16.0.1 dev v0 && ip route add 203.0.115.0/24 via 172.16.0.1`
	third := network.Address{Device: "v0", Prefix: netip.MustParsePrefix("172.16.0.50/24"), Absent: true}
	tests := []struct {
		name, connection string
		task             tasks.Task
		refused          bool
	}{
		{"own address", "198.51.100.7 40000 192.168.4.2 22", own, true},
		{"own IPv6 address", "2001:db8::7 40000 fd00::2 22", six, true},
		{"the other one", "198.51.100.7 40000 192.168.4.2 22", six, false},
		{"way back", "198.51.100.7 40000 192.168.4.2 22", route, true},
		{"neighbour", "192.168.4.7 40000 192.168.4.2 22", route, false},
		{"other family", "2001:db8::7 40000 fd00::2 22", route, false},
		{"network of the gateway", "198.51.100.7 40000 10.1.0.2 22", own, true},
		{"network that stays", "10.1.0.7 40000 192.168.4.2 22", first, false},
		{"way back bound to it", "203.0.113.7 40000 192.168.4.2 22", first, true},
		{"way back bound to another", "203.0.113.7 40000 192.168.4.2 22", second, false},
		{"gateway with a route of its own", "203.0.115.7 40000 192.168.4.2 22", third, false},
		{"no way back", "203.0.114.7 40000 192.168.4.2 22", second, false},
		{"nobody there", "nobody", own, false},
	}
	for _, kind := range taskstest.Kinds() {
		for _, test := range tests {
			t.Run(test.name+"/"+kind, func(t *testing.T) {
				h := taskstest.NewHost(t, kind, nil)
				h.Isolate("-n")
				if err := h.Run(gateway).Err(); err != nil {
					t.Fatal(err)
				}
				h.Shell.Env = append(h.Shell.Env, "SSH_CONNECTION="+test.connection)
				direct := h.Probe(test.task)
				hidden := h.Run("env -u SSH_CONNECTION sh -c " + sh.Word(string(test.task.Probe())))
				if direct != hidden.Stdout {
					t.Errorf("probe printed %q, and %q %s without the variable", direct, hidden.Stdout, hidden.Stderr)
				}
				c, err := test.task.Plan(direct)
				connected := (*network.ConnectedError)(nil)
				if errors.As(err, &connected) != test.refused || c.Empty() != test.refused {
					t.Errorf("%d steps, error %v; probe printed:\n%s", len(c.Steps), err, direct)
				}
			})
		}
	}
}
