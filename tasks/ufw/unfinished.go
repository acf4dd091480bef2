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
const marker sh.Script = `"${hrun_state:-/dev/null}"/ufw-unfinished-1`

// unfinished is the line that a probe prints if the marker exists.
const unfinished = "UNFINISHED=yes"

const tellUnfinished = `{ [ ! -e ` + marker + ` ] || echo ` + unfinished + `; }`

func isUnfinished(got string) bool { return slices.Contains(strings.Split(got, "\n"), unfinished) }

// isActive tests the kernel, as ufw does.
const isActive sh.Script = `iptables -n -L ufw-user-input >/dev/null 2>&1`

const isEnabled sh.Script = `grep -qiE "^ENABLED=[\"']?yes" /etc/ufw/ufw.conf`

// marked runs a command of ufw, with a marker if a test holds: a later reload must not start a firewall that someone has
// stopped. It keeps an earlier marker, since the command may not load all rules, but none for a refusal that has
// changed no file.
func marked(test, command sh.Script) sh.Script {
	return sh.Subshell(`trap '' HUP TERM
marker=` + marker + ` own= status=0
sum() { cat /etc/default/ufw /etc/ufw/ufw.conf ` + files + ` 2>/dev/null | cksum; }
if [ ! -e "$marker" ] && ` + test + `; then
	own=$(sum)
	{ mkdir -p "${marker%/*}" && echo >"$marker"; } 2>/dev/null || :
fi
` + command + ` || status=$?
if [ -n "$own" ] && { [ $status = 0 ] || { [ $status -le 128 ] && [ "$(sum)" = "$own" ]; }; }; then rm -f "$marker" 2>/dev/null || :; fi
exit $status`)
}

// reload does nothing if the firewall is disabled. It tests the rules first, since ufw would set its policies without
// them, and so drop new logins. With iptables-legacy, that test also fails while ufw's chains are missing.
// Unlike "ufw reload", ufw-init does not disable the firewall after a failure.
const reload sh.Script = `(trap '' HUP TERM
valid() { for part in before after user; do "ip$1tables-restore" -n --test <"/etc/ufw/$part$1.rules" || return; done; }
if ` + isEnabled + `; then
	valid '' && { ! grep -qiE "^IPV6=[\"']?yes" /etc/default/ufw || ! ip6tables -n -L INPUT >/dev/null 2>&1 || valid 6; } &&
	if [ -x /lib/ufw/ufw-init ]; then /lib/ufw/ufw-init force-reload; else ufw reload; fi || {
		echo "an earlier command of ufw has not loaded all rules, and hrun could not either; check /etc/ufw, run ufw reload, and remove "` + marker + ` >&2
		exit 1
	}
fi
rm -f ` + marker + `)`

// planReload finishes the work of an earlier command. It comes after a task's own steps, which may remove the cause.
func planReload(c *tasks.Change, got string) {
	if isUnfinished(got) {
		c.Differ("loading of the rules", "unfinished", "finished", reload)
	}
}
