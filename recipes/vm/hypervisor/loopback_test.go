package hypervisor_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

func TestForwardListensOnLoopbackOnly(t *testing.T) {
	testenv.NeedPrograms(t, "socat")
	f := hypervisor.Forward{Lab: "demo", Machine: "node01", Port: 22022, Namespace: "hrun-demo-node01", To: netip.MustParseAddrPort("127.0.0.1:22")}
	change, err := f.Plan("forward stopped\n")
	if err != nil {
		t.Fatal(err)
	}
	// The real socat runs in a PID namespace, so that it ends with the script.
	t.Setenv("start", strings.ReplaceAll(string(change.Script()), "/sys/fs/cgroup", t.TempDir()))
	node, _ := segmenttest.New(t, 0)
	got := node.Run(`unshare --pid --fork --mount-proc sh -ec 'sh -c "$start"; ss -Hltun' | awk '{ print $5 }'`)
	if got != "127.0.0.1:22022\n" {
		t.Errorf("the listening sockets are %q", got)
	}
}
