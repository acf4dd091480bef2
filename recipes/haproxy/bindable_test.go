package haproxy

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestBindable(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ip")
	const (
		node      = "ip link set lo up && ip address add 192.0.2.1/32 dev lo && ip address add 2001:db8::1/128 dev lo || exit\n"
		nonlocal4 = "echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind\n"
	)
	vips := vip.Kernel{VIPs: []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.100/24")}}}
	bound := vip.Kernel{VIPs: vips.VIPs, Bound: []netip.Addr{netip.MustParseAddr("192.0.2.100")}}
	for _, c := range []struct {
		config string
		kernel vip.Kernel
		setup  string
		want   string
	}{
		{config: "listen a\n bind *:1,[::]:2,192.0.2.1:3,[2001:db8::1]:4,127.0.0.9:5,localhost:6,abns@a,/run/haproxy/a"},
		{config: "listen a\n bind 192.0.2.100:1", kernel: vips},
		{config: "listen a\n bind :1,192.0.2.9:1-3", kernel: vips, want: "192.0.2.9 is not an address"},
		{config: "listen a\n bind ipv6@2001:db8::9:1", want: "2001:db8::9 is not an address"},
		{config: "listen a\n bind 192.0.2.9:1 transparent"},
		{config: "listen a\n bind 192.0.2.9:1", setup: nonlocal4},
		{config: "listen a\n bind 192.0.2.100:1,192.0.2.1:2", kernel: bound},
		{config: "listen a\n bind 192.0.2.9:1", kernel: bound, want: "192.0.2.9"},
		{config: "listen a\n bind 192.0.2.9:1", kernel: bound, setup: nonlocal4, want: "192.0.2.9"},
		{config: "listen a\n bind [2001:db8::9]:1", kernel: bound, setup: strings.Replace(nonlocal4, "ipv4", "ipv6", 1)},
		{config: "listen a\n bind [2001:db8::9]:1", kernel: bound, setup: nonlocal4, want: "2001:db8::9"},
		{config: "listen a\n bind quic4@192.0.2.9:1", want: "192.0.2.9"},
		{config: "global\n stats socket ipv4@192.0.2.9:1", want: "192.0.2.9"},
		{config: "peers a\n bind 192.0.2.9:1", want: "192.0.2.9"},
		{config: "log-forward a\n dgram-bind 192.0.2.9:1", want: "192.0.2.9"},
		{config: "listen a\n.if defined(A)\n bind 192.0.2.9:1\n.endif"},
		{config: "listen a\n.if defined(A)\n.endif\n bind 192.0.2.9:1", want: "192.0.2.9"},
		{config: "listen a\n bind unix@/missing/a", want: "/missing does not exist"},
	} {
		task := bindableOf("lb1", Proxy{Config: c.config}.sections(), c.kernel)
		r := taskstest.NewHost(t, "dash", nil).Run(sh.Cmd("unshare", "--net", "sh", "-c", node+c.setup+string(task.Probe())))
		must(t, r.Err())
		if _, err := task.Plan(r.Stdout); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.config, err, c.want)
		}
	}
}

func TestDirectoryHintSurvivesBoot(t *testing.T) {
	for dir, want := range map[string]string{"/run/a": `'d "/run/a" 0755`, "/var/run/a": `'d "/run/a" 0755`, "/var/running": "mkdir -p /var/running"} {
		_, err := bindable{}.Plan("directory " + dir + "\n")
		if h, _ := err.(hinted); !strings.Contains(h.hint, want) {
			t.Errorf("%s: the hint is %q, want %q", dir, h.hint, want)
		}
	}
}

func TestBindableNamesThePortsUser(t *testing.T) {
	testenv.NeedPrograms(t, "ip", "ss")
	taken := origin(t, "other").Address
	task := bindableOf("lb1", Proxy{Servers: []Server{}, Extra: Extra{Sections: "listen a\n bind " + taken}, NoStats: true}.sections(), vip.Kernel{})
	_, err := taskstest.NewHost(t, "dash", nil).Plan(task)
	if err == nil || !strings.Contains(err.Error(), taken+" is in use by haproxy.test") {
		t.Errorf("the error is %v", err)
	}
}

func TestSharedNameIsWarnedOf(t *testing.T) {
	for backend, want := range map[string]int{"web": 1, "app": 0} {
		var play recipes.Play
		Proxy{Frontend: "web", Backend: backend, NoStats: true}.Warn(&play)
		if len(play.Warnings) != want {
			t.Errorf("backend %s: warnings %q", backend, play.Warnings)
		}
	}
}
