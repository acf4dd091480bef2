//go:build lab && soak

package shipping_test

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/ship"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestSoakKilledShipping(t *testing.T) {
	s := startShop(t)
	s.killAfter(t, "/secrets")
	s.byProgram(t, true)
	s.wantGreeting(t, "first")
	for _, task := range []string{"directory /opt/shop", "tree /opt/shop", "/files/shop", "link /opt/shop/current", "restart shop", "shop is healthy", "/opt/shop/healthy"} {
		s.edit(t, task)
		s.killAfter(t, task)
		s.byCommand(t, true)
		s.wantGreeting(t, task)
	}

	t.Log("a bad release that a killed run has started is not one to go back to")
	s.edit(t, "bad", "SELECT 1", "SELECT missing")
	s.killAfter(t, "restart shop")
	s.byCommand(t, false)
	s.wantGreeting(t, "/opt/shop/healthy")

	t.Log("a killed rollback")
	s.killAfter(t, "shop is healthy")
	s.edit(t, "/opt/shop/healthy")
	s.byCommand(t, true)
	s.wantGreeting(t, "/opt/shop/healthy")
	if left := s.byCommand(t, true); len(left) > 0 {
		t.Errorf("a second run has changes:\n%s", left)
	}
}

func TestSoakTimerAndPersistentTable(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{Packages: []string{"curl", "nftables", "nginx-light", "postgresql", "postgresql-client"}}) // as the shop, to share its cache
	converge := func(all ...tasks.Task) {
		t.Helper()
		recipe := onBox{recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(all...)
			return nil
		})}
		for _, want := range []int{len(all), 0} {
			changed := box.Apply(recipe)
			if changed != want {
				t.Fatalf("%d tasks have changed, want %d", changed, want)
			}
		}
	}
	timer := systemd.Timer{Name: "trial", Command: "/bin/true", OnCalendar: []string{"03:00"}}
	table := nftables.Table{Name: "trial", Rules: "chain one {\n}", Persistent: true}
	converge(packages.Set{Names: []string{"nftables"}}, timer, table)

	timer.OnCalendar = []string{"04:00"}
	table.Rules = "chain two {\n}"
	converge(timer, table)
	wantText(t, box.Sh("box", "systemctl show -p NextElapseUSecRealtime trial.timer"), "04:00:00")
	box.Sh("box", "for verb in start reload restart; do systemctl $verb nftables && nft list chain inet trial two || exit; done")

	box.Sh("box", "systemctl disable --now trial.timer nftables-hrun-inet-trial")
	converge(timer, table)

	timer.Absent = true
	converge(timer, nftables.Table{Name: "trial", Persistent: true, Absent: true})
	box.Sh("box", "! { find /etc; nft list tables; systemctl list-timers; } | grep trial")

	t.Log("the firewall of the clusters")
	box.Sh("box", "systemctl stop nftables")
	node := firewall.Node{Nodes: []inventory.Host{{Address: netip.MustParsePrefix("192.0.2.1/24")}}}
	node.Enabled = new(true)
	node.Accept = []string{"tcp dport 22"}
	box.Apply(onBox{node})
	box.Sh("box", "for verb in start reload restart; do systemctl $verb nftables && nft list chain inet hrun input || exit; done")
	node.Enabled = new(false)
	box.Apply(onBox{node})
	box.Sh("box", "systemctl restart nftables && ! nft list table inet hrun && ! find /etc | grep hrun-firewall")
}

// The lines of Unit and the draining are those that the manual suggests.
func TestSoakTwoServicesOnADrainedHost(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	binary := t.TempDir() + "/program"
	must(t, os.WriteFile(binary, []byte("#!/bin/sh\n[ $# = 1 ] || exec sleep infinity\nls /srv/drained >\"$STATE_DIRECTORY/$1\"\n"), 0o600))
	worker := ship.Service{Name: "worker", Binary: binary, Unit: "ExecStartPre=/opt/worker/current/worker migrate\n[Unit]\nAfter=postgresql.service"}
	site := ship.Service{
		Name: "site", Files: map[string]string{"index.html": "hello"}, Command: []string{"/usr/bin/python3", "-m", "http.server", "-b", "127.0.0.1", "80"},
		Unit:   "CapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE",
		Health: condition.HTTP{URL: "http://127.0.0.1/", Contains: "hello"},
	}
	recipe := onBox{recipes.RoleFunc(func(h *recipes.Host) error {
		h.RollingUpdate(&recipes.Rolling{
			Name: "both", Before: []tasks.Task{file.Content{Path: "/srv/drained"}}, After: []tasks.Task{file.Absent{Path: "/srv/drained"}},
		})
		return errors.Join(worker.On(h), site.On(h))
	})}
	box.Apply(recipe)
	box.Sh("box", "[ -s /var/lib/worker/migrate ] && ! [ -e /srv/drained ] && systemctl stop site")
	for _, want := range []bool{true, false} {
		changed := box.Apply(recipe)
		if (changed > 0) != want {
			t.Fatalf("%d tasks have changed, want some: %t", changed, want)
		}
	}
}

// generated writes a file on the control node, and then ships a service.
type generated struct {
	path, text string
	service    ship.Service
}

func (g generated) Build(p *recipes.Play) error {
	p.Stage("generate", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Task(command.Run{Name: "generate", Script: sh.Cmd("printf", "%s", g.text) + " >" + sh.Word(g.path)})
		return nil
	}))
	return p.On("box", g.service)
}

func TestSoakShipsWhatAnEarlierStageHasMade(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	dir := t.TempDir()
	for _, version := range []string{"missing-at-first", "replaced"} {
		box.Apply(generated{dir + "/app", "#!/bin/sh\nexec sleep infinity # " + version, ship.Service{Name: "app", Binary: dir + "/app"}})
		wantText(t, box.Sh("box", "cat /opt/app/current/app"), version)
	}

	const source = "package main\nimport \"time\"\nfunc main() { println(%q); time.Sleep(time.Hour) }\n"
	must(t, os.WriteFile(dir+"/go.mod", []byte("module app\n"), 0o600))
	must(t, os.WriteFile(dir+"/main.go", fmt.Appendf(nil, source, "stale"), 0o600))
	box.Apply(generated{dir + "/main.go", fmt.Sprintf(source, "just-generated"), ship.Service{Name: "app", Package: dir}})
	box.Sh("box", "grep -q just-generated /opt/app/current/app")

	_, err := box.Try(generated{dir + "/app", "#!/bin/sh\nexit 1", ship.Service{Name: "app", Binary: dir + "/app", Unit: failingMigration}})
	if err == nil || strings.Contains(err.Error(), "local file") {
		t.Errorf("want only the release's own failure, got: %v", err)
	}
	box.Sh("box", "grep -q just-generated /opt/app/current/app")
}
