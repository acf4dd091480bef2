package manager_test

import (
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/manager"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const hosts = `all:
  children:
    lb: {hosts: {a: {hrun_address: 192.0.2.1/24}, b: {hrun_address: 192.0.2.2/24}}}
    others: {hosts: {c: {hrun_address: 192.0.2.3/24}}}
`

// installed returns the units that a stage starts on a host, and the files that it may
// leave there, including those of pending work.
func installed(h *recipes.Host) (units, paths []string) {
	pending := func(m program.Marker) { paths = append(paths, "/state/owed/"+m.File()) }
	for _, handler := range h.Handlers {
		pending(program.Marker{Name: handler.Name})
		if handler.Rolling != nil {
			pending(program.UpdateMarker(handler.Rolling.Name))
		}
	}
	for _, w := range h.Work {
		switch task := w.Task.(type) {
		case systemd.Unit:
			units = append(units, task.Name)
		case systemd.UnitFile:
			paths = append(paths, "/etc/systemd/system/"+task.Name)
		case systemd.DropIn:
			paths = append(paths, "/etc/systemd/system/"+task.Unit+".d/"+task.Name+".conf")
		default:
			if file, is := strings.CutPrefix(task.String(), "file "); is {
				paths = append(paths, file)
			}
		}
	}
	return units, paths
}

// A recipe that installs something new must also retire it, or list it here and in the manual.
func TestFootprintCoversTheRecipes(t *testing.T) {
	kept := regexp.MustCompile(`^/etc/(haproxy|kubernetes)/`)
	main, far := netip.MustParsePrefix("192.0.2.9/24"), []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.8/24"), NIC: "eth1"}}
	alert := sh.NewSecret("/usr/local/bin/page")
	unit := hapx.Recipe{Group: "lb", Cluster: "lb", VIP: main}
	unit.Pacemaker.Proxy.Agent = "systemd:haproxy"
	for m, all := range map[manager.Manager][]recipes.Recipe{
		manager.Pacemaker:  {hapx.Recipe{Group: "lb", Cluster: "lb", VIP: main, Addresses: far, Arbiter: "c", Alert: alert}, unit},
		manager.Keepalived: {vrrp.Recipe{Group: "lb", VIP: main, Addresses: far, Alert: alert}},
	} {
		stopped, removed := manager.Swept(m)
		for _, r := range all {
			var units, paths []string
			for _, s := range recipestest.Build(t, recipestest.Inventory(t, hosts), r).Stages {
				if s.Hosts[0].Name == "a" {
					u, p := installed(s.Hosts[0])
					units, paths = append(units, u...), append(paths, p...)
				}
			}
			if len(units) == 0 || len(paths) == 0 {
				t.Fatalf("%s: the recipe installs %q and %q", m, units, paths)
			}
			for _, name := range units {
				if !slices.Contains(stopped, name) && !slices.Contains(stopped, name+".service") {
					t.Errorf("retiring %s leaves the unit %s", m, name)
				}
			}
			for _, file := range paths {
				if !kept.MatchString(file) && !slices.ContainsFunc(removed, func(pattern string) bool { return covers(pattern, file) }) {
					t.Errorf("retiring %s leaves %s", m, file)
				}
			}
		}
	}
}

func TestFootprintSparesOtherDropIns(t *testing.T) {
	for _, m := range []manager.Manager{manager.Pacemaker, manager.Keepalived} {
		_, removed := manager.Swept(m)
		for _, dir := range []string{"system/haproxy.service", "system/keepalived.service", "system/corosync.service", "system/pacemaker.service", "network/eth0.network"} {
			for _, name := range []string{"20-after-hrun.conf", "hrun.conf", "10-hrun-limits.conf", "10-hrun.conf.orig"} {
				file := "/etc/systemd/" + dir + ".d/" + name
				if slices.ContainsFunc(removed, func(pattern string) bool { return covers(pattern, file) }) {
					t.Errorf("retiring %s removes %s", m, file)
				}
			}
		}
	}
}

func covers(pattern, file string) bool {
	pattern = strings.NewReplacer(`"$hrun_state"`, "/state", `"$cluster"`, "lb").Replace(pattern)
	matches, _ := path.Match(pattern, file) // a bad pattern covers nothing
	return matches || strings.HasPrefix(file, pattern+"/")
}
