package porttest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestPortIsClosedUnlessAServerListens(t *testing.T) {
	address := Address(t)
	for range 2 {
		if _, err := net.Dial("tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatalf("without a server: %v", err)
		}
		l, err := net.Listen("tcp", address)
		must(t, err)
		c, err := net.Dial("tcp", address)
		must(t, err)
		must(t, errors.Join(c.Close(), l.Close()))
	}
}

// In a network namespace with eight ports, other listeners get all but the reserved one.
func TestKernelGivesThePortToNobodyElse(t *testing.T) {
	if os.Getenv("HRUN_TEST_FEW_PORTS") == "" {
		testenv.NeedNamespaces(t)
		const script = `echo 40000 40007 >/proc/sys/net/ipv4/ip_local_port_range && HRUN_TEST_FEW_PORTS=1 exec "$@"`
		out, err := exec.Command("unshare", "-rn", "sh", "-c", script, "sh", os.Args[0], "-test.run="+t.Name()).CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	own, err := net.Listen("tcp4", fmt.Sprint(":", Reserve(t)))
	must(t, err)
	must(t, own.Close())
	others := 0
	for range 8 {
		if l, err := net.Listen("tcp4", ":0"); err == nil {
			defer l.Close()
			others++
		}
	}
	if others != 7 {
		t.Errorf("other listeners got %d of 8 ports, want 7", others)
	}
}
