package cloudinit

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Finished waits until cloud-init has finished in the current boot, including
// any reboot at the end of the first one. It waits on the host, and survives
// reboots and lost connections. sshd accepts logins much earlier, so tasks that
// do not wait would race with cloud-init.
//
// A machine without cloud-init, or on which it is disabled for lack of a data
// source, counts as finished unless Instance is set. Any cloud-init error
// becomes a [FailedError].
//
// During its first boot, a machine may reboot at any time, because of
// power_state, a package or a command. In later boots it must not.
type Finished struct {
	// Instance is the expected instance ID, from the seed. Empty accepts any ID, or
	// none.
	Instance string

	// Within is the time limit for cloud-init, and separately for a reboot, in
	// whole seconds. 0 means 10 minutes.
	Within time.Duration

	at string // in tests: the root directory
}

var _ tasks.Sampler = Finished{}

// finishedWithin is the default limit, which allows for package upgrades.
const finishedWithin = 10 * time.Minute

// Validate refuses a Within that is not in whole seconds.
func (f Finished) Validate() error {
	if f.Within < 0 || f.Within%time.Second != 0 {
		return fmt.Errorf("within %s is not in whole seconds", f.Within)
	}
	return nil
}

// String returns "cloud-init finished".
func (f Finished) String() string { return "cloud-init finished" }

func (f Finished) within() time.Duration {
	if f.Within <= 0 {
		return finishedWithin
	}
	return f.Within
}

// look prints cloud-init's state. A file belongs to the current boot if it is
// not older than the instance ID under /run, which each boot writes once,
// before any other work for the instance. (The file "enabled" will not do:
// every systemd reload recreates it.)
//
// A reboot is pending from the time power_state runs until the machine is down:
// first a cloud-init process waits for cloud-init to exit, and then shutdown(8)
// takes over; see cc_power_state_change.
const look = `run=$at/run/cloud-init lib=$at/var/lib/cloud
of_this_boot() { [ -e "$run/.instance-id" ] && [ -e "$1" ] && ! [ "$run/.instance-id" -nt "$1" ]; }
going_down() {
	of_this_boot "$lib/instance/sem/config_power_state_change" || return 1
	[ -e "$at/run/systemd/shutdown/scheduled" ] && return
	[ -r "$at/proc/self/cmdline" ] || exit
	grep -qsxze '--mode=fina[l]' -e '--all-stage[s]' "$at"/proc/[0-9]*/cmdline && return
	[ -d "$at/run/systemd/system" ] || return
	system=$(systemctl is-system-running)
	case $system in
	stopping) return 0 ;;
	initializing|starting|running|degraded|maintenance) return 1 ;;
	esac
	echo "systemd is $system" >&2
	exit 1
}
look() {
	if ! [ -e "$run/status.json" ] && { [ -e "$run/disabled" ] || ! [ -e "$run/enabled" ]; }; then echo none
	elif ! [ -e "$run/result.json" ] || ! [ -e "$run/.instance-id" ]; then
		if ! [ -e "$lib/instance/sem/consume_data" ] || of_this_boot "$lib/instance/sem/consume_data"; then echo "first boot"; else echo "later boot"; fi
	elif going_down; then echo "going down"
	else echo finished && cat "$run/.instance-id" "$run/result.json"; fi
}
`

// Probe prints "none", "first boot" or "later boot" while cloud-init is at
// work, "going down", or "finished", the instance and the result.
func (f Finished) Probe() sh.Script {
	return sh.Script("at="+sh.Quote(f.at)+"\n") + look + "look"
}

// wait polls the state. It ignores failures, because a shutdown kills the
// commands that it runs, and will end the wait anyway.
const wait = `stage=
n=0
while :; do
	state=$(look) || state=
	case $state in
	none|finished*) exit 0 ;;
	esac
	was=$stage
	stage=$(sed -n 's/.*"stage": *"\([^"]*\)".*/\1/p' "$run/status.json")
	[ "$stage" = "$was" ] || echo "cloud-init: ${stage:-between two stages}"
	[ "$n" -lt "$seconds" ] || { echo "cloud-init did not finish within $seconds s; current stage: ${stage:-$state}" >&2; exit 1; }
	sleep 1 || :
	n=$((n+1))
done`

func (f Finished) wait() sh.Script {
	seconds := strconv.Itoa(int(f.within() / time.Second))
	return sh.Script("at="+sh.Quote(f.at)+" seconds="+seconds+"\n") + look + wait
}

// Plan waits if cloud-init is running, and checks its result otherwise.
func (f Finished) Plan(got string) (c tasks.Change, err error) {
	state, rest, _ := strings.Cut(got, "\n")
	switch state {
	case "none":
		if f.Instance != "" {
			return c, &FailedError{Why: "it did not run, because the machine found no seed for instance " + f.Instance}
		}
		return c, nil
	case "first boot", "going down":
		c.Reboots = f.within()
		fallthrough
	case "later boot":
		c.Waits = true
		c.Add(tasks.Step{
			Op: tasks.Run, Field: "cloud-init", Was: state, Want: "finished", Do: f.wait(),
			Summary: tasks.Summary{Planned: "would wait", Done: "finished"},
		})
		return c, nil
	case "finished":
		instance, result, _ := strings.Cut(rest, "\n")
		return c, f.judge(instance, result)
	}
	return c, fmt.Errorf("the probe printed %q", got)
}

// Sample simulates a machine in its first boot, and one that is done.
func (f Finished) Sample() (before, after string) {
	return "first boot\n", "finished\n" + f.Instance + "\n" + `{"v1": {"datasource": "DataSourceNoCloud", "errors": []}}` + "\n"
}
