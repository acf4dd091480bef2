package manager

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sweep undoes whatever List prints, in that order. The tasks of packages systemd and file
// cannot make that depend on who manages the node.
type sweep struct {
	Name string
	List sh.Script // read-only; see listing

	Stops Manager // if this is where its service ends; see [Successor.Precede]

	Removed bool // with Stops: the node has left the cluster, so a move need not restore it
}

var _ tasks.Sampler = sweep{}

// listing defines the functions that print the lines of a sweep. unmanaged finds a haproxy
// that pacemaker has started and left behind, as it does in maintenance mode.
func listing() sh.Script {
	return `set +f
running() {
	for unit; do
		state=$(systemctl show --value -p ActiveState "$unit") || exit
		case $state in inactive|failed) ;; *) echo "running $unit" ;; esac
	done
}
failed() {
	for unit; do
		state=$(systemctl show --value -p ActiveState "$unit") || exit
		[ "$state" != failed ] || echo "failed $unit"
	done
}
enabled() {
	for unit; do
		state=` + unitState(`"$unit"`) + ` || exit
		case $state in *UnitFileState=enabled-runtime*) ;; *UnitFileState=enabled*) echo "enabled $unit" ;; esac
	done
}
present() {
	for path; do [ ! -e "$path" ] || echo "present $path"; done
}
filled() {
	for path; do [ ! -d "$path" ] || [ -z "$(ls -A "$path")" ] || echo "filled $path"; done
}
unmanaged() {
	! ` + proxyRuns + ` || [ "$(systemctl show --value -p MainPID haproxy)" = "$master" ] || echo unmanaged
}
`
}

// proxyRuns sets $master. A zombie has no executable.
const proxyRuns sh.Script = `{ read -r master </run/haproxy.pid && grep -qx haproxy "/proc/$master/comm" &&
	[ -e "/proc/$master/exe" ]; } 2>/dev/null`

// killProxy includes the workers, which outlive their master if they are frozen.
const killProxy = proxyRuns + ` || exit 0
kill -s KILL "$master" $(grep -ls "^PPid:[[:space:]]*$master\$" /proc/[0-9]*/status | cut -d/ -f3)
for _ in 1 2 3 4 5 6 7 8 9 10; do [ ! -e "/proc/$master/exe" ] || sleep 0.5; done`

func (s sweep) String() string { return s.Name }

// Probe runs List.
func (s sweep) Probe() sh.Script { return s.List }

// Plan has a step for each line.
func (sweep) Plan(got string) (c tasks.Change, err error) {
	for line := range strings.Lines(got) {
		switch kind, subject, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); kind {
		case "running":
			c.Differ(subject, "active", "inactive", stopUnit(subject))
		case "enabled":
			c.Differ(subject+" at boot", "enabled", "disabled", sh.Cmd("systemctl", "disable", "--no-reload", subject))
		case "failed":
			c.Differ(subject, "failed", "inactive", sh.Cmd("systemctl", "reset-failed", subject))
		case "unmanaged":
			c.Differ("haproxy of pacemaker", "active", "inactive", killProxy)
		case "present":
			c.Differ(subject, "present", "absent", remove(subject))
		case "filled":
			c.Differ("files in "+subject, "present", "absent", sh.Cmd("find", subject, "-mindepth", "1", "-delete"))
		case "reload":
			c.Differ("unit files", "changed since systemd read them", "read", "systemctl daemon-reload")
		case "firewall":
			c.Warning = "hrun's firewall stays on, with the ports of the retired cluster: set firewall.enabled in the next recipe"
		default:
			return tasks.Change{}, fmt.Errorf("the probe printed %q", line)
		}
	}
	return c, nil
}

// stopUnit does not wait for systemd, which gives a pacemaker without corosync half an hour.
func stopUnit(unit string) sh.Script {
	stop := sh.Cmd("systemctl", "stop", unit)
	return "timeout 60 " + stop + " || { " + sh.Cmd("systemctl", "kill", "--signal=KILL", unit) + "; " + stop + "; }"
}

// remove also removes a directory of drop-ins once it is empty.
func remove(file string) sh.Script {
	script := sh.Cmd("rm", "-rf", file)
	if dir := path.Dir(file); strings.HasPrefix(dir, "/etc/systemd/") && path.Ext(dir) == ".d" {
		script += " && { " + sh.Cmd("rmdir", dir) + " 2>/dev/null || :; }"
	}
	return script
}

// Sample simulates a node without a cluster.
func (sweep) Sample() (before, after string) { return "", "" }
