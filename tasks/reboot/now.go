package reboot

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Now is a handler action for changes that require a reboot. Any reboot after
// the change satisfies it, unless the change also notifies an earlier handler
// that runs a script, such as update-grub, and that has yet to run.
//
//	boot := h.Handler("reboot", reboot.Now{})
//	h.DoThen(parameters, boot)
//
// Other handlers stay pending across the reboot, unless it makes them
// unnecessary, as with unit restarts. Declare this handler first to run the
// others after the reboot, or last to run them before it.
type Now struct {
	Within time.Duration // see Host.Within
}

var _ tasks.Rebooter = Now{}

// Reboots returns the timeout, which applies separately to going down and
// coming back.
func (n Now) Reboots() time.Duration {
	if n.Within <= 0 {
		return within
	}
	return n.Within
}

// Do requests a reboot and waits to be killed by it, or fails on timeout. It
// keeps waiting if the shutdown kills sleep before the shell, so that later
// commands never run.
func (n Now) Do() sh.Script {
	seconds := strconv.Itoa(int((n.Reboots() + time.Second - 1) / time.Second))
	return sh.Lines(
		"if [ -d /run/systemd/system ]; then systemctl reboot; else reboot; fi",
		sh.Group(`n=0
while [ $n -lt `+sh.Script(seconds)+` ]; do
  sleep 1 || :
  n=$((n+1))
done
echo "the host did not go down within `+sh.Script(seconds)+` s" >&2
exit 1`),
	)
}

// Paid checks whether the host has rebooted since the change.
func (n Now) Paid() sh.Script {
	return `read -r boot </proc/sys/kernel/random/boot_id || exit 2
[ "$boot" != "$owed_boot" ]`
}
