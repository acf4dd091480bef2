// Package systemtest runs scripts with the tools of other systems, so that tests can compare what they
// leave with what the tools of this machine leave. It needs root.
package systemtest

import (
	"bufio"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// System is a shell and a set of utilities that hosts have.
type System string

const (
	// Reference is this machine, with which the others are compared.
	Reference System = "reference"

	// Debian13 has newer versions of GNU's tools.
	Debian13 System = "debian13"

	// Uutils is Debian 13 with the uutils and sudo-rs of Debian 14, as near to Ubuntu 26.04 as Debian's packages allow.
	Uutils System = "uutils"

	// StableUutils is Debian 13 with its own, older uutils. Unlike [Uutils], it does not change from
	// week to week, so CI can rely on it. It keeps the original sudo, since its sudo-rs cannot read a password.
	StableUutils System = "uutils-stable"

	// BusyBox has no other program.
	BusyBox System = "busybox-only"

	// Bash is this machine with bash as sh, and with a login that exports functions and options.
	Bash System = "bash"
)

// Variable names the system on which the parts tools/* of "go tool mage soak" repeat tests.
const Variable = "HRUN_SYSTEM"

// Chosen returns the system that [Variable] names. It is empty if there is none.
func Chosen() System { return System(os.Getenv(Variable)) }

// Login returns the variables that a login to the system exports, as NAME=VALUE.
func (s System) Login() []string {
	if s != Bash {
		return nil
	}
	// A playbook's own commands get the functions, as with Ansible. Only hrun's shell has this variable.
	const disturb = `[ -z "${hrun_login+set}" ] || echo 'an exported function'`
	variables := []string{"SHELLOPTS=noclobber:physical", "BASHOPTS=dotglob:nullglob:nocasematch:xpg_echo", "CDPATH=/usr"}
	for _, name := range []string{"cd", "ls", "grep", "mv", "rm"} {
		variables = append(variables, "BASH_FUNC_"+name+"%%=() { "+disturb+"; command "+name+` "$@"; }`)
	}
	return variables
}

// Machine is a writable copy of a system in namespaces of its own. It shares the directory for
// temporary files and the processes with this machine, and its only network is loopback.
// Its /home, /opt, /root and /srv start empty.
type Machine struct {
	Enter []string // the command that runs its arguments there, in /
	Visit []string // is like Enter, but keeps this machine's network, and so reaches the servers of a test
	Root  string   // where this process finds the machine's /
}

// start mounts a copy of the root $1 below $2, and holds the namespaces until its input ends.
// What useradd(8) makes of a home depends on settings, so all systems get the same.
const start = `set -e
mount -t tmpfs tmpfs "$2"
cd "$2"
mkdir upper work root
mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work" overlay root
for dir in /proc /sys /dev; do mount --rbind $dir root$dir; done
mount --bind -o ro /proc/sys root/proc/sys
for dir in /home /opt /root /srv; do mount -t tmpfs -o mode=755 tmpfs root$dir; done
mkdir -p "root$3"
mount --bind "$3" "root$3"
rm -rf root/etc/skel
cp -a /etc/skel /etc/login.defs root/etc
[ "$4" != bash ] || ln -sf bash root/bin/sh
ip link set lo up
cd root
mkdir -p mnt
pivot_root . mnt
umount -l /mnt
echo started
read -r _ || :`

// Start returns a machine that lasts until the test ends.
func (s System) Start(t testing.TB) Machine {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ip")
	cmd := exec.Command("unshare", "--mount", "--net", "--uts", "sh", "-c", start, "sh", s.Root(t), t.TempDir(), os.TempDir(), string(s))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	_, err = bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("%s did not start: %v\n%s", s, cmd.Wait(), &stderr)
	}
	t.Cleanup(func() {
		_ = stdin.Close()
		_ = cmd.Wait()
	})
	pid := strconv.Itoa(cmd.Process.Pid)
	return Machine{
		Enter: []string{"nsenter", "-t", pid, "-m", "-u", "-n", "--"},
		Visit: []string{"nsenter", "-t", pid, "-m", "-u", "--"},
		Root:  "/proc/" + pid + "/root",
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
