package liveness

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestFrozenWorkerIsSeenAndResumed(t *testing.T) {
	testenv.NeedPrograms(t, "haproxy")
	h := taskstest.NewHost(t, "dash", nil)
	config, pidfile := filepath.Join(h.Root, "cfg"), filepath.Join(h.Root, "pid")
	if err := os.WriteFile(config, fmt.Appendf(nil, "global\n stats socket %s/admin\nlisten a\n bind %[1]s/a\n", h.Root), 0o600); err != nil {
		t.Fatal(err)
	}
	function, err := examine(config, pidfile)
	if err != nil {
		t.Fatal(err)
	}
	task := answering{Examine: function, PIDFile: pidfile, Replace: "exit 1"}
	expect := func(when, why string, tracked, serves bool) {
		t.Helper()
		if got := h.Probe(task); got != why {
			t.Errorf("%s: the probe printed %q, want %q", when, got, why)
		}
		if r := h.Run(sh.Script(strings.ReplaceAll(check, pidPath, pidfile))); (r.Status == 0) != tracked {
			t.Errorf("%s: keepalived's check exits with %d", when, r.Status)
		}
		if r := h.Run(sh.Script(strings.ReplaceAll(string(Serves), pidPath, pidfile))); (r.Status == 0) != serves {
			t.Errorf("%s: Serves exits with %d", when, r.Status)
		}
	}
	if err := os.WriteFile(pidfile, fmt.Appendln(nil, 1<<22+1), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("with a stale pid file", "", false, false)

	if err := exec.Command("haproxy", "-W", "-D", "-f", config, "-p", pidfile).Run(); err != nil {
		t.Fatal(err)
	}
	// The daemon may not have replaced the stale pid file yet.
	worker := "until read -r master <" + sh.Word(pidfile) + " && worker=$(pgrep -P $master); do sleep 0.1; done\n"
	t.Cleanup(func() { h.Run(worker + "kill -s KILL $master $worker") })
	h.Run(worker)
	if r := h.Run(worker + "pgrep " + Processes + " | grep -cx -e $master -e $worker"); r.Stdout != "2\n" {
		t.Errorf("Processes does not select the master and its worker: %+v", r)
	}
	expect("after the start", "", true, true)
	h.Run(worker + `kill -s STOP $worker; while grep -L '^State:.T' /proc/$worker/task/*/status | grep -q .; do sleep 0.1; done`)
	expect("frozen", "its worker is frozen\n", true, false)
	if _, r := h.Apply(task); r.Err() != nil {
		t.Fatal(r.Err())
	}
	expect("repaired", "", true, true)
}

func TestYields(t *testing.T) {
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	served, dead := fmt.Sprintln("127.0.0.1", proxy.Addr().(*net.TCPAddr).Port), "127.0.0.1 no-such-port\n"
	for name, c := range map[string]struct {
		list, own string
		want      bool
	}{
		"no change":           {"", "192.0.2.1", false},
		"another node serves": {dead + served, "192.0.2.1", true},
		"on another port":     {"127.0.0.1 0\n", "192.0.2.1", true},
		"a gateway refuses":   {"127.0.0.1 0\n", "192.0.2.1 via ", false},
		"this node serves":    {served, "127.0.0.1", false},
		"nobody serves":       {dead, "192.0.2.1", false},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"ip": "echo 2: eth0 inet " + c.own + "/24", "timeout": `shift; exec "$@"`})
		list := filepath.Join(h.Root, "list")
		if c.list != "" {
			if err := os.WriteFile(list, []byte(c.list), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if r := h.Run(sh.Script(strings.ReplaceAll(string(Yields), ContestedPath, list)) + "\nyields"); (r.Status == 0) != c.want {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestProcessesLeaveOutTheResourceAgent(t *testing.T) {
	testenv.NeedPrograms(t, "pgrep")
	h := taskstest.NewHost(t, "dash", map[string]string{"haproxy": "cat /proc/$$/comm; pgrep " + Processes + " | grep -cx $$"})
	if r := h.Run("haproxy monitor"); r.Stdout != "haproxy\n0\n" {
		t.Errorf("%+v", r)
	}
}

// Tests outside recipes cannot import this package.
func TestOtherTestsSelectTheSameProcesses(t *testing.T) {
	if clustertest.ProxyProcesses != Processes {
		t.Errorf("the labs use %s, want %s", clustertest.ProxyProcesses, Processes)
	}
}
