package link

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestKept(t *testing.T) {
	for _, shell := range taskstest.Kinds() {
		t.Run(shell, func(t *testing.T) {
			h := taskstest.NewHost(t, shell, map[string]string{"systemctl": "exit 0", "ip": `[ "$5" != 192.0.2.1 ] || echo held`})
			uses := func(name string) string { return "ADMIN_STATE=configured\nNETWORK_FILE=" + h.Root + "/" + name + "\n" }
			taskstest.Files(map[string]string{
				"plain/ifindex": "2\n", "links/2": uses("a.network"), "a.network": "[Network]\n",
				"twin/ifindex": "3\n", "links/3": uses("a.network"),
				"chosen/ifindex": "4\n", "links/4": uses("b.network"), "b.network": "[Network]\nKeepConfiguration=no",
				"unmanaged/ifindex": "5\n", "links/5": "ADMIN_STATE=unmanaged\n",
			})(t, h.Root+"/")
			paths := strings.NewReplacer("/sys/class/net", h.Root, netif, h.Root+"/", networks, h.Root+"/etc/",
				"/run/systemd/network", h.Root+"/run", "/proc/mounts", h.Root+"/mounts", "/run/mount/utab", h.Root+"/utab")
			run := func(s sh.Script) taskstest.Result { return h.Run(sh.Script(paths.Replace(string(s)))) }

			task := keeping{NICs: []string{"plain", "twin", "chosen", "unmanaged", "missing"}}
			change, err := task.Plan(run(task.Probe()).Stdout)
			if err != nil || len(change.Steps) != 1 || change.Steps[0].Field != networks+"a.network.d/"+keepName {
				t.Fatalf("%s: %+v, %v", shell, change, err)
			}
			if r := run(change.Script() + "\n" + task.Probe()); r.Err() != nil || r.Stdout != "" {
				t.Errorf("%s: afterwards %+v", shell, r)
			}
			run("touch -t 202001010000 " + netif + "state")
			for vip, reloads := range map[string]bool{"192.0.2.1": false, "192.0.2.2": true} {
				if r := run(reloaded{netip.MustParseAddr(vip)}.Paid()); (r.Status != 0) != reloads {
					t.Errorf("%s: with the VIP %s: %+v", shell, vip, r)
				}
			}
			for _, step := range []struct {
				then    sh.Script
				reloads bool
			}{
				{"touch -t 202001010000 " + netif + "state", true},
				{"touch " + networks + "edited.network", false},
				{"rm " + networks + "edited.network; mkdir " + netif + "leases; touch " + netif + "leases/4", true},
				{"touch " + netif + "leases/2", false},
			} {
				if r := run(step.then + "\n" + reloaded{}.Paid()); (r.Status != 0) != step.reloads {
					t.Errorf("%s: after %s: %+v", shell, step.then, r)
				}
			}
		})
	}
}

func TestKeptYieldsToOtherPolicies(t *testing.T) {
	for _, shell := range taskstest.Kinds() {
		t.Run(shell, func(t *testing.T) {
			h := taskstest.NewHost(t, shell, nil)
			taskstest.Files(map[string]string{"eth0/ifindex": "2\n", "links/2": "NETWORK_FILE=" + h.Root + "/a.network\n"})(t, h.Root+"/")
			paths := strings.NewReplacer("/sys/class/net", h.Root, netif, h.Root+"/", networks, h.Root+"/etc/",
				"/proc/mounts", h.Root+"/mounts", "/run/mount/utab", h.Root+"/utab")
			run := func(s sh.Script) taskstest.Result { return h.Run(sh.Script(paths.Replace(string(s)))) }
			task := keeping{NICs: []string{"eth0"}}
			for _, c := range []struct{ network, mounts, utab, want string }{ // each starts from the previous one's result
				{network: "[DHCP]\nCriticalConnection=true\n"},
				{network: "[DHCP]\nCriticalConnection=false\n", want: "static"},
				{network: "[DHCP]\r\n  CriticalConnection = yes\r\n", want: "none"},
				{network: "#KeepConfiguration=yes\n", mounts: "/dev/sda1 / ext4 rw 0 0\nnas:/home /home nfs4 rw 0 0\n", want: "static"},
				{mounts: "nas:/lb1 / nfs4 rw 0 0\n", want: "yes"},
				{utab: "SRC=/dev/sdb TARGET=/srv ROOT=/ OPTS=_netdev\n", want: "static"},
				{utab: "SRC=/dev/sda TARGET=/ ROOT=/ OPTS=_netdev\n", want: "yes"},
				{want: "static"},
				{network: "[Network]\nKeepConfiguration=dhcp", want: "none"},
			} {
				taskstest.Files(map[string]string{"a.network": c.network, "mounts": c.mounts, "utab": c.utab})(t, h.Root+"/")
				got := run(task.Probe())
				change, err := task.Plan(got.Stdout)
				if append(strings.Fields(got.Stdout), "", "")[1] != c.want || err != nil || got.Err() != nil {
					t.Fatalf("%s: %+v: %+v, %v", shell, c, got, err)
				}
				if r := run(change.Script() + "\n" + task.Probe()); r.Err() != nil || r.Stdout != "" {
					t.Fatalf("%s: %+v: afterwards %+v", shell, c, r)
				}
			}
		})
	}
}
