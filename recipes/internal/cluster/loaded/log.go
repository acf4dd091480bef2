package loaded

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Log is a read-only task that fails unless root could append to a log, or create it and its
// directory. A reload of corosync and a start of rsyslog succeed without that.
type Log struct{ Daemon, Path string }

var (
	_ tasks.Questioner = Log{}
	_ tasks.Sampler    = Log{}
)

func (l Log) String() string { return l.Daemon + " can open its log" }

// Probe prints the obstacle, if any. Only a dangling link makes it start a process.
func (l Log) Probe() sh.Script {
	return "loaded_log=" + sh.Word(l.Path) + `
if [ -f "$loaded_log" ] || [ -c "$loaded_log" ]; then
	{ true >>"$loaded_log"; } 2>/dev/null || echo 'it is not writable'
elif [ -e "$loaded_log" ]; then
	echo 'it is not a regular file'
elif [ -L "$loaded_log" ] && ! loaded_log=$(cd "${loaded_log%/*}/" && realpath "$loaded_log"); then
	echo 'it is a broken link'
else
	while [ -n "$loaded_log" ] && [ ! -e "$loaded_log" ] && [ ! -L "$loaded_log" ]; do loaded_log=${loaded_log%/*}; done
	[ -d "$loaded_log/" ] && [ -w "$loaded_log/" ] || printf '%s is not a writable directory\n' "${loaded_log:-/}"
fi`
}

// Question implements [tasks.Questioner].
func (l Log) Question() tasks.Question { return tasks.Question{Probe: l.Probe(), Answer: l.Probe()} }

// Plan fails if there is an obstacle.
func (l Log) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		err = fmt.Errorf("%s cannot open its log %s: %s", l.Daemon, l.Path, strings.TrimSpace(got))
	}
	return c, err
}

// Sample simulates a log that can be opened.
func (Log) Sample() (before, after string) { return "", "" }
