package files

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// worker returns the newest child of the master.
func (a *agent) worker() int {
	a.t.Helper()
	out, err := exec.Command("pgrep", "-n", "-P", strconv.Itoa(a.pid())).Output()
	must(a.t, err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(out)))
	must(a.t, err)
	return pid
}

// awaitState waits for one of the states of proc_pid_stat(5); X stands for no process.
func awaitState(t *testing.T, pid int, states ...string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		state := "X"
		if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); err == nil {
			state = strings.Fields(string(stat))[2]
		}
		if slices.Contains(states, state) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("process %d is in state %s, want %q", pid, state, states)
		}
	}
}

func freeze(t *testing.T, pids ...int) {
	t.Helper()
	for _, pid := range pids {
		must(t, syscall.Kill(pid, syscall.SIGSTOP))
		awaitState(t, pid, "T")
	}
}

func (a *agent) dial(network, address, text string) net.Conn {
	a.t.Helper()
	conn, err := net.Dial(network, address)
	must(a.t, err)
	a.t.Cleanup(func() { _ = conn.Close() })
	_, err = conn.Write([]byte(text))
	must(a.t, err)
	return conn
}

// occupy opens n connections, and keeps them once haproxy has answered on all. Near its limit,
// haproxy sometimes accepts no more until one ends, so a connection without an answer starts it over.
func (a *agent) occupy(n int, network, address, text string) {
	a.t.Helper()
	var open []net.Conn
	for end := time.Now().Add(time.Minute); len(open) < n; {
		conn := a.dial(network, address, text)
		open = append(open, conn)
		must(a.t, conn.SetReadDeadline(time.Now().Add(10*time.Second)))
		_, err := conn.Read(make([]byte, 4096))
		if !errors.Is(err, os.ErrDeadlineExceeded) || time.Now().After(end) {
			must(a.t, err)
			continue
		}
		for _, conn := range open {
			must(a.t, conn.Close())
		}
		open = nil
	}
}

const (
	request = "GET / HTTP/1.1\r\nHost: test\r\n\r\n"
	patient = "  timeout client 10m\n  option idle-close-on-response\n"
)

func (a *agent) address() string { return "127.0.0.1:" + strconv.Itoa(a.port) }

func TestAgentReplacesFrozenHaproxy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ master, noSocket bool }{"worker": {}, "all": {master: true}, "without a socket": {noSocket: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			if c.noSocket {
				text, err := os.ReadFile(filepath.Join(a.dir, "haproxy.cfg"))
				must(t, err)
				a.write("haproxy.cfg", strings.Replace(string(text), "stats socket", "#", 1))
			}
			a.want("start", success)
			a.want("monitor", success)
			freeze(t, a.worker())
			if c.master {
				freeze(t, a.pid())
			}
			a.want("status", success)
			if out := a.want("monitor", generic); !strings.Contains(out, "its worker is frozen") {
				t.Errorf("monitor said %q", out)
			}
			a.want("stop", success, "OCF_RESKEY_CRM_meta_timeout=86400000") // without waiting for half of that
			a.want("start", success)
			a.awaitAnswer("one")
		})
	}
}

// While the current worker serves, its clients keep their connections.
func TestAgentRepairsAroundServingWorker(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.extend(patient)
	a.want("start", success)
	old := a.worker()
	a.occupy(1, "tcp", a.address(), request)
	a.want("reload", success)
	current := a.worker()
	freeze(t, old, a.pid())
	a.want("monitor", success)
	awaitState(t, old, "X")
	awaitState(t, a.pid(), "S")
	if a.worker() != current {
		t.Error("the current worker was replaced")
	}
}

func TestAgentFindsBlockedHaproxy(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	fifo := filepath.Join(a.dir, "fifo")
	must(t, syscall.Mkfifo(fifo, 0o600))
	a.write("block.lua", `core.register_action("block", {"http-req"}, function() io.open("`+fifo+`"):read() end)`)
	a.write("haproxy.cfg", fmt.Sprintf("global\n nbthread 1\n lua-load %[1]s/block.lua\n stats socket %[1]s/run/admin.sock\n"+
		"frontend test\n mode http\n timeout client 1m\n bind %[2]s\n http-request lua.block\n", a.dir, a.address()))
	a.want("start", success)
	a.dial("tcp", a.address(), request)
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		writer, err := os.OpenFile(fifo, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails until haproxy has opened it
		if err == nil {
			defer writer.Close()
			break
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
	awaitState(t, a.worker(), "S")
	if out := a.want("monitor", generic); !strings.Contains(out, "has not answered") {
		t.Errorf("monitor said %q", out)
	}
}

func TestAgentLeavesBusyHaproxyAlone(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.extend(patient + "  maxconn 2\nglobal\n  maxconn 2\n  stats maxconn 2\n  stats timeout 10m\n")
	a.want("start", success)
	a.occupy(2, "tcp", a.address(), request)
	a.want("monitor", success)
	a.occupy(2, "unix", filepath.Join(a.dir, "run", "admin.sock"), "prompt\n")
	for range 5 { // which fills the socket's queue, too
		a.want("monitor", success)
	}
}
