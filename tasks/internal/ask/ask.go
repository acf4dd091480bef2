// Package ask builds probes that ask a program which an earlier task may have yet to install
// or start. Its failure becomes an error of Plan, so that check mode waits.
package ask

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	missing = "missing\n"
	failed  = "failed\n"

	// Answered precedes the output of a script that has succeeded.
	Answered = "answered\n"
)

// Missing prints that the program is not installed, and ends the probe.
const Missing sh.Script = "echo missing; exit 0"

// Probe runs the script if one of the programs is installed. The answer includes its
// standard error.
func Probe(script sh.Script, programs ...string) sh.Script {
	var look sh.Script
	for _, p := range programs {
		look += sh.Cmd("command", "-v", p) + " >/dev/null || "
	}
	return look + "{ " + Missing + "; }\nif answer=$(" + sh.Group(script) + ` 2>&1); then echo answered; else echo failed; fi
printf '%s\n' "$answer"`
}

// Answer returns what the script of a [Probe] has printed, without the last newline.
func Answer(got, program string) (string, error) {
	if answer, ok := strings.CutPrefix(got, Answered); ok {
		return strings.TrimSuffix(answer, "\n"), nil
	}
	if message, ok := strings.CutPrefix(got, failed); ok && strings.TrimSpace(message) != "" {
		return "", errors.New(strings.Join(strings.Fields(message), " "))
	}
	if got == missing {
		return "", missingError(program)
	}
	return "", fmt.Errorf("%s gave no answer", program)
}

// missingError names a program that is not installed.
type missingError string

func (e missingError) Error() string { return string(e) + " is not installed" }

// MissingProgram lets callers outside tasks recognize the error.
func (missingError) MissingProgram() {}
