// Package selinux manages local SELinux customizations: booleans ([Boolean]),
// file types ([Label]), port types ([Port]) and modules ([Module]). Install the
// policy from packages, and set the enforcing mode in /etc/selinux/config with
// file.Settings.
//
// If SELinux is unavailable or disabled, the tasks fail with a
// [tasks.FinalError], unless they are wrapped in [Optional].
package selinux

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// start begins every probe. It prints "enabled" and sets $type to the policy
// type, or prints "disabled" and exits. Like the SELinux tools, it treats a
// read-only selinuxfs, as in containers, as disabled.
const start sh.Script = `if [ ! -e /sys/fs/selinux/enforce ] || grep -q ' /sys/fs/selinux selinuxfs ro' /proc/mounts; then echo disabled; exit 0; fi
type=$(sed -n 's/^[[:space:]]*SELINUXTYPE=\([^[:space:]]*\).*/\1/p' /etc/selinux/config) || exit
echo enabled
`

// store enters the directory that holds local policy customizations.
const store sh.Script = `root=
if [ -e /etc/selinux/semanage.conf ]; then root=$(sed -n 's/^[[:space:]]*store-root[[:space:]]*=[[:space:]]*\([^[:space:]#]*\).*/\1/p' /etc/selinux/semanage.conf) || exit; fi
cd "${root:-/var/lib/selinux}/$type/active" || exit
`

// need returns a script that prints "missing TOOL" and exits if tool is not
// installed.
func need(tool sh.Script) sh.Script {
	return "command -v " + tool + " >/dev/null || { echo missing " + tool + "; exit 0; }"
}

// line is a line of probe output, split at the first space.
type line struct{ word, rest string }

// read returns the lines that a probe printed after the first.
func read(got string) (lines []line, err error) {
	first, got, _ := strings.Cut(got, "\n")
	switch first {
	case "enabled":
	case "disabled":
		return nil, &tasks.FinalError{Err: errors.New("SELinux is disabled on this host")}
	default:
		return nil, fmt.Errorf("the probe printed %q", first)
	}
	for l := range strings.Lines(got) {
		word, rest, _ := strings.Cut(strings.TrimSuffix(l, "\n"), " ")
		lines = append(lines, line{word, rest})
	}
	return lines, nil
}

func unexpected(l line) error {
	return fmt.Errorf("the probe printed %q", l.word+" "+l.rest)
}

// missing returns an error that names the package that provides tool.
func missing(tool string) error {
	if tool == "semanage" {
		return errors.New("semanage(8) is not installed; install the package policycoreutils-python-utils first")
	}
	return fmt.Errorf("%s(8) is not installed; install the package policycoreutils first", tool)
}

var typeForm = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_.]*$`)

// typeOf returns the type in a context, USER:ROLE:TYPE or USER:ROLE:TYPE:RANGE. What
// is not a context, such as <<none>>, is returned as it is.
func typeOf(context string) string {
	if parts := strings.SplitN(context, ":", 4); len(parts) > 2 {
		return parts[2]
	}
	return context
}
