package respawn

import (
	_ "embed"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

//go:embed processes.sh
var processes string

// Awake resumes the daemons that a signal or a freezer holds. It belongs before all tasks
// that ask them anything.
type Awake struct{}

var (
	_ tasks.Questioner = Awake{}
	_ tasks.Sampler    = Awake{}
)

func (Awake) String() string { return "no cluster daemon is frozen" }

// Probe prints the frozen daemons. It starts no process.
func (Awake) Probe() sh.Script {
	return sh.Script(compact(processes)) + `set +f
daemons
for daemon in $found; do
	if inspect "${daemon%:*}" && frozen "${daemon%:*}"; then echo "${daemon#*:}"; fi
done`
}

// compact drops the comments of a script that every run sends.
func compact(script string) (short string) {
	for line := range strings.Lines(script) {
		line = strings.TrimLeft(line, "\t\n")
		if !strings.HasPrefix(line, "#") {
			short += line
		}
	}
	return short
}

// Question implements [tasks.Questioner].
func (a Awake) Question() tasks.Question { return tasks.Question{Probe: a.Probe(), Answer: a.Probe()} }

// Plan resumes them. It kills none, which could get the node fenced.
func (Awake) Plan(got string) (c tasks.Change, err error) {
	if names := strings.Fields(got); len(names) > 0 {
		c.Differ(strings.Join(names, ", "), "frozen", "responsive", sh.Script(compact(processes))+resume)
	}
	return c, nil
}

// resume then waits for the node to rejoin, and for the cluster to catch up.
const resume sh.Script = `set +f
for unit in corosync pacemaker corosync-qdevice; do
	for freezer in /sys/fs/cgroup /sys/fs/cgroup/unified; do
		freezer=$freezer/system.slice/$unit.service/cgroup.freeze
		{ read -r on <"$freezer"; } 2>/dev/null && [ "$on" = 1 ] || continue
		timeout 10 systemctl thaw $unit 2>/dev/null
		echo 0 >"$freezer"
	done
done
daemons
for daemon in $found; do kill -s CONT "${daemon%:*}" 2>/dev/null; done
sleep 5
timeout 70 crm_resource --wait --timeout=60s >&2 || :`

// Sample simulates daemons that run.
func (Awake) Sample() (before, after string) { return "", "" }
