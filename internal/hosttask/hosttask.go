// Package hosttask and its subpackages have the tasks and scripts that both playbook modules and
// built-in tasks are made of, so that a role does the same after it is converted to Go.
//
// The digests of saved plans include the name of a task's type. Where that is not exported, an alias is.
//
// These packages may import tasks, script and effect, but neither the inventory nor playbooks.
package hosttask

import "github.com/hrun-dev/hrun/tasks/sh"

// If returns the script if the condition holds, and otherwise nothing.
func If(condition bool, s sh.Script) sh.Script {
	if condition {
		return s
	}
	return ""
}

// Needs returns the lines that end a script with status 127 unless the host has the programs. It is
// for those whose failure the script would hide or mistake for a result.
func Needs(programs ...string) (s sh.Script) {
	for _, name := range programs {
		s += sh.Cmd("command", "-v", name) + " >/dev/null || { " + sh.Cmd("echo", name+": not found; install it") + " >&2; exit 127; }\n"
	}
	return s
}
