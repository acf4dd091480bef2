//go:build lab

package hapx_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// onNodes runs a script on both nodes, and returns all output.
func onNodes(t *testing.T, script string) string {
	t.Helper()
	return cluster.On(t, "hapx-node01", script) + cluster.On(t, "hapx-node02", script)
}

// applyRecorded applies the recipe with the host record, and returns the ID of the run.
func applyRecorded(t *testing.T, args ...string) string {
	t.Helper()
	onNodes(t, "rm -rf /var/lib/hrun/record-1")
	cluster.Apply(t, append([]string{"hapx", "-e", "hrun_record=lab"}, args...)...)
	return strings.TrimSpace(cluster.On(t, "hapx-node01", "cd /var/lib/hrun/record-1 && echo 000001-* | cut -d- -f2-"))
}

// expectRefusal tries to undo a run, with and without flags. Neither may touch a file or a daemon.
func expectRefusal(t *testing.T, run string) {
	t.Helper()
	const state = `sha256sum /etc/corosync/authkey /etc/corosync/corosync.conf /etc/haproxy/haproxy.cfg
systemctl show -p InvocationID corosync pacemaker; ls -A /var/lib/hrun/owed`
	before := onNodes(t, state)
	for _, flags := range [][]string{nil, {"--force", "--partial"}} {
		out, code := cluster.hrun(t, append([]string{"undo", run, "--yes", "--limit", "hapx"}, flags...)...)
		if code == 0 || !strings.Contains(out, "revert the inventory") {
			t.Errorf("undo %s: exit %d\n%s", flags, code, out)
		}
	}
	if after := onNodes(t, state); after != before {
		t.Errorf("the refusal has changed the nodes:\n%s", labtest.Difference(before, after))
	}
}

// undoOnNodes has each node undo a run by itself, as after a lockout. That cannot refuse.
func undoOnNodes(t *testing.T, run string) {
	t.Helper()
	t.Log(onNodes(t, "hrun_state=/var/lib/hrun\n"+string(restore.OnHost())+"undo_runs "+run+" </dev/null || true"))
	if out, code := cluster.apply(t, "-C", "--exit-code"); code != 3 {
		t.Errorf("the daemons have not read the restored files, but a check exits %d:\n%s", code, out)
	}
}

func TestLabUndoOfABackendEndsWithAReload(t *testing.T) {
	const servers = `perl -MIO::Socket -e '$s = IO::Socket::UNIX->new("/run/haproxy/admin.sock") or exit; print $s "show servers state\n"; print <$s>'`
	run := applyRecorded(t, "-e", `{"hapx": {"proxy": {"servers": [{"name": "mistake", "address": "kube-mast01:6443"}]}}}`)
	active, _ := cluster.active(t)
	cluster.Eventually(t, active, servers+" | grep mistake")
	expectRefusal(t, run)

	undoOnNodes(t, run)
	onNodes(t, "! grep mistake /etc/haproxy/haproxy.cfg")
	if out, code := cluster.hrun(t, "apply", "hapx/verify"); code == 0 {
		t.Errorf("HAProxy still has the undone backend, but verify passes:\n%s", out)
	}
	cluster.converge(t)
	active, _ = cluster.active(t)
	cluster.Eventually(t, active, servers+" | grep kube-mast03")
}

func TestLabUndoOfANewKeyDoesNotSplitTheCluster(t *testing.T) {
	expectNoEarlyStop(t)
	file := filepath.Join(cluster.dir, "examples/.hrun/secrets/corosync-authkey")
	const digest = "sha256sum /etc/corosync/authkey"
	oldKeys := onNodes(t, digest)
	aside := filepath.Join(cluster.dir, "old-authkey")
	if err := os.Rename(file, aside); err != nil {
		t.Fatal(err)
	}
	run := applyRecorded(t)
	if onNodes(t, digest) == oldKeys {
		t.Fatal("the nodes have not got a new key")
	}
	expectRefusal(t, run)

	if err := os.Rename(aside, file); err != nil {
		t.Fatal(err)
	}
	undoOnNodes(t, run)
	if onNodes(t, digest) != oldKeys {
		t.Error("the nodes have not restored the old key")
	}
	cluster.converge(t)

	// A node that reads its key again only rejoins if its peer runs with the same one.
	active, passive := cluster.active(t)
	cluster.On(t, passive, "systemctl stop pacemaker corosync && systemctl start corosync pacemaker")
	for _, node := range []string{passive, active} {
		cluster.Eventually(t, node, "crm_mon -1 | grep -q 'Online: . hapx-node01 hapx-node02 .'")
	}
	if addresses := onNodes(t, "ip -o address show"); strings.Count(addresses, " 192.168.4.20/") != 1 {
		t.Errorf("exactly one node must have the VIP:\n%s", addresses)
	}
	cluster.converge(t)
}
