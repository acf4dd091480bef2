package systemd

import "github.com/hrun-dev/hrun/tasks/sh"

// explained wraps s to print the unit's state and recent journal lines to
// standard error on failure, since "systemctl start" only points to them. It
// preserves the exit status.
func explained(unit string, s sh.Script) sh.Script {
	return "began=$(date +%s)\n" + sh.Group(s) + ` || {
rc=$?
` + explain(unit) + `
exit $rc
}`
}

// explain prints the unit's state and its journal since $began to standard
// error.
func explain(unit string) sh.Script {
	return `{ ` + sh.Cmd("systemctl", "show", "-p", "ActiveState,SubState,Result,ExecMainStatus", unit) + `
` + sh.Cmd("journalctl", "-u", unit, "-n", "20", "--no-pager", "-o", "cat") + ` --since "@$began"; } >&2`
}

// unskipped returns a script that fails if systemd skipped starting the unit
// after $began because of an unmet condition, which systemctl(1) treats as
// success. It also reads the journal, which names the condition, because
// systemd forgets the result of an unreferenced unit immediately.
func unskipped(unit string) sh.Script {
	return `shown=$(` + sh.Cmd("systemctl", "show", "-p", "ActiveState,ConditionResult,ConditionTimestampMonotonic", unit) + `)
case $shown in *ActiveState=inactive*)
	journalctl --sync >/dev/null 2>&1
	why=$(` + sh.Cmd("journalctl", "-u", unit, "--no-pager", "-o", "cat") + ` --since "@$began" 2>/dev/null | grep -E 'was skipped|being skipped' | tail -n 1)
	case $shown in *ConditionTimestampMonotonic=0*) ;; *ConditionResult=no*) : "${why:=see systemctl status}" ;; esac
	[ -z "$why" ] || { printf '%s\n' "systemd did not start it, because a condition in its unit file is not met: $why" >&2; exit 1; } ;;
esac`
}
