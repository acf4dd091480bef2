package guard

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Undone triggers the named guard's rollback and waits for it. Use it to end a
// temporary change or, at the start of a run, to retry a rollback that an
// earlier run's guard did not complete.
type Undone struct {
	Name   string        // the guard's name
	Title  string        // task name, e.g. "node1 back from standby"; empty means "taken back: NAME"
	Within time.Duration // timeout, rounded up to whole seconds; 0 means 60 s
	Dir    string        // see [guard.Guard]
}

var _ tasks.Task = Undone{}

// Validate rejects an invalid name, a multi-line title and a negative timeout.
func (u Undone) Validate() error {
	if strings.ContainsAny(u.Title, "\n\r") {
		return fmt.Errorf("title %q must be a single line", u.Title)
	}
	return Guard{Name: u.Name, Undo: ":", Within: u.Within}.Validate()
}

func (u Undone) String() string { return title(u.Title, "taken back: "+u.Name) }

func title(title, name string) string {
	if title == "" {
		return name
	}
	return title
}

// Probe prints "none", "stands" for an active guard, or "left" and the last
// output of one that exited without rolling back.
func (u Undone) Probe() sh.Script { return directory(u.Dir, u.Name) + state + tell }

// state sets $state. A guard that finishes meanwhile counts as none, as does
// one that was never fully armed, since no change was made.
const state = detached.Alive + `state=none
if [ -e "$dir/program" ]; then
	state=left
	if read -r process <"$dir/process" && alive "$process"; then state=stands; fi
	[ -e "$dir/program" ] || state=none
fi 2>/dev/null
`

const tell sh.Script = `echo "$state"
if [ "$state" = left ] && [ -s "$dir/said" ]; then cat "$dir/said"; fi`

// Plan triggers the rollback if the guard exists.
func (u Undone) Plan(got string) (c tasks.Change, err error) {
	state, said, _ := strings.Cut(got, "\n")
	undone := tasks.Summary{Planned: "would undo the temporary change", Done: "temporary change undone"}
	switch state {
	case "none", "stands":
		c.Add(tasks.Step{Op: tasks.Remove, Field: "guard", Was: state, Want: "none", Do: u.release(), Summary: undone})
	case "left":
		c.Add(tasks.Step{Op: tasks.Remove, Field: "guard", Was: strings.TrimSpace("left behind\n" + said), Want: "none", Do: u.release(), Summary: undone})
	default:
		return c, unknown(got)
	}
	return c, nil
}

func unknown(got string) error {
	return fmt.Errorf("probe printed %q, want none, stands or left", got)
}

// release triggers the rollback and waits for it. If the guard's process is
// gone, it starts a new one that watches nothing.
func (u Undone) release() sh.Script {
	within := seconds(u.Within, time.Minute)
	return "(\n" + directory(u.Dir, u.Name) + state + `[ "$state" != none ] || exit 0
read -r up rest </proc/uptime || exit
end=$((${up%.*} + ` + sh.Script(within) + `)) watched=
echo >"$dir/now" 2>/dev/null
if [ "$state" = left ]; then
` + start + `fi
while [ -d "$dir" ]; do
	read -r up rest </proc/uptime || exit
	if [ "${up%.*}" -ge "$end" ]; then
		if [ -s "$dir/said" ]; then cat "$dir/said" >&2; fi
		echo ` + sh.Word("timed out after "+within+" s: "+u.String()) + ` >&2
		exit 1
	fi
	sleep 0.1 2>/dev/null || sleep 1
done
)`
}

// Sample simulates a host without guards.
func (Undone) Sample() (before, after string) { return "none\n", "none\n" }
