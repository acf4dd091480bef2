//go:build lab && soak

// Package systems_test runs what hrun sends through the programs of other
// distribution releases, so that a change in one of them is seen before users meet it.
package systems_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSoakDebian(t *testing.T) {
	for _, suite := range []string{"bullseye", "bookworm", "trixie", "sid"} {
		t.Run(suite, func(t *testing.T) {
			release := image.Release{Distribution: "debian", Suite: suite}
			root := systemtest.Build(t, suite, release, tools)
			t.Log(isolated(t, root).run("dpkg-query -W cloud-init corosync haproxy keepalived openssh-server pacemaker"))
			t.Run("haproxy", func(t *testing.T) { testHAProxy(t, isolated(t, root)) })
			t.Run("cluster", func(t *testing.T) { testCluster(t, isolated(t, root)) })
			t.Run("keepalived", func(t *testing.T) { testKeepalived(t, isolated(t, root)) })
			t.Run("cloud-init", func(t *testing.T) { testCloudInit(t, isolated(t, root)) })
			t.Run("sshd", func(t *testing.T) { testSSHD(t, isolated(t, root)) })
			t.Run("packages", func(t *testing.T) { testPackages(t, enter(t, root), release) })
		})
	}
}

// play applies the tasks of a role, except those that need systemd, and returns them all.
func (h host) play(role recipes.Role) *recipes.Host {
	h.t.Helper()
	built, err := recipestest.Host("one", role)
	must(h.t, err)
	for _, w := range built.Work {
		switch kind, _, _ := strings.Cut(w.Task.String(), " "); kind {
		case "file", "directory", "packages", "ping":
			h.apply(w.Task)
		}
	}
	return built
}

// refuses checks that planning the task fails with this text.
func (h host) refuses(task tasks.Task, want string) {
	h.t.Helper()
	if _, err := h.plan(task); !strings.Contains(fmt.Sprint(err), want) {
		h.t.Errorf("%s: error is %v, want %q", task, err, want)
	}
}

func testCloudInit(t *testing.T, h host) {
	schema := func(seed cloudinit.Seed) cloudinit.Schema {
		return cloudinit.Schema{Seeds: []cloudinit.NamedSeed{{Machine: "one", Seed: seed}}}
	}
	seed, err := cloudinit.Instance{
		Name: "one", Domain: "example.org",
		UserData: cloudinit.Config{
			Users:      []cloudinit.User{cloudinit.Administrator("debian")},
			WriteFiles: cloudinit.TrustedUserCA("ssh-ed25519 AAAA ca"),
			Packages:   []string{"haproxy"},
			PowerState: cloudinit.PowerState{Mode: "reboot"},
		},
		Network: cloudinit.Network{Interfaces: []cloudinit.Interface{
			{Name: "eth0"},
			{Name: "eth0.41", Link: "eth0", VLAN: 41, Addresses: []netip.Prefix{netip.MustParsePrefix("192.0.2.1/24")}},
		}},
	}.Seed()
	must(t, err)
	h.apply(schema(seed))
	h.apply(schema(cloudinit.Seed{UserData: "#cloud-config\npackage_update: 1\n"}))
	h.refuses(schema(cloudinit.Seed{UserData: "#cloud-config\nruncmd: 7\n"}), "line 2: runcmd: 7 is not of type 'array'")
	h.run(sh.Feed([]byte(seed.NetworkConfig), "cat >/tmp/network"))
	h.run("cloud-init devel net-convert -p /tmp/network -k yaml -d /tmp/out -D debian -O eni && grep -r 'address 192.0.2.1' /tmp/out")
}

// testPackages asks the mirror for everything that images and labs install.
func testPackages(t *testing.T, h host, r image.Release) {
	names := strings.Split(r.Packages()+",initramfs-tools,libnss3-tools,no-such-package,"+r.Archive().Kernel, ",")
	names = append(names, vm.Recipe{}.WithDefaults().Packages...)
	const want = "no repository of apt has no-such-package"
	if c, err := h.plan(packages.Available{Set: packages.Set{Names: names}}); fmt.Sprint(err) != want {
		t.Errorf("got %v, %q; want %s", err, c.Warning, want)
	}
}
