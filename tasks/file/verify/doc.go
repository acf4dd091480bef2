// Package verify provides commands for the Verify field of the tasks in package
// file. Each runs a program's own configuration check, plus documented extra
// checks for errors that it misses.
//
// A configuration is often written before its program is installed; a verifier
// then prints a note and passes. Otherwise it prints the program's own error
// messages, or nothing on success.
package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// with returns a verifier that runs script, with the candidate's path in $1, if
// program is installed.
func with(program string, script sh.Script) sh.Script {
	return sh.Cmd("sh", "-c", `command -v `+program+` >/dev/null || { echo 'not verified: there is no `+program+` yet' >&2; exit 0; }
`+string(script), "verify")
}

// quiet hides a command's output unless it fails.
func quiet(command sh.Script) sh.Script {
	return `said=$(` + command + ` 2>&1) || { rc=$?; printf '%s\n' "$said" >&2; exit $rc; }`
}
