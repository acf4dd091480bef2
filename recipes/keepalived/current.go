package keepalived

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	daemon "github.com/hrun-dev/hrun/recipes/internal/loaded"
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

// current is in sync if keepalived runs with its present file, or does not run; see package [daemon].
type current struct{ Body sh.Secret }

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

func (current) String() string { return "keepalived has loaded its configuration" }

// Probe prints the file if keepalived has not loaded it, and no reload is pending.
func (current) Probe() sh.Script {
	pending := daemon.Pending(program.Marker{Name: Reload, Action: systemd.Reload("keepalived")})
	return stale + "if keepalived_stale && ! " + pending + `; then printf %s "$keepalived_words"; fi`
}

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Effects are none, because the task only notifies.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan leaves a file that is about to be written to its own task.
func (c current) Plan(got string) (change tasks.Change, err error) {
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
	return change, nil
}

// Sample simulates a host on which keepalived does not run.
func (current) Sample() (before, after string) { return "", "" }
