package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// An undo does not build the recipe, so it cannot mask all the secrets that a service may print or log.
//
// Invariant: of an undo's changes, only those that restore paths and markers send their output to the control node.

// changeToSend returns the change as the host gets it.
func (p plan) changeToSend() tasks.Change {
	c := p.change
	if p.item.host.record.run.Undoes == "" || c.Empty() {
		return c
	}
	switch p.item.task.(type) {
	case restore.Path, restore.Pending, restore.Marks:
		return c
	}
	notice := "undo does not show the output, which may hold secrets; on the host, run: " + logCommand(p.work().Intent)
	c.Steps = slices.Clone(c.Steps)
	for i, s := range c.Steps {
		if s.Do != "" {
			c.Steps[i].Do = withoutOutput(s.Do, notice)
		}
	}
	return c
}

// withoutOutput returns a script with the same exit status, which prints only a notice, and only if it fails.
func withoutOutput(script sh.Script, notice string) sh.Script {
	return sh.Subshell(sh.Subshell(script) + ` >/dev/null 2>&1
rc=$?
[ $rc = 0 ] || ` + sh.Cmd("printf", `%s\n`, notice) + ` >&2
exit $rc`)
}

// logCommand returns a command that shows why a change of a unit has failed.
func logCommand(in hostrecord.Intent) string {
	var unit hostrecord.Unit
	for _, r := range in.Repeats {
		if r.Name != "" {
			unit = r.Unit
		}
	}
	for _, u := range in.Units {
		unit = u.Unit
	}
	switch {
	case unit.Name == "":
		return "journalctl -e"
	case unit.Manager == hostrecord.Systemd:
		return "journalctl -e -u " + sh.Quote(unit.Name)
	}
	return "service " + sh.Quote(unit.Name) + " status"
}
