//go:build lab && soak

package doctest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSoakManual(t *testing.T) {
	hrun := prepare(t)
	t.Setenv(labtest.BinaryIs, hrun)
	tutorial, cluster, lab := soakWalks()
	t.Run(lab.name, func(t *testing.T) {
		t.Parallel()
		lab.run(t, withLab(t, newHome(t, hrun), labtest.Prepare(t, clone+"/examples/hapx.yaml")))
	})
	t.Run(nodesWalk().name, func(t *testing.T) {
		t.Parallel()
		l := labtest.Prepare(t, clone+"/examples/hapx.yaml")
		s := withLab(t, newHome(t, hrun), l)
		s.run(t, "machines=/var/lib/hrun/lab/"+l.Name+"/machines release="+sh.Quote(nextRelease(t))+"\n"+readFile(t, "testdata/nodes.sh"))
		s.run(t, "hrun apply vm busybox hapx -i examples/hapx.yaml")
		nodesWalk().run(t, s)
	})
	t.Run(tutorial.name, func(t *testing.T) {
		t.Parallel()
		tutorial.run(t, withServers(t, newHome(t, hrun), "testdata/tutorial.yaml"))
	})
	t.Run(cluster.name, func(t *testing.T) {
		t.Parallel()
		s := withServers(t, newHome(t, hrun), "testdata/cluster.yaml")
		s.run(t, `for backend in 21 22 23; do ip address add 192.0.2.$backend/24 dev br-lan; done
			socat TCP-LISTEN:6443,fork,reuseaddr PIPE &>/dev/null &`)
		cluster.run(t, s)
	})
}

// withServers creates bare machines that accept the reader's key, and returns a shell
// in their network, which has no route to any other.
func withServers(t *testing.T, home, inventory string) *shell {
	l := labtest.Start(t, inventory, "~/", home+"/")
	s := newShell(t, home, "nsenter", "--net=/run/netns/"+hypervisor.Namespace(l.Name, "net"))
	s.run(t, "ip address add 192.0.2.1/24 dev br-lan")
	return s
}

// withLab returns a shell in a clone whose lab has its own name and ports, so that it
// cannot collide with the developer's.
func withLab(t *testing.T, home string, l *labtest.Lab) *shell {
	tunnel, err := labtest.Reserve()
	must(t, err)
	t.Cleanup(tunnel.Release)
	s := newShell(t, home)
	s.ports = []string{"22022", l.Port, "8404", tunnel.Port}
	s.run(t, `cd hrun
		healthy() { for _ in {1..30}; do hrun apply hapx/verify -i examples/hapx.yaml >~/.verify && return; sleep 2; done; cat ~/.verify; false; }`)
	s.write(t, "examples/hapx.yaml", readFile(t, l.Inventory))
	// Other tests measure outages; this one must pass on a busy machine.
	s.merge(t, "examples/hapx.yaml", "all: {vars: {hapx: {failover: {standby: 1m, crash: 1m}, upgrade: {outage: 1m}}}}")
	return s
}

// nextRelease downloads all that a node of Debian 13 has installed, and returns the directory.
func nextRelease(t *testing.T) string {
	release := image.Release{Distribution: "debian", Suite: "trixie"}
	packages := strings.Split(release.Packages()+",?priority(required),apt,corosync,crmsh,haproxy,pacemaker", ",")
	repository := image.Repository{Image: t.TempDir(), Status: "/dev/null", Packages: packages}
	download, err := repository.Plan("")
	must(t, err)
	command(t, "sh", "-c", string(sh.Subshell(release.Sources())+" >"+sh.Word(repository.Image+"/sources.list")+" || exit\n"+download.Script()))
	return repository.Dir()
}
