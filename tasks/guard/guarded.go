package guard

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Guarded arms a guard and then makes a temporary change. It has nothing more
// to do until [Undone] triggers the rollback in a later stage.
type Guarded struct {
	Guard Guard
	Title string // task name, e.g. "standby of node1"; empty means the guard's name

	Do sh.Script // makes the change; empty only arms the guard

	// Only is a read-only script that exits 0 if the task applies to this host
	// and 1 if not; any other status is an error. Empty means that it always
	// applies.
	Only sh.Script

	Was, Want string // shown in the diff; empty means "no" and "yes"
}

var _ tasks.Task = Guarded{}

// Validate checks the guard, and that Title is a single line.
func (g Guarded) Validate() error {
	if strings.ContainsAny(g.Title, "\n\r") {
		return fmt.Errorf("title %q must be a single line", g.Title)
	}
	return g.Guard.Validate()
}

func (g Guarded) String() string { return title(g.Title, g.Guard.Name) }

// Probe prints the guard's state like [Undone.Probe], or "elsewhere" if there
// is no guard and Only excludes the host.
func (g Guarded) Probe() sh.Script {
	probe := g.Guard.Look()
	if g.Only != "" {
		probe += `if [ "$state" = none ]; then
	` + sh.Subshell(errexit.Isolated(g.Only)) + ` >&2
	case $? in 0) ;; 1) state=elsewhere ;; *) exit 2 ;; esac
fi
`
	}
	return probe + tell
}

// Plan arms the guard and makes the change.
func (g Guarded) Plan(got string) (c tasks.Change, err error) {
	state, said, _ := strings.Cut(got, "\n")
	switch state {
	case "stands", "elsewhere":
	case "none":
		was, want := g.Was, g.Want
		if was == "" && want == "" {
			was, want = "no", "yes"
		}
		do := g.Do
		if do != "" {
			do = sh.Subshell(do)
		}
		c.Add(tasks.Step{
			Field: "for a while", Was: was, Want: want, Do: sh.Lines(g.Guard.Arm(), do),
			Summary: tasks.Summary{Planned: was + " -> " + want + ", with automatic rollback", Done: was + " -> " + want + ", with automatic rollback"},
		})
	case "left":
		return c, errors.New(strings.TrimSpace("an earlier change is still in effect: its guard exited without rolling it back\n" + said))
	default:
		return c, unknown(got)
	}
	return c, nil
}

// Sample simulates a host where the guard is not armed yet.
func (Guarded) Sample() (before, after string) { return "none\n", "stands\n" }
