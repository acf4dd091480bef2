package tasks

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// An Action is the work of a handler, such as a restart. Unlike a task it has
// no state of its own: it runs if a change has recorded the handler as pending
// on the host.
type Action interface {
	// Do returns the script that does the work.
	Do() sh.Script

	// Paid returns a read-only script that checks whether the pending action
	// has become unnecessary, for example because the unit has restarted since
	// the change. It exits 0 for yes, 1 for no, and with any other status if it
	// cannot tell. Two variables give the time of the change: $owed_boot is the
	// boot ID, and $owed_at is the uptime in hundredths of a second, or "-"
	// while the change is still in progress. An empty script means that the
	// action is always needed. If the script uses those variables, the action
	// also runs where the change may have taken effect later; see
	// docs/operate/handlers.md.
	//
	// A type that embeds an action inherits this method. If its Do does more, it needs
	// its own Paid; otherwise hrun warns, and skips all of Do when the embedded action is unnecessary.
	Paid() sh.Script
}

// Rebooter is an action whose script reboots the host.
type Rebooter interface {
	Action

	// Reboots returns the timeout for the reboot. See [Change.Reboots] for the
	// requirements on the script.
	Reboots() time.Duration
}

// Refuser is an action that some hosts can never run, such as restarting a
// systemd unit on a host without systemd.
type Refuser interface {
	Action

	// Fits returns a read-only script that fails on such a host and prints the
	// reason to standard error. Check mode runs it to catch unsupported
	// handlers early.
	Fits() sh.Script
}
