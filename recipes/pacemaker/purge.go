package pacemaker

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Purge is a handler's action that restarts pacemaker, in maintenance mode, if its
// controller still knows a removed node. In version 2.1.5, crm_node --remove leaves
// the node in that cache, and the next election puts it back in the configuration.
type Purge struct{ Removed []string }

var _ tasks.Action = Purge{}

// Do restarts pacemaker.
func (Purge) Do() sh.Script {
	return sh.Lines(sh.Subshell(Pause{}.Script()), sh.Subshell(systemd.Restart("pacemaker").Do()))
}

// Paid reports whether the controller knows none of the nodes.
func (p Purge) Paid() sh.Script {
	return "removed=" + sh.Word(strings.Join(p.Removed, " ")) + `
known=$(timeout 20 crm_node --list) || exit 1
for node in $removed; do
	case $known in *" $node "*) exit 1 ;; esac
done`
}
