package health

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Look is a read-only check implemented by a script.
type Look struct {
	Name string // what is well where nothing is wrong

	// Script is read-only and prints one line. It exits 0 if the check passes, 1 if it
	// fails, and with any other status if it could not run.
	Script sh.Script

	Remedy string // what to do where something is wrong
}

var (
	_ tasks.Task    = Look{}
	_ tasks.Sampler = Look{}
)

func (l Look) String() string { return l.Name }

// Validate reports what is missing.
func (l Look) Validate() error {
	if l.Name == "" || l.Script == "" {
		return errors.New("a check needs a name and a script")
	}
	return nil
}

// Probe prints the check's status, followed by its output.
func (l Look) Probe() sh.Script {
	return `said=$(
` + sh.Group(l.Script) + `
)
case $? in
0) printf 'well %s\n' "$said" ;;
1) printf 'wrong %s\n' "$said" ;;
*) printf '%s\n' "$said" >&2; exit 2 ;;
esac`
}

// Plan reports the script's output, or returns it as [Faults].
func (l Look) Plan(got string) (c tasks.Change, err error) {
	how, said, _ := strings.Cut(strings.TrimSpace(got), " ")
	said = strings.Join(strings.Fields(said), " ")
	switch how {
	case "well":
		c.Found = said
		return c, nil
	case "wrong":
		return c, Faults{{said, l.Remedy}}
	}
	return c, fmt.Errorf("the probe printed %q, want well or wrong", got)
}

// Sample simulates a healthy host.
func (Look) Sample() (before, after string) { return "well\n", "well\n" }
