package keepalived

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	daemon "github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// stale defines a function that succeeds if keepalived runs with another configuration than
// its file has. The latter is then in $keepalived_words.
const stale = daemon.Keepalived + `keepalived_stale() {
	[ -r ` + configPath + ` ] && keepalived_copy && keepalived_words "$keepalived_copy" || return
	keepalived_running=$keepalived_words
	keepalived_words ` + configPath + ` && [ "$keepalived_running" != "$keepalived_words" ]
}
`

// unchecked defines a function that succeeds if keepalived keeps no copy, and its file has changed
// since it started. Nothing tells when it was last reloaded.
const unchecked sh.Script = daemon.Started + `keepalived_unchecked() {
	! keepalived_copy || return
	for keepalived_pidfile in /run/keepalived.pid /run/keepalived/keepalived.pid; do
		{ read -r keepalived_id <"$keepalived_pidfile"; } 2>/dev/null && [ -d "/proc/$keepalived_id/fd" ] || continue
		set -- $(stat -L -c %Z ` + configPath + ` "$keepalived_pidfile" 2>/dev/null)
		[ $# = 2 ] || continue
		loaded_started "$keepalived_pidfile" "$2"
		[ "$1" -le "$loaded_started" ] || return 0
	done
	return 1
}
`

// current is in sync if keepalived runs with its present file, or does not run; see package [daemon].
type current struct{ Body sh.Secret }

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

func (current) String() string { return "keepalived has loaded its configuration" }

// Probe prints the file if keepalived has not loaded it, or why that is unknown, unless a reload is pending.
func (current) Probe() sh.Script {
	pending := daemon.Pending(program.Marker{Name: Reload, Action: systemd.Reload("keepalived")})
	return daemon.Runs + stale + unchecked + "if " + pending + `; then :
elif keepalived_stale; then printf %s "$keepalived_words"
elif keepalived_unchecked; then echo unchecked
elif loaded_runs keepalived /run/keepalived.pid /run/keepalived/keepalived.pid && [ -z "$loaded_pid" ]; then echo '` + daemon.NoPIDFile + `'
fi`
}

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Effects are none, because the task only notifies.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan leaves a file that is about to be written to its own task.
func (c current) Plan(got string) (change tasks.Change, err error) {
	if got == "unchecked\n" {
		change.Warning = warning.UncheckedDaemon.Label(configPath + " was touched or replaced after keepalived started, and hrun cannot tell whether it was loaded, " +
			"because this keepalived keeps no copy of it. If it was replaced by hand, run: systemctl reload keepalived")
		return change, nil
	}
	var want strings.Builder
	for line := range strings.Lines(c.Body.Reveal()) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' {
			want.WriteString(line + "\n")
		}
	}
	if got == want.String() {
		change.Add(daemon.File(configPath))
	}
	return change, daemon.Unreadable("keepalived", got)
}

// Sample simulates a host on which keepalived does not run.
func (current) Sample() (before, after string) { return "", "" }
