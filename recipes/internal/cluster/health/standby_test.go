package health

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestStandbyMustReachServers(t *testing.T) {
	reach := backends.Servers{{Name: "a"}, {Name: "b"}, {Name: "a.fallback"}}
	for _, c := range []struct{ required, survey, want string }{
		{"all", "0 its name does not resolve\n1 \n2 \n", "this node reaches 2 of 2 <nil>"},
		{"all", "0 \n1 no route to host\n", "this node does not reach 1 of 2 servers: b: no route to host"},
		{"any", "0 \n1 no route to host\n", "this node reaches 1 of 2: b: no route to host <nil>"},
		{"any", "", "this node reaches no server, so it could not serve after a failover: a, b: timed out"},
		{"none", "", "this node reaches 0 of 2: a, b: timed out <nil>"},
	} {
		change, err := Servers{Required: c.required, Reach: reach}.Plan("away\n" + c.survey)
		if got := fmt.Sprint(change.Found, " ", err); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s of %q: got %q, want %q", c.required, c.survey, got, c.want)
		}
	}
}

func TestPassiveNodesMustAdmitClients(t *testing.T) {
	a := admitted{VIP: netip.MustParseAddr("192.0.2.20"), Ports: []uint16{80}}
	a.Doors = doors(a.VIP, []recipes.Answer{
		{Host: "a", Printed: "1: lo inet 127.0.0.1/8\n2: eth0 inet 192.0.2.1/24\n2: eth0 inet 192.0.2.20/24 secondary\n"},
		{Host: "b", Printed: "2: eth0 inet 198.51.100.2/24\n3: eth1 inet 192.0.2.2/24\n"},
		{Host: "c", Err: errors.New("unreachable")},
	})
	for printed, want := range map[string]string{
		"192.0.2.1 80 \n192.0.2.2 80 \n":                   "b <nil>",
		"192.0.2.1 80 \n192.0.2.2 80 timed out\n":          "clients could not connect after a failover to b: at 192.0.2.2, port 80: timed out",
		"192.0.2.1 80 timed out\n192.0.2.2 80 timed out\n": "in the VIP's network <nil>",
	} {
		c, err := a.Plan(printed)
		if got := fmt.Sprint(c.Found, " ", err); !strings.HasSuffix(got, want) {
			t.Errorf("%q: got %q, want %q", printed, got, want)
		}
	}
}

func TestResetCountsAsArrival(t *testing.T) {
	l := porttest.Listen(t)
	a := admitted{Ports: []uint16{netip.MustParseAddrPort(l.Addr().String()).Port()}, Doors: []door{
		{Node: "listens", Address: netip.MustParseAddr("127.0.0.1")}, {Node: "resets", Address: netip.MustParseAddr("127.0.0.2")},
	}}
	if c, err := taskstest.NewHost(t, "dash", nil).Plan(a); err != nil || c.Found != "listens, resets" {
		t.Errorf("%q, %v", c.Found, err)
	}
}
