//go:build lab && soak

package systems_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const tools = "cloud-init,corosync,curl,haproxy,iproute2,iputils-ping,keepalived,openssh-server,pacemaker,pacemaker-cli-utils,procps"

// boot mounts a writable copy of the root $1 below $2, and stays in it as the init
// process, which reaps daemons.
const boot = `mount -t tmpfs tmpfs "$2" && cd "$2" && mkdir upper work root &&
mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work" overlay root &&
mount -t proc proc root/proc && { [ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null root/proc/sysrq-trigger; } &&
mount -t tmpfs tmpfs root/dev/shm && hostname one &&
exec chroot root sh -c 'echo ready; sleep infinity & wait'`

// host is a release in namespaces of its own. Its changes and processes end with the test.
type host struct {
	t     *testing.T
	shell taskstest.Shell
}

// enter starts a host that shares this machine's network, unless the flags of
// unshare(1) say otherwise.
func enter(t *testing.T, root string, flags ...string) host {
	t.Helper()
	cmd := exec.Command("unshare", append(flags, "--mount", "--uts", "--ipc", "--pid", "--kill-child", "sh", "-c", boot, "sh", root, t.TempDir())...)
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	_, err = bufio.NewReader(out).ReadString('\n')
	must(t, err)
	pid, err := exec.Command("pgrep", "-P", fmt.Sprint(cmd.Process.Pid)).Output()
	must(t, err)
	return host{t, taskstest.Shell{
		Argv: []string{"nsenter", "-t", strings.TrimSpace(string(pid)), "-m", "-u", "-i", "-p", "-n", "-r", "-w", "/bin/sh"},
		Env:  []string{"hrun_state=/var/lib/hrun"},
	}}
}

// isolated starts a host whose eth0 has 192.0.2.1/24 and leads nowhere.
func isolated(t *testing.T, root string) host {
	t.Helper()
	h := enter(t, root, "--net")
	h.run(`ip link add eth0 type veth peer name switch && ip address add 192.0.2.1/24 dev eth0 &&
ip link set lo up && ip link set eth0 up && ip link set switch up`)
	return h
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (h host) try(script sh.Script) taskstest.Result {
	h.t.Helper()
	r, err := h.shell.Run(script)
	must(h.t, err)
	return r
}

// run returns the output of a script that must succeed.
func (h host) run(script sh.Script) string {
	h.t.Helper()
	r := h.try(script)
	if err := r.Err(); err != nil {
		h.t.Fatalf("%.200s\n%v\n%s", script, err, r.Stdout)
	}
	return r.Stdout
}

func (h host) plan(task tasks.Task) (tasks.Change, error) {
	h.t.Helper()
	return task.Plan(h.run(task.Probe()))
}

// apply previews and applies a task, after which nothing may differ.
func (h host) apply(task tasks.Task) {
	h.t.Helper()
	c, err := h.plan(task)
	must(h.t, err)
	if c.Empty() {
		return
	}
	for _, s := range c.Steps {
		if s.Preview != "" {
			h.run(s.Preview)
		}
	}
	h.run(c.Script())
	if c, err = h.plan(task); err != nil || !c.Empty() {
		h.t.Fatalf("%s still differs: %v\n%s", task, err, taskstest.Differences(c))
	}
}
