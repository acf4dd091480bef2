// Package duplicate finds a second haproxy on the ports of the managed one.
//
// haproxy binds with SO_REUSEPORT, so two start without an error, and the kernel divides the clients between them.
// A reload reaches only the managed one, and the other keeps the configuration that it was started with.
package duplicate

import (
	"fmt"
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
second_named() { { read -r second_name <"/proc/$1/comm"; } 2>/dev/null && [ "${second_name#haproxy}" != "$second_name" ]; }
second_masters= second_workers=
for second_id in /proc/[0-9]*; do
	second_id=${second_id#/proc/}
	second_named "$second_id" && { read -r second_stat <"/proc/$second_id/stat"; } 2>/dev/null || continue
	set -- ${second_stat##*") "} # the state and the parent; see proc_pid_stat(5)
	if second_named "$2"; then
		second_workers="${second_workers}worker $second_id $2
"
	elif [ "$1" != Z ]; then
		second_masters="$second_masters $second_id"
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
		! tr '\0' '\n' 2>/dev/null <"/proc/$second_id/cmdline" | grep -qxF /etc/haproxy/haproxy.cfg || printf ' config'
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

// Plan returns an error that names each duplicate, and the command that stops them.
func (c Check) Plan(got string) (tasks.Change, error) {
	if got == "no ss\n" {
		const problem = "several instances of haproxy run, and hrun cannot tell whether they share a port: install ss, from the package iproute2 or iproute"
		return tasks.Change{Warning: warning.UncheckedDaemon.Label(problem)}, nil
	}
	listening, err := parse(got)
	if err != nil {
		return tasks.Change{}, err
	}
	found := c.duplicatesAmong(listening)
	if len(found) == 0 {
		return tasks.Change{}, nil
	}
	return tasks.Change{}, found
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
	return strings.Join(found, "; ") + ". Reloads do not reach it, so some clients may get an old configuration"
}

// Hint implements [tasks.Hinter].
func (all duplicates) Hint() string {
	var pids []string
	for _, d := range all {
		pids = append(pids, d.pid)
	}
	return "on this node, inspect it with: ps -o pid,lstart,unit,args -p " + strings.Join(pids, ",") + "\n" +
		"to stop it once its connections end, run: kill -s USR1 " + strings.Join(pids, " ") + "\n" +
		"if it was started later with the same configuration, it has replaced the runtime API socket: restart the managed haproxy too"
}
