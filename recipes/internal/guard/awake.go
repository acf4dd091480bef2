package guard

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Awake replaces frozen daemons as the [Guard] would, on a node where that does not run.
// It belongs before all tasks that ask the daemons anything.
type Awake struct{ Guard Guard }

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
		if line = strings.TrimLeft(line, "\t\n"); !strings.HasPrefix(line, "#") {
			short += line
		}
	}
	return short
}

// Question implements [tasks.Questioner].
func (a Awake) Question() tasks.Question { return tasks.Question{Probe: a.Probe(), Answer: a.Probe()} }

// Plan kills the daemons if they stay frozen, and starts them again.
func (a Awake) Plan(got string) (c tasks.Change, err error) {
	if names := strings.Fields(got); len(names) > 0 {
		once := sh.Cmd("sh", "-c", a.Guard.program(), "hrun-guard", "once")
		c.Differ(strings.Join(names, ", "), "frozen", "responsive", once+"\n"+restart)
	}
	return c, nil
}

// restart gives systemd a moment to notice the deaths, without which it would start nothing.
const restart sh.Script = `sleep 1
systemctl start corosync pacemaker`

// Sample simulates daemons that run.
func (Awake) Sample() (before, after string) { return "", "" }
