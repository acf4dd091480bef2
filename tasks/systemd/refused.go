package systemd

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These previews fail with a reason if systemctl(1) would reject the step. If
// they cannot tell, they pass.

// preview gives the step of that field a preview, if the change has one.
func preview(c *tasks.Change, field string, script sh.Script) {
	for i := range c.Steps {
		if c.Steps[i].Field == field {
			c.Steps[i].Preview = script
		}
	}
}

// vacant fails if something else exists at the directory's path.
func vacant(dir string) sh.Script {
	return "p=" + sh.Word(dir) + `
if [ -e "$p" ] || [ -L "$p" ]; then echo "$p is not a directory" >&2; exit 1; fi`
}

// maskable fails if the unit's file occupies the path of the mask.
func maskable(unit string) sh.Script {
	return "p=" + sh.Word(directory+"/"+full(unit)) + `
if [ -f "$p" ] && [ ! -L "$p" ]; then
	echo "systemctl does not mask a unit whose file is in ` + directory + `: remove $p first" >&2
	exit 1
fi`
}

// enableable fails if another unit already has one of the unit's aliases.
func enableable(unit string) sh.Script {
	return "own=$(" + sh.Cmd("systemctl", "show", "--value", "-p", "FragmentPath", unit) + `)
[ -f "$own" ] || exit 0
for alias in $(sed -n '/%/d; s/^Alias=//p' "$own"); do
	p=` + directory + `/$alias
	if { [ -e "$p" ] || [ -L "$p" ]; } && [ "$(readlink -f "$p")" != "$(readlink -f "$own")" ]; then
		echo "its alias $alias belongs to $(readlink -f "$p") now: disable that first" >&2
		exit 1
	fi
done`
}

// manual fails if the unit refuses manual starts or stops, as auditd does.
func manual(verb, unit string) sh.Script {
	return `case $(` + sh.Cmd("systemctl", "show", "--value", "-p", "RefuseManual"+verb, unit) + `) in
yes) echo "systemd refuses that: the unit file has RefuseManual` + sh.Script(verb) + `=yes" >&2; exit 1 ;;
esac`
}

// startable fails if systemd-analyze(1) (version 250 and later) reports an
// unmet condition. It ignores paths that a dependency, such as a mount, may
// provide.
func startable(unit string) sh.Script {
	return "said=$(" + sh.Cmd("systemd-analyze", "condition", "--unit="+full(unit)) + ` 2>&1) && exit 0
unmet=$(printf '%s\n' "$said" | sed -n '/=.* failed\.$/p')
case $unmet in
''|*=*/run/*|*=*/dev/*|*=*/sys/*|*=*/proc/*) exit 0 ;;
*=*/*) case $(systemctl is-active -- $(` + sh.Cmd("systemctl", "show", "--value", "-p", "Requires,Wants", unit) + `) 2>/dev/null) in *inactive*|*failed*) exit 0 ;; esac ;;
esac
printf 'systemd would not start it, because a condition in its unit file is not met: %s\n' "$unmet" >&2
exit 1`
}
