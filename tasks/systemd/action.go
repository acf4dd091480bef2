package systemd

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Restart is an action that restarts the named unit, or starts it if it is not
// running, even after it has hit its start limit. It is skipped if the unit is
// active and began starting after the change, and fails if there is no such unit.
//
// It also fails if a unit that is PartOf= this one was running, and has failed or cannot
// start, as postgresql@15-main may with postgresql. It then stays pending until that
// part runs again, or you accept its state as the error describes. A part that
// starts and exits with 0, even at once, has not failed: it may be a job. If it must
// keep running, name it in a [Unit] with Stable.
//
// OpenSSH's unit is ssh on Debian and sshd elsewhere; either name stands for the
// one that the host has.
type Restart string

// Reload is an action that reloads the named unit, or restarts it if it cannot
// reload. It is skipped if the unit began starting after the change, or is not
// running, since it will read its configuration when it starts. It fails if there
// is no such unit. As with [Restart], it fails if a running part of the unit does,
// and the names ssh and sshd are interchangeable.
type Reload string

// DaemonReload is an action that makes systemd reload all unit files. It is
// never skipped.
type DaemonReload struct{}

var _, _, _ tasks.Refuser = Restart(""), Reload(""), DaemonReload{}

// Do restarts the unit, after a daemon-reload if its unit files have changed.
// Unlike systemctl, it also waits for dependent units to restart, since later
// tasks may check them. It fails if systemd stops the unit but does not start
// it again because of an unmet condition, or if one of its parts fails.
func (r Restart) Do() sh.Script {
	return named(string(r), func(unit string) sh.Script { return sh.Lines(again(unit, "restart"), sh.Group(settled(unit))) })
}

// named returns the script for a unit, under the name that it has on the host.
func named(unit string, script func(unit string) sh.Script) sh.Script {
	other, renamed := map[string]string{"ssh.service": "sshd", "sshd.service": "ssh"}[full(unit)]
	if !renamed {
		return script(unit)
	}
	return "if " + missing(unit) + " && ! " + missing(other) + "; then\n" + script(other) + "\nelse\n" + script(unit) + "\nfi"
}

// missing is true if systemd has no such unit.
func missing(unit string) sh.Script {
	return `[ "$(` + sh.Cmd("systemctl", "show", "--value", "-p", "LoadState", unit) + `)" = not-found ]`
}

// settled waits up to two minutes for the jobs of dependent units to finish. It
// does not check their results.
func settled(unit string) sh.Script {
	return `others=$(` + sh.Cmd("systemctl", "show", "--value", "-p", "RequiredBy", unit) + `) || exit
n=0
for other in $others; do
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job "$other") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
done`
}

// Paid checks whether the unit has started since the change.
func (r Restart) Paid() sh.Script {
	return named(string(r), func(unit string) sh.Script { return ask(unit, "exit 1") })
}

// Do reloads the unit if it is running. Like [Restart.Do], it fails if a unit
// that cannot reload was stopped and not started again.
func (r Reload) Do() sh.Script {
	return named(string(r), func(unit string) sh.Script { return again(unit, "try-reload-or-restart") })
}

// again returns a script that runs a systemctl(1) command that may restart a
// unit, and fails if an active unit did not come back. An inactive one, such as
// chrony in a container, may stay inactive.
func again(unit, command string) sh.Script {
	starts := sh.Script("true")
	if command != "restart" { // conditions and the start limit do not affect a reload
		starts = `[ -n "$ran" ] && [ "$(` + sh.Cmd("systemctl", "show", "--value", "-p", "CanReload", unit) + `)" != yes ]`
	}
	return sh.Lines(
		sh.Group("if "+sh.Cmd("systemctl", "-q", "is-active", unit)+"; then ran=yes; else ran=; fi\n"+fresh(unit)),
		sh.Group(`if [ -z "$ran" ] && `+missing(unit)+"; then\n"+sh.Cmd("echo", "there is no unit "+full(unit)+": install it, or correct the handler")+" >&2\nexit 1\nfi"),
		sh.Group("if "+starts+`; then
[ -z "$ran" ] || `+sh.Subshell(startable(unit))+" || exit\n"+unlimited(unit)+"\nfi"),
		sh.Group(chooseParts(unit)),
		sh.Group(explained(unit, sh.Cmd("systemctl", command, unit))),
		sh.Group(`if [ -n "$ran" ]; then
`+unskipped(unit)+`
fi`),
		sh.Group(survivingParts(unit)),
	)
}

// unlimited resets the count of recent starts, because a unit that a bad
// configuration has driven to its start limit refuses to start with a good one.
// systemctl fails for a unit that is not in memory, which has no count.
func unlimited(unit string) sh.Script {
	return sh.Cmd("systemctl", "reset-failed", unit) + " >/dev/null 2>&1 || :"
}

// Paid checks whether the unit has started since the change, or exists and is not
// running.
func (r Reload) Paid() sh.Script {
	return named(string(r), func(unit string) sh.Script { return ask(unit, "exit 0") })
}

// Do makes systemd read all unit files again.
func (DaemonReload) Do() sh.Script { return sh.Cmd("systemctl", "daemon-reload") }

// Paid returns the empty script.
func (DaemonReload) Paid() sh.Script { return "" }

// Fits fails on a host without systemd.
func (Restart) Fits() sh.Script { return fits }

// Fits fails on a host without systemd.
func (Reload) Fits() sh.Script { return fits }

// Fits fails on a host without systemd.
func (DaemonReload) Fits() sh.Script { return fits }

func fresh(unit string) sh.Script {
	return `stale=$(` + sh.Cmd("systemctl", "show", "--value", "-p", "NeedDaemonReload", unit) + `) || exit
if [ "$stale" = yes ]; then systemctl daemon-reload || exit; fi
`
}

// ask returns a script that exits 0 if the unit is active and began starting
// after the change. It runs idle for a stopped unit. For a unit that is
// starting or stopping, the handler stays pending. So it does for one that does
// not exist, which systemd shows as inactive, and for one with a part that the handler has taken down.
//
// It uses the beginning of startup, because a service that was starting during
// the change may have read the old configuration. The margin is two hundredths
// of a second: one because the change's time is rounded down, and one because
// systemd records the time shortly after it forks.
func ask(unit string, idle sh.Script) sh.Script {
	return `boot=$(cat /proc/sys/kernel/random/boot_id) || exit 2
s=$(` + sh.Cmd("systemctl", "show", "-p", "Id,LoadState,ActiveState,InactiveExitTimestampMonotonic,ConsistsOf", unit) + `) || exit 2
` + cutParts() + `
load= state= began=
for line in $s; do
	case $line in
	LoadState=*) load=${line#*=} ;;
	ActiveState=*) state=${line#*=} ;;
	InactiveExitTimestampMonotonic=*) began=${line#*=} ;;
	esac
done
case $state in
active|reloading) ;;
inactive|failed) [ "$load" != not-found ] || exit 1; ` + idle + ` ;;
'') echo "systemctl printed no ActiveState" >&2; exit 2 ;;
*) exit 1 ;;
esac
` + pendingParts() + `
[ "$boot" = "$owed_boot" ] || exit 0
[ "$owed_at" != - ] || exit 1
case $began in ''|*[!0-9]*) echo "systemctl printed no InactiveExitTimestampMonotonic" >&2; exit 2 ;; esac
[ "$began" -ge $(((owed_at + 2) * 10000)) ]`
}
