package ufw

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ufw writes its files, which the probes read, and only then empties and refills its chains. In between, the host may
// accept every connection, or none. So a command ignores the request to stop, and has a marker in case it fails or is killed.

// marker ends in the version of its format. It is not synced, since a reboot loads the files anyway.
const marker sh.Script = `"${hrun_state:-/nonexistent}"/ufw-unfinished-1`

// unfinished is the line that a probe prints if the marker exists.
const unfinished = "UNFINISHED=yes"

const tellUnfinished = `{ [ ! -e ` + marker + ` ] || echo ` + unfinished + `; }`

func isUnfinished(got string) bool { return slices.Contains(strings.Split(got, "\n"), unfinished) }

// marked runs a command of ufw. It keeps an earlier marker, since the command may not load all rules.
func marked(command sh.Script) sh.Script {
	return sh.Subshell(`trap '' HUP TERM
marker=` + marker + ` earlier=
if [ -e "$marker" ]; then earlier=1; else { mkdir -p "${marker%/*}" && echo >"$marker"; } 2>/dev/null || :; fi
` + command + ` || exit
[ -n "$earlier" ] || rm -f "$marker"`)
}

// reload does nothing if the firewall is disabled. Unlike "ufw reload", ufw-init does not disable it if that fails.
const reload sh.Script = `if [ -x /lib/ufw/ufw-init ]; then /lib/ufw/ufw-init force-reload; else ufw reload; fi`

// planReload finishes the work of an earlier command. It comes after a task's own steps, which may remove the cause.
func planReload(c *tasks.Change, got string) {
	if isUnfinished(got) {
		c.Differ("loading of the rules", "unfinished", "finished", sh.Lines(marked(reload), "rm -f "+marker))
	}
}
