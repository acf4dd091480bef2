package initsys

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Action returns a script for a handler, which has no probe. It runs the probe itself, and then what
// [service.Plan] makes of each kind of answer. Only State and Enabled may be set, and that not to [Off].
func (s service) Action() sh.Script {
	script := "found=$( " + sh.Subshell(s.Probe()) + ") || exit\n"
	if boot := s; s.Enabled == On {
		boot.State = ""
		script += "case $found in\n" + hosttask.If(s.State != "", "*cannot-control=*) ;;\n") + // which fails below
			"*) " + boot.decision(bootAnswers()) + " || exit ;;\nesac\n"
	}
	s.Enabled = ""
	if s.State != "" {
		script += s.decision(stateAnswers())
	}
	return script
}

// answer is a kind of output of the probe. It is recognized by its manager and its first line.
type answer struct{ manager, lines string }

// other stands for any line that has no answer of its own.
const other = "other"

func answers(manager, prefix string, values ...string) (all []answer) {
	for _, value := range values {
		all = append(all, answer{manager, prefix + value})
	}
	return all
}

// bootAnswers leaves indirect units and OpenRC to the last case: enabling those again does no harm.
func bootAnswers() []answer {
	settled := []string{"enabled", "static", "generated", "transient"}
	return slices.Concat(
		answers(Systemd, "", "LoadState=not-found", "is-enabled=disabled"), answers(Systemd, "UnitFileState=", settled...), answers(Systemd, "", other),
		answers(unitFiles, "UnitFileState=", append(settled, "", "not-found")...), answers(unitFiles, "", other+"\nUnitFileState=disabled"),
		answers(OpenRC, "", "unknown", other), answers(SysV, "", "runlevels=", other+"\nrunlevels=2"),
	)
}

func stateAnswers() []answer {
	return slices.Concat(
		answers(Systemd, "", "LoadState=not-found"),
		answers(Systemd, "ActiveState=", "active", "activating", "reloading", "refreshing", "inactive", "failed"), answers(Systemd, "", other),
		answers(unitFiles, "", "UnitFileState=", "UnitFileState=not-found", "ignores-commands=yes\nUnitFileState=static",
			other+"\nUnitFileState=static\ncannot-control=systemd is not running"),
		answers(OpenRC, "", "unknown", Started, "inactive", Stopped, "crashed", other), answers(SysV, "status=", Started, Stopped),
	)
}

// decision returns the script that does what is planned for the first answer that matches $found.
func (s service) decision(all []answer) sh.Script {
	script := sh.Script("case \"$found\n\" in\n")
	failure := func(err error) sh.Script { return sh.Cmd("echo", err.Error()) + " >&2; exit 1" }
	for _, a := range all {
		c, err := s.Plan(a.manager + "\n" + a.lines + "\n")
		do := cmp.Or(c.Script(), ":")
		if err != nil {
			do = failure(err)
		}
		pattern := sh.Word(a.manager) + "*"
		if first, _, _ := strings.Cut(a.lines, "\n"); first != other {
			pattern += sh.Word("\n"+first+"\n") + "*"
		}
		script += pattern + ") " + do + "\n;;\n"
	}
	return script + "*) " + failure(s.notFound()) + "\n;;\nesac"
}
