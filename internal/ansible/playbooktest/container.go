package playbooktest

import (
	"bufio"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

// containers are those that the cases of an area share, one after the other.
type containers struct {
	area    testing.TB
	debian  *debian
	with    []string // packages that all have
	running map[string]machine
}

// workspace unpacks a case on its machine. Each user, such as a release of Ansible, has
// containers of its own, in which the directory tools is mounted unless it is empty.
func (cs *containers) workspace(t testing.TB, c Case, user, tools string) workspace {
	t.Helper()
	if !c.Container {
		testenv.NeedListed(t, c.needs...)
		return newWorkspace(t, c, machine{})
	}
	layers := cs.debian.layers(t, slices.Concat(cs.with, c.packages()))
	m, running := cs.running[user+layers]
	switch {
	case c.alone:
		m = cs.boot(t, t, layers, tools)
	case !running:
		m = cs.boot(t, cs.area, layers, tools)
		cs.running[user+layers] = m
	}
	if c.hardened && (c.alone || !running) {
		m.harden(t)
	}
	w := newWorkspace(t, c, m)
	if len(c.available) > 0 {
		if out, err := w.command(t.Context(), "apt-get", "-q", "update").CombinedOutput(); err != nil {
			t.Fatalf("apt-get update: %v\n%s", err, out)
		}
	}
	return w
}

// keeper boots a container, prints the ID of its init process, and removes it when its
// standard input ends, which it also does if the test is killed. The interface eth0 leads
// nowhere; it is there for the facts.
const keeper = hypervisor.Join + hypervisor.End + `trap 'end "$name" && rm -rf "/run/systemd/nspawn/propagate/$name"' EXIT
trap '' INT TERM PIPE
mount -t tmpfs hrun "$scratch" && cd "$scratch" && mkdir upper work root &&
mount -t overlay hrun -o "lowerdir=$layers,upperdir=upper,workdir=work" root || exit
(
	join "$name" || exit
	exec env --default-signal TERM=dumb SYSTEMD_NSPAWN_API_VFS_WRITABLE=network \
		systemd-nspawn --quiet --register=no --keep-unit --boot --private-network --directory=root --machine="$name" --hostname=debian \
		--drop-capability=CAP_SYS_NICE --rlimit=RLIMIT_RTPRIO=0 \
		--resolv-conf=off --timezone=off --link-journal=no --bind-ro="$repository:/srv/repo" --bind="$shared" ${tools:+"--bind-ro=$tools"}
) </dev/null >log 2>&1 &
tries=0
until init=$(pgrep -P $! -x systemd) &&
	nsenter -t "$init" -a -r -w timeout 300 systemctl is-system-running --wait 2>/dev/null | grep -qx -e running -e degraded; do
	tries=$((tries + 1))
	[ "$tries" -le 3000 ] && kill -0 $! || { cat log >&2; exit 1; }
	sleep 0.1
done
nsenter -t "$init" -n sh -c 'ip link add eth0 type veth peer name nowhere && ip address add 192.0.2.1/24 dev eth0 &&
ip link set nowhere up && ip link set eth0 up && ip route add default via 192.0.2.254' || exit
echo "$init"
read -r _ || :`

// boot starts a container that lasts as long as its owner.
func (cs *containers) boot(t, owner testing.TB, layers, tools string) machine {
	t.Helper()
	shared := tempDir(owner, "")
	script := hypervisor.Assign("name", filepath.Base(shared), "scratch", tempDir(owner, ""), "shared", shared,
		"layers", layers, "repository", cs.debian.repository.Dir(), "tools", tools) + keeper
	cmd := exec.Command("unshare", "--mount", "sh", "-c", string(script))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	pid, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("the container did not boot: %v\n%s", cmd.Wait(), &stderr)
	}
	owner.Cleanup(func() {
		_ = stdin.Close()
		if err := cmd.Wait(); err != nil {
			owner.Errorf("removing the container: %v\n%s", err, &stderr)
		}
	})
	// What enters a container keeps its capabilities, and the kernel is this machine's.
	return machine{shared: shared, booted: true, enter: []string{
		"nsenter", "-t", strings.TrimSpace(pid), "-a", "-r", "-w", "setpriv", "--bounding-set=-sys_module,-sys_nice,-sys_time,-sys_rawio",
	}}
}
