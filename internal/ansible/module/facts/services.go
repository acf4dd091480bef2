package facts

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// listServices asks systemd apart about aliases, which its list of units leaves out.
const listServices sh.Script = sectioned + `if [ -d /run/systemd/system ]; then
	section units; systemctl list-units --type service --all --plain --no-legend --no-pager || exit
	files=$(systemctl list-unit-files --type service --no-legend --no-pager) || exit
	section unit-files; printf '%s\n' "$files"
	set -f; set -- $(printf '%s\n' "$files" | awk '$2 == "alias" && $1 !~ /@\./ { print $1 }'); set +f
	section aliases; echo "$*"
	section states; [ $# = 0 ] || systemctl is-active -- "$@"
fi
if has rc-status; then
	section openrc; rc-status -s -C
	section runlevels; rc-update show
elif has service && ! has chkconfig; then
	section sysv; ` + listInitScripts + `
fi
true`

var (
	sysvService   = lazyregexp.New(`^\s*\[ ([-+]) \]\s+(\S+)`)
	openrcService = lazyregexp.New(`^\s*(\S+)\s+\[\s*(\w+)`)
)

func serviceFacts(c *module.Call) (module.Result, error) {
	definitions := effect.Tree.Of("/etc/systemd/system", "/lib/systemd/system", "/usr/lib/systemd/system", "/etc/init.d")
	o, err := c.Do(reading{
		Title: "service facts", Script: listServices, Tentative: "an earlier task may install, start or stop services",
		Reads: append(effect.Unit.All(), definitions...),
	})
	if err != nil {
		return nil, err
	}
	all := services(parseReport(o.After))
	if len(all) == 0 {
		return module.Result{"skipped": true, "msg": "no services were found; this may need more privileges"}, nil
	}
	return module.Result{"ansible_facts": object{"services": all}}, nil
}

func services(r *report) map[string]object {
	all := map[string]object{}
	for _, line := range lines(r.get("sysv")) {
		if m := sysvService().FindStringSubmatch(line); m != nil {
			all[m[2]] = object{"name": m[2], "state": either(m[1] == "+", "running", "stopped"), "source": "sysv"}
		}
	}
	levels := settings(r.get("runlevels"), "|")
	for _, line := range lines(r.get("openrc")) {
		if m := openrcService().FindStringSubmatch(line); m != nil {
			all[m[1]] = object{"name": m[1], "state": m[2], "runlevels": strings.Fields(levels[m[1]]), "source": "openrc"}
		}
	}
	broken := func(status any) bool { return status == "not-found" || status == "masked" || status == "failed" }
	for _, line := range lines(r.get("units")) {
		name, load, active := field(line, 0), field(line, 1), field(line, 2)
		all[name] = object{"name": name, "state": either(field(line, 3) == "running", "running", "stopped"), "status": either(broken(load), load, active), "source": "systemd"}
	}
	aliases := strings.Fields(r.get("aliases"))
	for _, line := range lines(r.get("unit-files")) {
		name := field(line, 0)
		if all[name] == nil {
			state := either(strings.Contains(name, "@."), "unknown", "inactive")
			if at := slices.Index(aliases, name); at >= 0 {
				state = field(r.get("states"), at)
			}
			all[name] = object{"name": name, "state": state, "source": "systemd"}
		}
		if !broken(all[name]["status"]) {
			all[name]["status"] = field(line, 1)
		}
	}
	return all
}
