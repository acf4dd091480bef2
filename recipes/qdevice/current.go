package qdevice

import (
	"cmp"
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
	Settings   loaded.DeviceSettings
	Path, Body string // of the file whose change notifies the same handler
	Handler    string
}

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

func (d Device) sharedSettings() loaded.DeviceSettings {
	return loaded.SharedDeviceSettings(d.Settings.Address.String(), d.Settings.Algorithm(d.Nodes))
}

func (d Device) ownSettings() loaded.DeviceSettings {
	s := d.Settings
	return loaded.OwnDeviceSettings(cmp.Or(s.Port, 5403), cmp.Or(s.Timeout, 10*time.Second), cmp.Or(s.SyncTimeout, 30*time.Second))
}

func (c current) String() string { return "corosync-qdevice has loaded its " + c.What }

const statusHeading = "# status\n"

// Probe prints the file and the daemon's settings, unless a restart is pending.
func (c current) Probe() sh.Script { return loaded.AskDevice + "\n" + c.answer() }

func (c current) answer() sh.Script {
	pending := loaded.Pending(program.Marker{Name: c.Handler, Action: systemd.Restart(deviceUnit)})
	var database sh.Script
	if c.Handler == RestartDevice {
		database = `if { read -r loaded_pid <` + loaded.DevicePIDFile + `; } 2>/dev/null; then
` + printReplaced(deviceUnit, deviceDirectory) + "\nfi"
	}
	return `if [ -n "$qdevice_status" ] && [ -r ` + sh.Word(c.Path) + ` ] && ! ` + pending + `; then
	while IFS= read -r qdevice_line; do printf '%s\n' "$qdevice_line"; done <` + sh.Word(c.Path) + `
	printf '` + statusHeading + `'
	` + loaded.PrintDevice + `
	` + database + `
fi`
}

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Query: loaded.AskDevice, Answer: c.answer()}
}

// Effects are none, because the task only notifies.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan leaves a file that is about to be written to its own task.
func (c current) Plan(got string) (change tasks.Change, err error) {
	status, stays := strings.CutPrefix(got, c.Body+statusHeading)
	if !stays {
		return change, nil
	}
	err = loaded.Unreadable(deviceUnit, status)
	if err != nil {
		return change, err
	}
	change, unknown := loaded.CompareDevice(status, c.Settings)
	if c.Handler == RestartDevice {
		change.Steps = append(change.Steps, loaded.RemovedDeviceSettings(status)...)
		compareDatabase(&change, status, deviceUnit, deviceDirectory)
	}
	if len(unknown) > 0 {
		change.Warning = warning.UncheckedDaemon.Labelf("hrun cannot tell whether corosync-qdevice has loaded these settings: %s. Check them with: corosync-qdevice-tool -s -v", strings.Join(unknown, ", "))
	}
	return change, nil
}

// Sample simulates a host on which the daemon does not run.
func (current) Sample() (before, after string) { return "", "" }
