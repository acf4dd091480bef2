package vrrp_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// task returns the first node's task of that name.
func (c cluster) task(t *testing.T, name string) tasks.Task {
	t.Helper()
	p, _ := c.build(t)
	for _, s := range p.Stages {
		for _, w := range s.Hosts[0].Work {
			if w.Task.String() == name {
				return w.Task
			}
		}
	}
	t.Fatalf("there is no task %q", name)
	return nil
}

func TestContestedVIPs(t *testing.T) {
	extra, other := []vip.Address{{VIP: netip.MustParsePrefix("192.168.1.101/24")}}, netip.MustParsePrefix("192.168.1.102/24")
	plain, two := vrrp.Recipe{}, vrrp.Recipe{Addresses: extra}
	for name, c := range map[string]struct {
		was, want vrrp.Recipe
		state     string
		listed    string
	}{
		"password":                {two, vrrp.Recipe{Addresses: extra, Auth: sh.NewSecret("second")}, "", "192.168.1.100 6443, 192.168.1.101 6443"},
		"main VIP":                {two, vrrp.Recipe{Addresses: extra, VIP: other}, "", "192.168.1.101 6443"},
		"the only VIP":            {plain, vrrp.Recipe{VIP: other}, "", ""},
		"a setting of one router": {plain, two, "", ""},
		"new node":                {plain, plain, "blank", "any in use"},
		"port and password":       {plain, vrrp.Recipe{Port: 8443, Auth: sh.NewSecret("second")}, "", "192.168.1.100 6443, 192.168.1.100 8443"},
	} {
		got, want := cluster{c.was, 2}.printed(t, "lb1", c.state)+"bind *:6443\nbind 192.168.1.9:80\n", cluster{c.want, 2}
		before, _ := want.task(t, "the VIPs stay in place while shared settings change").Plan(got)
		after, _ := want.task(t, "the router takes part in elections").Plan(got)
		if lists := taskstest.Differences(before); (lists == "") != (c.listed == "") || !strings.HasSuffix(strings.TrimSpace(lists), c.listed) {
			t.Errorf("%s: %q, want %q", name, lists, c.listed)
		}
		if removes := taskstest.Differences(after); (removes == "") != (c.listed == "") {
			t.Errorf("%s: check foresees %q", name, removes)
		}
	}
}

func TestSwitchingUnicastWarnsOfTheOutage(t *testing.T) {
	got := cluster{vrrp.Recipe{}, 2}.printed(t, "lb1", "")
	for warns, r := range map[bool]vrrp.Recipe{true: {Unicast: true}, false: {Auth: sh.NewSecret("second")}} {
		change, err := cluster{r, 2}.task(t, "the VIPs stay in place while shared settings change").Plan(got)
		if err != nil || (change.Warning != "") != warns {
			t.Errorf("got the warning %q and %v, want a warning: %t", change.Warning, err, warns)
		}
	}
}

// haproxy.cfg already has the new port when the run is resumed.
func TestOldPortStaysListed(t *testing.T) {
	got := cluster{n: 2}.printed(t, "lb1", "") + "bind *:8443\nlisted\ncontested 192.168.1.100 6443\ncontested 192.168.1.100 8443\n"
	want := cluster{vrrp.Recipe{Port: 8443, Auth: sh.NewSecret("second")}, 2}
	if change, err := want.task(t, "the VIPs stay in place while shared settings change").Plan(got); err != nil || !change.Empty() {
		t.Errorf("%q, %v", taskstest.Differences(change), err)
	}
}

// The lists stay until every router runs with the new settings.
func TestChangeEndsOnAllRouters(t *testing.T) {
	was, want := cluster{n: 2}, cluster{vrrp.Recipe{Auth: sh.NewSecret("second")}, 2}
	check := want.task(t, "all routers run with the same settings").(recipes.Deferred)
	for state, peer := range map[string]recipes.Answer{
		"reloaded":    {Printed: want.printed(t, "lb2", "")},
		"pending":     {Printed: want.printed(t, "lb2", "pending")},
		"old file":    {Printed: was.printed(t, "lb2", "")},
		"unreachable": {Err: errors.New("no route")},
	} {
		peer.Host = "lb2"
		made, err := check.Make([]recipes.Answer{{Host: "lb1", Printed: want.printed(t, "lb1", "")}, peer})
		if (err == nil) != (state == "reloaded") || err != nil && !strings.Contains(err.Error(), "unfinished: lb2 may") {
			t.Errorf("%s: %v", state, err)
		}
		if peer.Err == nil && (len(made.Secrets) != 2 || !strings.Contains(peer.Printed, "auth_pass "+made.Secrets[1].Reveal()+"\n")) {
			t.Errorf("%s: the password of lb2 is not among the %d secrets", state, len(made.Secrets))
		}
	}
}
