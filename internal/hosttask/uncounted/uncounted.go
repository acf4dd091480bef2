// Package uncounted lets a built-in task do work that does not count as a change: it is reported as
// ok, and notifies no handler.
package uncounted

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Note is what a change has as Found if it does not count. For one with a script from [Unless], it
// is only what check mode expects.
const Note = "this does not count as a change"

// mark is the last line of a script that has found nothing to change.
const mark = "hrun: nothing has changed"

const say = "echo '" + mark + "'"

// Unless returns a script that counts as a change only if the test, which reads its output,
// succeeds. It must be the last step of a change that always runs.
func Unless(script, test sh.Script) sh.Script {
	return `hrun_output=$(mktemp) || exit
trap 'rm -f "$hrun_output"' 0
trap 'exit 143' HUP TERM
` + sh.Subshell(script) + ` >"$hrun_output"
hrun_status=$?
cat "$hrun_output"
[ $hrun_status = 0 ] || exit $hrun_status
` + sh.Group(test) + ` <"$hrun_output" || ` + say
}

// Judged reports whether a change's script is from [Unless].
func Judged(script sh.Script) bool {
	return strings.Contains(string(script), `<"$hrun_output" || `+say)
}

// Idle reports whether the output of such a script says that it does not count.
func Idle(stdout string) bool { return strings.HasSuffix(stdout, mark+"\n") }

// Retracting lets the handlers of such a script be recorded before it runs, and dropped if it does
// not count. Record gets a script that then fails, and a test of $hrun_failed for that failure.
func Retracting(script sh.Script, record func(change, unchanged sh.Script) sh.Script) sh.Script {
	const status = 199
	idle := sh.Script(strconv.Itoa(status))
	change := `hrun_said=$( ` + sh.Subshell(script) + `)
hrun_status=$?
printf '%s\n' "$hrun_said"
case $hrun_status:$hrun_said in 0:*'` + mark + `') exit ` + idle + ` ;; ` + idle + `:*) exit 1 ;; esac
exit $hrun_status`
	return sh.Accept(sh.Subshell(record(change, `[ $hrun_failed = `+idle+` ]`)), 0, status)
}
