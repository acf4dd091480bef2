package qdevice

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// current is in sync if corosync-qdevice runs with the settings, or does not run; see package
// [loaded]. A reload of corosync gives it only new heuristics.
type current struct {
	What       string
	Settings   []setting
	Path, Body string // of the file whose change notifies the same handler
	Handler    string
}

// setting is a value that corosync-qdevice-tool(8) shows. The pattern matches only known
// wording, so that a new one cannot cause a restart in every run.
type setting struct{ Name, Pattern, Want string }

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

// sharedSettings are those that all nodes must change together.
func (d Device) sharedSettings() []setting {
	return []setting{
		{"host", loaded.ArbiterHost, d.Settings.Address.String()},
		{"algorithm", loaded.ArbiterAlgorithm, loaded.AlgorithmTitle(d.Settings.Algorithm(d.Nodes))},
		{"tie_breaker", loaded.ArbiterTieBreaker, "lowest"},
	}
}

func (d Device) ownSettings() []setting {
	return []setting{
		{"port", `QNetd host:.*:(\d+)`, fmt.Sprint(cmp.Or(d.Settings.Port, 5403))},
		{"timeout", `HB interval:\s+(\d+)ms\nSync .*`, fmt.Sprint(cmp.Or(d.Settings.Timeout, 10*time.Second).Milliseconds())},
		{"sync_timeout", `Sync HB interval:\s+(\d+)ms`, fmt.Sprint(cmp.Or(d.Settings.SyncTimeout, 30*time.Second).Milliseconds())},
		{"tls", `TLS:\s+(Required|Supported|Unsupported)`, "Required"},
	}
}

func (c current) String() string { return "corosync-qdevice has loaded its " + c.What }

// askStatus sets $qdevice_status, which is empty if the daemon does not run.
const askStatus sh.Script = `qdevice_status=$(exec timeout 10 corosync-qdevice-tool -s -v 2>/dev/null) || [ $? != 124 ] || qdevice_status=hangs`

const statusHeading = "# status\n"

// Probe prints the file and the daemon's settings, unless a restart is pending.
func (c current) Probe() sh.Script { return askStatus + "\n" + c.answer() }

func (c current) answer() sh.Script {
	pending := loaded.Pending(program.Marker{Name: c.Handler, Action: systemd.Restart(deviceUnit)})
	return `if [ -n "$qdevice_status" ] && [ -r ` + sh.Word(c.Path) + ` ] && ! ` + pending + `; then
	while IFS= read -r qdevice_line; do printf '%s\n' "$qdevice_line"; done <` + sh.Word(c.Path) + `
	printf '` + statusHeading + `'
	while read -r qdevice_line; do
		case ${qdevice_line%%:*} in *'HB interval' | 'QNetd host' | TLS | Algorithm | Tie-breaker) printf '%s\n' "$qdevice_line" ;; esac
	done <<STATUS
$qdevice_status
STATUS
fi`
}

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Query: askStatus, Answer: c.answer()}
}

// Effects are none, because the task only notifies.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan leaves a file that is about to be written to its own task.
func (c current) Plan(got string) (change tasks.Change, err error) {
	status, stays := strings.CutPrefix(got, c.Body+statusHeading)
	if !stays {
		return change, nil
	}
	var unknown []string
	for _, s := range c.Settings {
		found := regexp.MustCompile("(?m)^" + s.Pattern + "$").FindStringSubmatch(status)
		if found == nil {
			unknown = append(unknown, s.Name)
			continue
		}
		change.Add(loaded.Setting(s.Name, found[1], s.Want))
	}
	if len(unknown) > 0 {
		change.Warning = warning.UncheckedDaemon.Labelf("hrun cannot tell whether corosync-qdevice has loaded these settings: %s. Check them with: corosync-qdevice-tool -s -v", strings.Join(unknown, ", "))
	}
	return change, nil
}

// Sample simulates a host on which the daemon does not run.
func (current) Sample() (before, after string) { return "", "" }
