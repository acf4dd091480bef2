// Package liveness finds a haproxy that hangs, and gets it to serve again. The
// resource agent decides what hanging means; everything here runs its examiner.
package liveness

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The paths of the distributions' units, and of the resource agent.
const (
	configPath = "/etc/haproxy/haproxy.cfg"
	pidPath    = "/run/haproxy.pid"
)

// examine returns the shell function "examine [repair]", which prints why haproxy
// hangs. It prints nothing if haproxy is well or does not run.
func examine(config, pidfile string) (sh.Script, error) {
	agent, err := files.Text("ocf/haproxy")
	if err != nil {
		return "", err
	}
	_, program, _ := strings.Cut(agent, "\nexaminer='")
	program, _, found := strings.Cut(program, "'")
	if !found {
		return "", errors.New("the resource agent has no examiner")
	}
	return `examine() {
{ read -r haproxy_pid <` + sh.Word(pidfile) + ` && read -r haproxy_name <"/proc/$haproxy_pid/comm"; } 2>/dev/null || return 0
[ "$haproxy_name" = haproxy ] && command -v perl >/dev/null || return 0
LC_ALL=C ` + sh.Cmd("perl", "-e", program, config) + ` "$haproxy_pid" "$@"
}`, nil
}

// restartUnit yields to a stop that is under way. The unit's stop timeout bounds it.
const restartUnit sh.Script = `systemctl thaw haproxy 2>/dev/null; systemctl --job-mode=fail try-restart haproxy`

// answering ensures that haproxy, if it runs, does not hang.
type answering struct {
	Examine sh.Script
	PIDFile string
	Replace sh.Script // for a haproxy that resuming does not help; $processes are its own
}

var (
	_ tasks.Questioner = answering{}
	_ tasks.Sampler    = answering{}
)

func (answering) String() string { return "haproxy is responsive" }

// Probe prints why haproxy hangs, or nothing.
func (a answering) Probe() sh.Script { return a.Examine + "\nexamine" }

// Question implements [tasks.Questioner]. It saves the probe's subshell.
func (a answering) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.Probe()}
}

// Plan tries SIGCONT first, which keeps the connections, and also works while the
// cluster manager may not act.
func (a answering) Plan(got string) (c tasks.Change, err error) {
	why := strings.TrimSpace(got)
	if why == "" {
		return c, nil
	}
	if strings.Contains(why, "\n") {
		return c, fmt.Errorf("the probe printed %q, want one line", got)
	}
	c.Differ("state", "hangs: "+why, "responsive", a.Examine+`
read -r master <`+sh.Word(a.PIDFile)+` || exit 0
processes="$master $(grep -ls "^PPid:[[:space:]]*$master\$" /proc/[0-9]*/status | cut -d/ -f3)"
kill -s CONT $processes 2>/dev/null
[ -n "$(examine repair)" ] || exit 0
`+a.Replace)
	return c, nil
}

// Sample simulates a healthy host.
func (answering) Sample() (before, after string) { return "", "" }
