package openrc

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Restart is an action that restarts the named service, or starts it if it is
// not running. OpenRC does not record start times, so it is skipped only if the
// service is running and the host has rebooted since the change.
type Restart string

// Reload is an action that reloads the named service, or restarts it if it
// cannot reload. It is skipped in the same case as [Restart], and if the
// service is not running. It fails if there is no such service.
type Reload string

var _, _ tasks.Refuser = Restart(""), Reload("")

// Do restarts the service.
func (r Restart) Do() sh.Script { return sh.Cmd("rc-service", string(r), "restart") }

// Paid reports whether a boot has started the service since the change.
func (r Restart) Paid() sh.Script { return ask(string(r), "1") }

// Do reloads the service if it is running.
func (r Reload) Do() sh.Script {
	return exists(string(r)) + " || { " + sh.Cmd("echo", "there is no service "+string(r)+": install it, or correct the handler") + ` >&2; exit 1; }
` + look(string(r)) + `
case $state in stopped|crashed) exit 0 ;; esac
case $(` + sh.Cmd("rc-service", string(r), "describe") + ` 2>&1) in
*' reload: '*) ` + sh.Cmd("rc-service", string(r), "reload") + ` ;;
*) ` + sh.Cmd("rc-service", string(r), "restart") + ` ;;
esac`
}

// Paid reports whether a boot has started the service since the change, or it
// exists and does not run.
func (r Reload) Paid() sh.Script { return exists(string(r)) + " || exit 1\n" + ask(string(r), "0") }

// exists tells a stopped service from a missing one, which status does not.
func exists(name string) sh.Script { return sh.Cmd("rc-service", "--exists", name) }

// Fits fails on a systemd host.
func (Restart) Fits() sh.Script { return fits }

// Fits fails on a systemd host.
func (Reload) Fits() sh.Script { return fits }

const fits sh.Script = `[ ! -d /run/systemd/system ] || { echo 'this host runs systemd, not OpenRC' >&2; exit 1; }`

// ask returns a script that exits 0 if the service is running and the host has
// rebooted since the change. It exits with idle if the service is stopped.
func ask(name string, idle sh.Script) sh.Script {
	return `read -r boot </proc/sys/kernel/random/boot_id || exit 2
` + look(name) + `
case $state in stopped|crashed) exit ` + idle + ` ;; started|inactive) ;; *) exit 1 ;; esac
[ "$boot" != "$owed_boot" ]`
}
