package systemd

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// elsewhere prefixes the name of the init system in the probe output of a host
// without systemd.
const elsewhere = "no systemd: "

// whichInit sets $init to the host's init system.
const whichInit sh.Script = `if [ -d /run/openrc ]; then init=OpenRC; else read -r init </proc/1/comm; fi`

// fits fails if systemd is not running. In a chroot, systemctl ignores commands
// and succeeds.
const fits sh.Script = `[ -d /run/systemd/system ] || [ -n "$(systemctl show -p Version 2>/dev/null)" ] || {
	` + whichInit + `
	echo "systemd is not running on this host: its init is ${init:-something else}" >&2
	exit 1
}`

// orElsewhere handles a failed systemctl(1) call. It exits with the same status
// if systemd is running (see sd_booted(3)), and prints the elsewhere line
// otherwise.
const orElsewhere sh.Script = `|| {
	rc=$?
	[ ! -d /run/systemd/system ] || exit $rc
	` + whichInit + `
	echo "` + elsewhere + `${init:-unknown}"
	exit 0
}`

// judgeInit returns an error if the probe found that systemd does not run.
func judgeInit(got string) error {
	init, other := strings.CutPrefix(strings.TrimSuffix(got, "\n"), elsewhere)
	switch {
	case !other:
		return nil
	case init == "OpenRC":
		return &tasks.FinalError{Err: errors.New("this host runs OpenRC, not systemd: use openrc.Service instead")}
	}
	return &tasks.FinalError{Err: errors.New("systemd is not running on this host: PID 1 is " + init)}
}
