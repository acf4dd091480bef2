package module

import "github.com/hrun-dev/hrun/tasks/sh"

// Needs returns the lines that end a script with status 127 unless the host has the programs. It is
// for those whose failure the script hides or takes for an answer.
func Needs(programs ...string) (s sh.Script) {
	for _, name := range programs {
		s += sh.Cmd("command", "-v", name) + " >/dev/null || { " + sh.Cmd("echo", name+": not found; install it") + " >&2; exit 127; }\n"
	}
	return s
}
