package availability

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const healthy = `vip: 192.0.2.10
mark: unset
Total votes:      2
Quorum:           1
Flags:            2Node Quorate WaitForAll
<pacemaker-result>
<summary><current_dc present="true" with_quorum="true"/><cluster_options no-quorum-policy="ignore" maintenance-mode="false"/></summary>
<nodes><node name="a" online="true" standby="false"/><node name="b" online="true" standby="false" maintenance="false"/></nodes>
<resources><resource id="haproxy-resource" managed="true"/></resources>
<bans></bans>
</pacemaker-result>`

// seen returns a node's answer. Each edit is a line to add, or "OLD => NEW".
func seen(edits ...string) recipes.Answer {
	text := healthy
	for _, e := range edits {
		if from, to, ok := strings.Cut(e, " => "); ok {
			text = strings.Replace(text, from, to, 1)
		} else {
			text = e + "\n" + text
		}
	}
	return recipes.Answer{Printed: text}
}

func TestJudge(t *testing.T) {
	const (
		serves   = "held: yes\nproxy: yes"
		paused   = `maintenance-mode="false" => maintenance-mode="true"`
		byHrun   = "mark: unset => mark: hrun"
		aOffline = `"a" online="true" => "a" online="false"`
		bStandby = `standby="false" maintenance => standby="true" maintenance`
		stops    = `"ignore" => "stop"`
		oneVote  = "votes:      2 => votes:      1"
		endOnB   = "on b, run: crm_attribute --name maintenance-mode --delete"
	)
	dead := recipes.Answer{Err: errors.New("no route")}
	for _, tc := range []struct {
		name       string
		a, b       recipes.Answer
		what, step string // the beginning of verify's finding, and the end of its hint
		apply      string // "fails" with the same, or "warns"
	}{
		{name: "healthy", a: seen(serves), b: seen()},
		{name: "not set up"},
		{"interrupted", seen(serves, paused, byHrun), seen(paused, byHrun), "the service cannot fail over: an unfinished change", "hapx@edge to this cluster, which finishes the change", ""},
		{"interrupted, active node dead", dead, seen(paused, byHrun, aOffline), "the service is down: a is unreachable; an unfinished change", "if a stays off, " + endOnB, "fails"},
		{"interrupted, passive node dead", dead, seen(serves, paused, byHrun, aOffline), "the service cannot fail over: a is unreachable", endOnB, "fails"},
		{"interrupted, active node cut off", dead, seen("taken: yes", paused, byHrun, aOffline), "the service may be down", "power off a first, and then, " + endOnB, "fails"},
		{"interrupted, no quorum", dead, seen(paused, byHrun, aOffline, stops, oneVote, "2Node Quorate WaitForAll => "), "the service is down",
			"on b, run: corosync-quorumtool -e 1 && crm_attribute --name maintenance-mode --delete", "fails"},
		{"ended by hand", dead, seen(serves, byHrun, aOffline), "the service cannot fail over: a is unreachable", "bring a back", ""},
		{"booted alone", dead, seen(serves, aOffline, oneVote, "Quorate => "), "the service cannot fail over", "bring a back", ""},
		{"booted alone, and waits", dead, seen(aOffline, stops, oneVote, "Quorate => "), "the service is down", "on b, run: corosync-cmapctl -s quorum.cancel_wait_for_all u8 1", "fails"},
		{"lost the arbiter too", dead, seen(aOffline, stops, oneVote, "2Node Quorate WaitForAll => Qdevice"), "the service is down", "no-quorum-policy --update ignore", "warns"},
		{"administrator's maintenance", seen(paused), seen(serves, paused), "the service cannot fail over: an administrator", endOnB, "warns"},
		{"change in that maintenance", seen(paused), seen(serves, paused, "mark: unset => mark: administrator"), "the service cannot fail over: an administrator", endOnB, "warns"},
		{"administrator's maintenance, active node dead", dead, seen(paused, aOffline), "the service is down: an administrator", endOnB, "warns"},
		{"standby", seen(serves, bStandby), seen(bStandby), "the service cannot fail over: b is in standby", "on a, run: crm_standby --delete --node b", "warns"},
		{"unfinished upgrade", seen(serves, bStandby, "upgrading b: yes"), seen(), "the service cannot fail over: an unfinished upgrade", "hapx/upgrade@edge again", "warns"},
		{"node maintenance", seen(serves, `" maintenance="false" => " maintenance="true"`), seen(), "the service cannot fail over: b is in maintenance", "--delete --node b", "warns"},
		{"unmanaged", seen(serves, `managed="true" => managed="false"`), seen(), "the service cannot fail over: haproxy-resource is unmanaged", "--resource haproxy-resource", "warns"},
		{"ban", seen(serves, `<bans> => <bans><ban id="cli-ban-x" resource="haproxy-resource" node="b" weight="-1000000"/>`), seen(), "the service cannot fail over: haproxy-resource is banned from b", "--clear --resource haproxy-resource", "warns"},
		{name: "preference", a: seen(serves, `<bans> => <bans><ban id="x" resource="haproxy-resource" node="b" weight="-100"/>`), b: seen()},
		{"link down", seen(serves, `<bans> => <bans><ban id="hrun-link-x" resource="virtual-ip-resource" node="b" weight="-INFINITY"/>`), seen(), "the service cannot fail over: the interface of a VIP is down on b", "", ""},
		{"administrator's maintenance, holder stopped", recipes.Answer{Printed: "vip: 192.0.2.10\n" + serves}, seen(paused, aOffline), "the service cannot fail over", "on a, run: systemctl start corosync pacemaker", "warns"},
		{"administrator's maintenance, holder cut off", dead, seen("taken: yes", paused, aOffline), "the service may be down", "power off a first, and then, " + endOnB, "warns"},
		{"interrupted, service down", seen(paused, byHrun), seen(paused, byHrun), "the service is down: an unfinished change", "", "warns"},
		{"interrupted, not fenced", dead, seen(paused, byHrun, aOffline+` unclean="true"`), "the service is down", endOnB + " && stonith_admin --confirm a", "fails"},
		{"fenced by a node without a link", dead, seen(aOffline, `<bans> => <bans><ban id="hrun-link-x" resource="haproxy-resource" node="b" weight="-INFINITY"/>`),
			"the service is down: the interface of a VIP is down on b, and a is unreachable", "may have powered off its peer", ""},
		{"link down, by a score", seen(serves, `<bans> => <bans><ban id="hrun-link-x" resource="haproxy-resource" node="b" weight="-200000"/>`), seen(),
			"the service cannot fail over: the interface of a VIP is down on b", "", ""},
		{"last node without a link", seen(serves, `<bans> => <bans><ban id="hrun-link-x" resource="haproxy-resource" node="a" weight="-200000"/>`), seen(),
			"the service is down: the interface of a VIP is down on a, and no other node has taken over", "repair the link", ""},
		{"passive node cut off", seen(serves, "backends: reached"), seen("backends: none"),
			"the service cannot fail over: no backend server is reachable from b", "firewalls admit it", ""},
		{"active node cut off", seen(serves, "backends: none"), seen("backends: reached"),
			"the service is down: a holds the VIP, but reaches no backend server", "firewalls admit it", ""},
		{name: "no backends yet", a: seen(serves, "backends: none"), b: seen("backends: none")},
		{"corosync hangs on a holder", recipes.Answer{Printed: "vip: 192.0.2.10\n" + serves}, seen(serves, aOffline),
			"two nodes hold the VIP: a has 192.0.2.10, but its corosync", "hapx@edge to this cluster", ""},
		{"corosync hangs on a holder whose pacemaker answers", seen(serves), seen(serves, aOffline),
			"more than one node holds the VIP (split-brain): a and b have 192.0.2.10", "hapx@edge to this cluster", ""},
		{"haproxy gone", seen("held: yes"), seen(), "the service is down: haproxy does not run", "hapx@edge to this cluster", ""},
		{"pacemaker stopped everywhere", recipes.Answer{Printed: "vip: 192.0.2.10\n"}, recipes.Answer{Printed: "vip: 192.0.2.10\n"}, "the service is down: no node holds 192.0.2.10", "hapx@edge to this cluster", ""},
	} {
		tc.a.Host, tc.b.Host = "a", "b"
		check := Of([]inventory.Host{{Name: "a"}, {Name: "b"}}, netip.MustParseAddr("192.0.2.10"), pacemaker.Service{}, haproxy.Proxy{}, "edge")
		c := check.assemble([]recipes.Answer{tc.a, tc.b})
		report := c.report()
		if (len(report) == 0) != (tc.what == "") || !strings.HasPrefix(report.Error(), tc.what) || !strings.HasSuffix(report.Hint(), tc.step) {
			t.Errorf("%s: verify says %q with the hint %q", tc.name, report.Error(), report.Hint())
		}
		warnings, faults := c.beforeChange()
		if (len(faults) > 0) != (tc.apply == "fails") || len(faults) > 0 && faults[0] != report[0] ||
			(len(warnings) > 0) != (tc.apply == "warns") || len(warnings) > 0 && !strings.HasSuffix(warnings[0], tc.step) {
			t.Errorf("%s: apply fails with %q and warns %q", tc.name, faults, warnings)
		}
		// An apply that has something to say must not take the shortcut.
		if tc.apply != "" && !unusual(t, tc.a.Printed) && !unusual(t, tc.b.Printed) {
			t.Errorf("%s: the cluster looks ordinary", tc.name)
		}
	}
}

func unusual(t *testing.T, status string) bool {
	r := taskstest.NewHost(t, "dash", nil).Run("status=" + sh.Word(status) + "\n" + classify)
	return status != "" && r.Stdout == "unusual\n"
}

func TestHealthyClusterTakesTheShortcut(t *testing.T) {
	if unusual(t, healthy) {
		t.Error("a healthy cluster would cost another round trip")
	}
}
