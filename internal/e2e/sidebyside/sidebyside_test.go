//go:build lab

// Package sidebyside_test compares what hrun and Ansible leave behind on a host after timeouts, interrupts,
// jobs, reboots and dropped connections: the files, the processes and the boot ID. Both run as commands, and
// reach a container over SSH.
//
// A case is testdata/NAME.yml. It works in {{ dir }}, and its processes are the programs in {{ bin }}, which
// all are sleep(1). NAME.recorded has what Ansible leaves:
//
//	go test -tags lab,soak -run TestSoakAnsible/NAME -update
//	go test -tags lab,soak -run TestSoakHrun/NAME
//
// Comments in a case set options:
//
//	# test: interrupt    press Ctrl-C once {{ dir }}/ready exists
//	# test: stops LINE   hrun ends a task that Ansible only abandons, so it does not leave this line
package sidebyside_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestLabSample(t *testing.T) {
	quick := soak.Sample(t, 2, "timeout-daemons", "interrupt-daemon", "interrupt-install", "drop-running")
	compareHrun(t, quick[:2]) // the soak test has its own run of all
}

func compareHrun(t *testing.T, names []string) {
	h, hrun := newHost(t), labtest.Binary(t)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			want := read(t, name+".recorded")
			for _, line := range options(t, name) {
				if stopped, ok := strings.CutPrefix(line, "stops "); ok {
					want = strings.Replace(want, stopped+"\n", "", 1)
				}
			}
			got, printed := h.run(t, name, hrun, "apply", "-e", "tool=hrun")
			if got != want {
				t.Errorf("hrun (+) does not leave what Ansible (-) does:\n%s\n%s", labtest.Difference(want, got), printed)
			}
			if waits := strings.Contains(printed, "waiting for the package manager"); waits != strings.HasPrefix(name, "interrupt-install") {
				t.Errorf("hrun says that it waits for a package manager: %t\n%s", waits, printed)
			}
		})
	}
}

// host is a container that the cases use one after the other.
type host struct {
	containers *containertest.Containers
	dir        string // has its inventory
}

func newHost(t *testing.T) host {
	h := host{containertest.Start(t, "box", vm.Parameters{Packages: []string{"python3-apt"}}), t.TempDir()}
	key := filepath.Join(h.dir, "key")
	must(t, exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).Run())
	public, err := os.ReadFile(key + ".pub")
	must(t, err)
	hostKey := h.containers.Sh("box", `set -e
{ apt-get update -q && apt-get install -qy python3-apt; } >&2
mkdir -p ~debian/.ssh /opt/case
echo `+sh.Word(string(public))+` >>~debian/.ssh/authorized_keys
chown -R debian: ~debian/.ssh
for name in server late worker slow child orphan job; do ln -s /bin/sleep /opt/case/$name; done
cat /etc/ssh/ssh_host_ed25519_key.pub`)
	box, _ := h.containers.Inventory.Host("box")
	port := box.Connection.Port
	must(t, os.WriteFile(filepath.Join(h.dir, "known_hosts"), fmt.Appendf(nil, "[127.0.0.1]:%d %s", port, hostKey), 0o600))
	must(t, os.WriteFile(filepath.Join(h.dir, "hosts"), fmt.Appendf(nil, `box ansible_host=127.0.0.1 ansible_port=%d ansible_user=debian
[all:vars]
ansible_ssh_private_key_file=%s
ansible_ssh_common_args=-o UserKnownHostsFile=%s/known_hosts
ansible_python_interpreter=/usr/bin/python3
dir=/var/tmp/case
bin=/opt/case
`, port, key, h.dir), 0o600))
	return h
}

const (
	reset = `for pid in $(pgrep -f '/opt/cas[e]/'); do kill -9 $pid; done
rm -rf /var/tmp/case /tmp/ansible_*_payload_*
mkdir -m 777 /var/tmp/case`

	// A package manager may outlast Ansible.
	observe = `while pgrep -x 'apt-get|dpkg' >/dev/null; do sleep 0.2; done
cd /var/tmp/case
for file in *; do [ ! -f "$file" ] || echo "file $file:" $(cat "$file"); done
ps -A -o args= | sed -n 's,^/opt/case/\([a-z]*\) .*,process \1,p' | sort
dpkg-query -W -f 'package ${Package}: ${Status}\n' slow 2>/dev/null && dpkg --purge slow >/dev/null`

	// Ansible's module removes its directory a moment after its package manager has ended.
	payloads = `for n in 1 2 3 4 5 6 7 8 9 10; do
	set -- /tmp/ansible_*_payload_*
	[ -e "$1" ] || exit 0
	sleep 1
done
echo "a module's directory"`

	bootID = "cat /proc/sys/kernel/random/boot_id"
)

// run runs a case with a command, and returns what that has left and printed.
func (h host) run(t *testing.T, name string, command ...string) (left, printed string) {
	t.Helper()
	h.containers.Sh("box", reset)
	boot := h.containers.Sh("box", bootID)
	var out bytes.Buffer
	cmd := exec.CommandContext(t.Context(), command[0], append(command[1:], "-i", filepath.Join(h.dir, "hosts"), "testdata/"+name+".yml")...)
	cmd.Env = append(os.Environ(), "ANSIBLE_PIPELINING=1", "ANSIBLE_TIMEOUT=60", "ANSIBLE_HOME="+h.dir, "ANSIBLE_SSH_CONTROL_PATH_DIR="+h.dir, "XDG_STATE_HOME="+h.dir)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &out, &out, &syscall.SysProcAttr{Setpgid: true}
	must(t, cmd.Start())
	if slices.Contains(options(t, name), "interrupt") {
		h.containers.Sh("box", "timeout 120 sh -c 'until [ -e /var/tmp/case/ready ]; do sleep 0.1; done'")
		must(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGINT))
	}
	succeeded := cmd.Wait() == nil
	rebooted := h.containers.Sh("box", bootID) != boot
	return fmt.Sprintf("succeeded: %t\nrebooted: %t\n", succeeded, rebooted) + h.containers.Sh("box", observe+"\n"+payloads), out.String()
}

func options(t *testing.T, name string) (all []string) {
	for line := range strings.Lines(read(t, name+".yml")) {
		if option, ok := strings.CutPrefix(line, "# test: "); ok {
			all = append(all, strings.TrimSpace(option))
		}
	}
	return all
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", file))
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
