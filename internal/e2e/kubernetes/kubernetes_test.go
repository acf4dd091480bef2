//go:build lab && soak

// Package kubernetes_test runs real Kubernetes API servers behind a hapx cluster,
// and logs what their clients notice of failures and maintenance.
package kubernetes_test

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const (
	vip      = "192.168.4.20"
	bastion  = "busybox"
	token    = "trial-token"
	patience = 5 * time.Minute
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type trial struct {
	*controlPlane
	passthrough, terminated *client
}

func TestSoakKubernetes(t *testing.T) {
	t.Log(program(t, "kube-apiserver"), program(t, "etcd"))
	lab := labtest.Prepare(t, "testdata/lab.yaml")
	plane := newControlPlane(t, lab)
	lab.Apply(t, "vm", "busybox", "hapx")
	plane.start()
	k := trial{plane, newClient(plane, "passthrough", "6443"), newClient(plane, "terminated", "8443")}
	k.awaitHealthy()
	k.quietWatch()
	lab.Eventually(t, k.active(), "journalctl -t haproxy | grep -q kubernetes-master-nodes/api")
	clients := []*client{k.passthrough, k.terminated}
	for _, c := range clients {
		c.start(t)
		c.recovered(t)
	}
	for _, e := range []struct {
		name     string
		cause    func() (repair func())
		seamless bool
	}{
		{"crash of an API server", k.crashAPIServer, false},
		{"API server without etcd", k.freezeEtcd, false},
		{"reload", k.reload, true},
		{"certificate renewal", k.renew, true},
		{"standby", k.standby, false},
		{"crash of a node", k.crashNode, false},
		{"upgrade", k.upgrade, false},
	} {
		repair := e.cause()
		for _, c := range clients {
			d := c.recovered(t)
			t.Logf("%s, %s: %.1f s without an answer, %d requests failed, %d watches ended", e.name, c.name, d.gap.Seconds(), d.failed, d.watches)
			if e.seamless && d.failed+d.watches > 0 {
				t.Errorf("%s must not disturb clients", e.name)
			}
			if !e.seamless && c == k.passthrough && d.watches == 0 {
				t.Errorf("%s did not reach the client, so it measured nothing", e.name)
			}
		}
		if repair != nil {
			repair()
		}
		k.awaitHealthy()
		for _, c := range clients {
			c.recovered(t)
		}
	}
	for _, c := range clients {
		c.audit(t)
	}
}

func (k trial) awaitHealthy() {
	labtest.Await(k.t, patience, "hapx/verify passes", func() (string, bool) {
		events, code := k.lab.Events(k.t, "hapx/verify")
		return labtest.Failures(events), code == 0
	})
}

func (k trial) active() string {
	return strings.TrimSpace(k.lab.Eventually(k.t, "node01", "crm_resource --quiet --resource haproxy-resource --locate | grep ^node"))
}

// quietWatch holds a watch for longer than the client and server timeouts.
func (k trial) quietWatch() {
	ctx, cancel := context.WithTimeout(k.t.Context(), patience)
	defer cancel()
	c := newClient(k.controlPlane, "default", "6443")
	response, err := c.open(ctx, http.MethodGet, c.objects()+"?watch=1&resourceVersion=0", "")
	must(k.t, err)
	defer response.Body.Close()
	time.Sleep(25 * time.Second)
	c.mustCall(k.t, http.MethodPost, c.objects(), named("late"))
	var e event
	if err := json.NewDecoder(response.Body).Decode(&e); err != nil || e.Object.Metadata.Name != "late" {
		k.t.Errorf("the quiet watch got %+v, %v", e, err)
	}
}

func (k trial) crashAPIServer() (repair func()) {
	server := k.passthrough.server()
	must(k.t, k.api[server].Process.Kill())
	return func() { k.startAPI(server) }
}

func (k trial) freezeEtcd() (repair func()) {
	etcd := k.etcd[k.passthrough.server()].Process
	must(k.t, etcd.Signal(syscall.SIGSTOP))
	return func() { must(k.t, etcd.Signal(syscall.SIGCONT)) }
}

func (k trial) reload() (repair func()) {
	k.lab.Edit(k.t, "max_connections: 1000", "max_connections: 2000")
	k.lab.Apply(k.t, "hapx")
	k.lab.On(k.t, k.active(), "curl -sf -u admin:admin http://127.0.0.1:32700/ | grep -q 'maxconn = </b> 2000'")
	return nil
}

func (k trial) renew() (repair func()) {
	k.issue("second")
	k.lab.Apply(k.t, "hapx")
	for _, port := range []string{"6443", "8443"} {
		labtest.Await(k.t, patience, "port "+port+" has a new certificate", func() (string, bool) {
			c := newClient(k.controlPlane, "default", port)
			defer c.http.CloseIdleConnections()
			_, peer, err := c.call(http.MethodGet, "/version", "")
			must(k.t, err)
			return peer, strings.HasSuffix(peer, ".second")
		})
	}
	return nil
}

func (k trial) standby() (repair func()) {
	node := k.active()
	attribute := "crm_attribute --lifetime forever --node " + node + " --name standby "
	k.lab.On(k.t, node, attribute+"--update on && crm_resource --wait")
	return func() { k.lab.On(k.t, node, attribute+"--delete && crm_resource --wait") }
}

// crashNode unplugs the node first. Otherwise the shared kernel would close its
// connections, which a power failure does not.
func (k trial) crashNode() (repair func()) {
	node := k.active()
	must(k.t, k.lab.InNetwork(node, "ip", "link", "set", "enp0s3.41", "down").Run())
	group := "/hrun/" + k.lab.Name + "/machine/" + node + "/cgroup.kill"
	if os.WriteFile("/sys/fs/cgroup"+group, []byte("1"), 0) != nil {
		must(k.t, os.WriteFile("/sys/fs/cgroup/unified"+group, []byte("1"), 0))
	}
	return func() { k.lab.Apply(k.t, "vm") }
}

// upgrade backdates the installed packages, so that the repository's are newer.
func (k trial) upgrade() (repair func()) {
	nodes := []string{"node01", "node02"}
	for _, node := range nodes {
		k.lab.On(k.t, node, `sed -Ei '/^Package: (haproxy|corosync|pacemaker)$/,/^$/s/^Version: .*/&~old/' /var/lib/dpkg/status`)
	}
	k.lab.Apply(k.t, "hapx/upgrade")
	for _, node := range nodes {
		k.lab.On(k.t, node, "! dpkg-query -W | grep '~old$'")
	}
	return nil
}
