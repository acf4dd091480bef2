// Package duplicate finds a second haproxy on the ports of the managed one.
//
// haproxy binds with SO_REUSEPORT, so two start without an error, and the kernel divides the clients between them.
// A reload reaches only the managed one, and the other keeps the configuration that it was started with.
package duplicate

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Task is the name of the check in a run's output.
const Task = "duplicate haproxy instances"

// Check fails if there is such a haproxy. It does not stop it, since that one may be serving on purpose.
type Check struct {
	Agent bool // pacemaker's resource agent runs the managed haproxy, and not haproxy.service

	// Next has the addresses of a configuration that the managed haproxy may not have loaded yet. The check
	// then leaves out the ports that it is about to close. Nil means that it stays as it is.
	Next []netip.AddrPort
}

var (
	_ tasks.Questioner = Check{}
	_ tasks.Sampler    = Check{}
)

func (Check) String() string { return Task }

// Probe prints nothing, and starts no process, unless several instances run. An instance is a master with its
// workers, or a process that has neither. Then it prints the lines that [parse] reads.
func (Check) Probe() sh.Script { return listInstances }

const listInstances sh.Script = `set +f
second_masters= second_workers=
for second_dir in /proc/[0-9]*; do
	{ read -r second_name <"$second_dir/comm"; } 2>/dev/null || continue
	case $second_name in haproxy*) ;; *) continue ;; esac
	{ read -r second_stat <"$second_dir/stat"; } 2>/dev/null || continue
	set -- ${second_stat##*") "} # the state and the parent; see proc_pid_stat(5)
	{ read -r second_parent <"/proc/$2/comm"; } 2>/dev/null || second_parent=
	if [ "$second_parent" = "$second_name" ]; then
		second_workers="${second_workers}worker ${second_dir#/proc/} $2
"
	elif [ "$1" != Z ]; then
		second_masters="$second_masters ${second_dir#/proc/}"
	fi
done
set -- $second_masters
if [ $# -lt 2 ]; then
	:
elif ! command -v ss >/dev/null; then
	echo no ss
else
	{ read -r second_recorded </run/haproxy.pid; } 2>/dev/null || second_recorded=
	for second_id; do
		printf 'master %s' "$second_id"
		[ "$second_id" != "$second_recorded" ] || printf ' pidfile'
		! grep -qs '/haproxy[.]service$' "/proc/$second_id/cgroup" || printf ' unit'
		second_args= # the paths of a container are its own
		[ ! "/proc/$second_id/ns/pid" -ef /proc/self/ns/pid ] || second_args=$(tr '\0' ' ' 2>/dev/null <"/proc/$second_id/cmdline")
		case $second_args in *' /etc/haproxy/haproxy.cfg '*) printf ' config' ;; esac
		case $second_args in *' -W -D -p /run/haproxy.pid -f /etc/haproxy/haproxy.cfg ') printf ' agent' ;; esac
		echo
	done
	printf %s "$second_workers"
	ss -Hltnp
fi`

// Question implements [tasks.Questioner].
func (c Check) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Effects are none, because the task only reads.
func (Check) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan returns an error that names each duplicate, and the command that stops them. It warns if it cannot tell.
func (c Check) Plan(got string) (tasks.Change, error) {
	if got == "no ss\n" {
		return unknown("install ss, from the package iproute2 or iproute"), nil
	}
	n, err := parse(got)
	if err != nil {
		return tasks.Change{}, err
	}
	found := c.duplicatesAmong(n.listening())
	switch {
	case len(found) > 0:
		return tasks.Change{}, found
	case n.sharesHiddenSocket():
		return unknown("ss does not show who listens, which needs root and CAP_SYS_PTRACE"), nil
	}
	return tasks.Change{}, nil
}

func unknown(why string) tasks.Change {
	return tasks.Change{Warning: warning.UncheckedDaemon.Label("several instances of haproxy run, and hrun cannot tell whether they share a port: " + why)}
}

// Sample simulates a host with at most one haproxy.
func (Check) Sample() (before, after string) { return "", "" }

// duplicates is the error of a check.
type duplicates []duplicate

type duplicate struct {
	pid     string
	managed string // the process ID of the managed instance
	socket  socket // the first that takes clients from it
}

func (all duplicates) Error() string {
	var found []string
	for _, d := range all {
		found = append(found, fmt.Sprintf("process %s listens on %s beside the managed haproxy, process %s", d.pid, d.socket, d.managed))
	}
	return strings.Join(found, "; ") + ". Reloads reach only the managed one, so some clients may get an old configuration"
}

// Hint implements [tasks.Hinter].
func (all duplicates) Hint() string {
	var pids []string
	for _, d := range all {
		pids = append(pids, d.pid)
	}
	return "on this node, inspect the duplicate with: ps -o pid,lstart,unit,args -p " + strings.Join(pids, ",") + "\n" +
		"to stop it once its connections end, run: kill -s USR1 " + strings.Join(pids, " ") + "\n" +
		"if it was started later with the same configuration, it has replaced the runtime API socket: restart the managed haproxy too"
}
