package health_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

var (
	space   = health.Space{}
	servers = health.Servers{Socket: "/run/haproxy/admin.sock", Backend: "api"}
	follows = health.Follows(netip.MustParseAddr("192.0.2.20"))
)

func TestPlans(t *testing.T) {
	any, none := servers, servers
	any.Required, none.Required = "any", "none"
	taskstest.Plans(t, map[string]tasks.Task{
		"space": space, "servers": servers, "any server": any, "no server": none, "look": follows,
		"verdict": health.Verdict{Name: "x", Found: "seen", Faults: health.Faults{{What: "one"}, {What: "two", Remedy: "do"}}},
	})
}

func TestScripts(t *testing.T) {
	taskstest.Golden(t, "space-probe", space.Probe())
	taskstest.Golden(t, "servers-probe", servers.Probe())
	taskstest.Golden(t, "follows-probe", follows.Probe())
	taskstest.Golden(t, "accepted-probe", health.Accepted("/etc/haproxy/haproxy.cfg").Probe())
}

// Where no name server knows the servers, the hint says who is asked, and where
// to name another.
func TestServersWithoutAddresses(t *testing.T) {
	s := servers
	s.Nameservers = "192.168.4.1:53"
	_, err := s.Plan("here\na\tMAINT (resolution)\t\t\nb\tMAINT (resolution)\t\t\n")
	var faults health.Faults
	if !errors.As(err, &faults) || len(faults) != 1 {
		t.Fatalf("error %v", err)
	}
	if hint := faults[0].Remedy; !strings.Contains(hint, "names with 192.168.4.1:53") || !strings.Contains(hint, "set proxy.nameservers") {
		t.Errorf("hint %q", hint)
	}
}
