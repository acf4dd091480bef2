package initsys

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Action returns a script that brings the service into its State, for a handler, which has no probe.
// It runs the probe itself, and then what [service.Plan] makes of each kind of answer. The state is
// not empty, and no other property is set.
func (s service) Action() sh.Script {
	script := "found=$( " + sh.Subshell(s.Probe()) + ") || exit\ncase \"$found\n\" in\n"
	answer := func(manager, line string) {
		c, err := s.Plan(manager + "\n" + line + "\n")
		do := cmp.Or(c.Script(), ":")
		if err != nil {
			do = sh.Cmd("echo", err.Error()) + " >&2; exit 1"
		}
		pattern := sh.Word(manager) + "*"
		if first, _, _ := strings.Cut(line, "\n"); first != "" && first != other {
			pattern += sh.Word("\n"+first+"\n") + "*"
		}
		script += pattern + ") " + do + "\n;;\n"
	}
	answer(Systemd, "LoadState=not-found")
	for _, state := range []string{"active", "activating", "reloading", "refreshing", "inactive", "failed"} {
		answer(Systemd, "ActiveState="+state)
	}
	answer(Systemd, other)
	answer(unitFiles, "UnitFileState=")
	answer(unitFiles, "UnitFileState=not-found")
	answer(unitFiles, "ignores-commands=yes\nUnitFileState=static")
	answer(unitFiles, other+"\nUnitFileState=static\ncannot-control=systemd is not running")
	if s.Manager == "" {
		for _, state := range []string{"unknown", Started, "inactive", Stopped, "crashed", other} {
			answer(OpenRC, state)
		}
		answer(SysV, "status="+Started)
		answer(SysV, "status="+Stopped)
	}
	return script + "*) " + sh.Cmd("echo", s.notFound().Error()) + " >&2; exit 1\n;;\nesac"
}

// other stands for any line of a probe's output that has no case of its own.
const other = "other"
