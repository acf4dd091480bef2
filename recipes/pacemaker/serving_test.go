package pacemaker_test

import (
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestServing(t *testing.T) {
	const history = `<resource_history id="virtual-ip-resource"`
	failed := func(count string) []string {
		return []string{history, history + ` migration-threshold="3" fail-count="` + count + `"`}
	}
	unmanaged := []string{`managed="true"`, `managed="false"`}
	for name, c := range map[string]struct {
		status, node string
		holds        bool
		edits        []string
		want         string
	}{
		"active":             {"active", "cibx1", true, nil, "started"},
		"passive":            {"active", "cibx2", false, nil, "started"},
		"maintenance":        {"active", "cibx1", true, unmanaged, "started"},
		"recovered":          {"active", "cibx1", true, failed("2"), "started"},
		"at the threshold":   {"active", "cibx1", true, failed("3"), "failed pacemaker has given up on virtual-ip-resource"},
		"failed start":       {"active", "cibx1", true, failed("INFINITY"), "failed pacemaker has given up"},
		"failed elsewhere":   {"active", "cibx2", false, failed("INFINITY"), "started"},
		"agent missing":      {"active", "cibx1", true, []string{` rc="0"`, ` rc="5"`}, "failed pacemaker has given up"},
		"VIP lost":           {"active", "cibx1", false, nil, "failed 192.0.2.9 is missing"},
		"VIP twice":          {"active", "cibx2", true, nil, "failed 192.0.2.9 is on this node"},
		"started twice":      {"active", "cibx1", true, []string{`nodes_running_on="1"`, `nodes_running_on="2"`}, "waiting virtual-ip-resource runs on more than one node"},
		"VIP lost unmanaged": {"active", "cibx1", false, unmanaged, "refused 192.0.2.9 is missing"},
		"starting":           {"starting", "cibx1", true, nil, "waiting haproxy-resource is not running"},
		"electing":           {"electing", "cibx2", false, nil, "waiting this node has not joined"},
		"stopped":            {"operator-stopped", "cibx1", false, nil, "refused haproxy-resource was stopped by an administrator"},
		"not configured":     {"active", "cibx1", true, []string{"haproxy-resource", "other"}, "refused the cluster has no resource"},
	} {
		status, err := os.ReadFile("testdata/" + c.status + ".xml")
		if err != nil {
			t.Fatal(err)
		}
		commands := map[string]string{"crm_mon": "printf %s " + sh.Quote(strings.NewReplacer(c.edits...).Replace(string(status))), "ip": "echo '2: eth0 inet 192.0.2.99/24'"}
		if c.holds {
			commands["ip"] = "echo '2: eth0 inet 192.0.2.9/24'"
		}
		task := pacemaker.Serving{Node: c.node, Resources: []pacemaker.Served{
			{ID: "haproxy-resource"}, {ID: "virtual-ip-resource", Address: netip.MustParseAddr("192.0.2.9")}, {ID: "fence", Optional: true},
		}}
		for _, shell := range taskstest.Kinds() {
			t.Run(shell, func(t *testing.T) {
				r := taskstest.NewHost(t, shell, commands).Run(task.Probe())
				if r.Status != 0 || r.Stderr != "" || !strings.HasPrefix(r.Stdout, c.want) {
					t.Errorf("%s, %s: %+v, want %q", name, shell, r, c.want)
				}
				if change, err := task.Plan(r.Stdout); (err == nil && change.Empty()) != (c.want == "started") {
					t.Errorf("%s: %d steps, %v", name, len(change.Steps), err)
				}
			})
		}
	}
}

// A wait cannot cure an address that the agent does not see.
func TestServingNamesStrayAddresses(t *testing.T) {
	task := pacemaker.Serving{Node: "cibx2", Resources: []pacemaker.Served{
		{ID: "haproxy-resource"}, {ID: "virtual-ip-resource", Address: netip.MustParseAddr("192.0.2.9"), Bits: 24, NIC: "eth0"},
	}}
	for _, c := range []struct{ status, shown, word, ends string }{
		{"active", "2: eth0 inet 192.0.2.9/32 scope global", "refused", "on cibx2, run: ip addr del 192.0.2.9/32 dev eth0"},
		{"active", "3: eth1 inet 192.0.2.9/24 scope global", "refused", "on cibx2, run: ip addr del 192.0.2.9/24 dev eth1"},
		{"starting", "2: eth0 inet 192.0.2.9/32 scope global", "waiting", "run: ip addr del 192.0.2.9/32 dev eth0"},
		{"active", "2: eth0 inet 192.0.2.9/24\n1: lo inet 192.0.2.9/32", "failed", "run: ip addr del 192.0.2.9/32 dev lo"},
		{"active", "2: eth0 inet 192.0.2.9/24 scope global", "failed", "which does not run virtual-ip-resource"},
		{"active", "2: eth0 inet 192.0.2.99/32 scope global", "started", "started"},
	} {
		status, err := os.ReadFile("testdata/" + c.status + ".xml")
		if err != nil {
			t.Fatal(err)
		}
		commands := map[string]string{"crm_mon": "printf %s " + sh.Quote(string(status)), "ip": "echo " + sh.Quote(c.shown)}
		for _, shell := range taskstest.Kinds() {
			t.Run(shell, func(t *testing.T) {
				r := taskstest.NewHost(t, shell, commands).Run(task.Probe())
				if r.Status != 0 || !strings.HasPrefix(r.Stdout, c.word) || !strings.HasSuffix(r.Stdout, c.ends+"\n") {
					t.Errorf("%s, %s: %+v, want %s ... %s", c.shown, shell, r, c.word, c.ends)
				}
				if _, err := task.Plan(r.Stdout); (err != nil) != (c.word == "refused") {
					t.Errorf("%s: %v", c.shown, err)
				}
			})
		}
	}
}
