package qdevice

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// loadedOptions is in sync if corosync-qnetd was started with the line of [options] and its present
// certificates, or does not run; see package [loaded].
type loadedOptions struct{}

// arguments are those of the packaged unit.
const arguments = "-f " + optionsValue

var _ tasks.Sampler = loadedOptions{}

func (loadedOptions) String() string { return "corosync-qnetd has loaded its options" }

// Probe prints the daemon's arguments, unless a restart is pending or the file has yet to be written.
// If they differ, it adds how the unit starts the daemon.
func (loadedOptions) Probe() sh.Script {
	pending := loaded.Pending(program.Marker{Name: RestartArbiter, Action: systemd.Restart(arbiterUnit)})
	return loaded.Runs + `qnetd_file=/etc/default/` + arbiterUnit + ` qnetd_set=
[ ! -d /etc/sysconfig ] || [ -e /etc/debian_version ] || qnetd_file=/etc/sysconfig/` + arbiterUnit + `
[ ! -r $qnetd_file ] || while read -r qnetd_line || [ -n "$qnetd_line" ]; do
	case $qnetd_line in ` + optionsVariable + `=*) qnetd_set=$qnetd_line ;; esac
done <$qnetd_file
if [ "$qnetd_set" = '` + optionsLine + `' ] && loaded_runs ` + arbiterUnit + ` /run/corosync-qnetd/corosync-qnetd.pid && ! ` + pending + `; then
	[ -n "$loaded_pid" ] || loaded_pid=$(systemctl show --value -p MainPID ` + arbiterUnit + `) || exit
	qnetd_line=$(tr '\0' ' ' <"/proc/$loaded_pid/cmdline") || exit
	printf '%s\n' "${qnetd_line#* }"
	[ "${qnetd_line#* }" = '` + arguments + ` ' ] || systemctl show -p ExecStart -p EnvironmentFiles ` + arbiterUnit + ` || exit
	` + printReplaced(arbiterUnit, arbiterDirectory) + `
fi`
}

// Plan accepts the arguments that an overridden unit adds. Any other difference of such a unit is an
// error, since every run might repeat the restart.
func (loadedOptions) Plan(got string) (change tasks.Change, err error) {
	has, unit, _ := strings.Cut(got, "\n")
	has = strings.TrimSpace(has)
	compareDatabase(&change, unit, arbiterUnit, arbiterDirectory)
	if got == "" || has == arguments {
		return change, nil
	}
	packaged := strings.Contains(unit, arbiterUnit+" -f $"+optionsVariable+" ;") &&
		strings.Count(unit, "EnvironmentFiles=") == 1 && strings.Contains(unit, "/"+arbiterUnit+" (")
	asInUnit := strings.Contains(strings.ReplaceAll(unit, "$"+optionsVariable, optionsValue), arbiterUnit+" "+has+" ;")
	switch {
	case packaged:
		change.Add(loaded.Setting("arguments", has, arguments))
	case !asInUnit || !strings.Contains(has, optionsValue):
		err = fmt.Errorf("%s runs with %q, and its unit is overridden: make it pass on $%s, which is %q, and restart it", arbiterUnit, has, optionsVariable, optionsValue)
	}
	return change, err
}

// Effects are none, because the task only notifies.
func (loadedOptions) Effects(string) tasks.Effects { return tasks.Effects{} }

// Sample simulates a host on which the daemon does not run.
func (loadedOptions) Sample() (before, after string) { return "", "" }
