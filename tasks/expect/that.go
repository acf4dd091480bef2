// Package expect provides assertions: tasks that change nothing, and fail if a
// condition does not hold.
package expect

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// That asserts a condition. If it does not hold, the host fails with an
// [*UnmetError]. In check mode, the task waits instead if pending changes may
// satisfy it.
type That struct{ Condition condition.Condition }

var _ tasks.Task = That{}

// UnmetError reports that a condition does not hold. Its message omits the
// condition, which the task's name already shows.
type UnmetError struct {
	Condition string // description of the condition
	Said      string // the reason printed by the check; may be empty
}

func (e *UnmetError) Error() string {
	if e.Said == "" {
		return "condition not met"
	}
	return "condition not met: " + e.Said
}

func (t That) String() string {
	if t.Condition == nil {
		return "expect nothing"
	}
	return "expect that " + t.Condition.String()
}

// Validate rejects a missing or invalid condition.
func (t That) Validate() error {
	if t.Condition == nil {
		return errors.New("there is no condition")
	}
	return t.Condition.Validate()
}

// Secrets returns the condition's secrets.
func (t That) Secrets() []sh.Secret {
	if s, ok := t.Condition.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// Probe prints "holds", or "unmet" and why.
func (t That) Probe() sh.Script {
	return `said=$(
` + errexit.Isolated(t.Condition.Look()) + `
)
case $? in
0) echo holds ;;
1) printf 'unmet\n%s\n' "$said" ;;
*) printf '%s\n' "$said" >&2; exit 2 ;;
esac`
}

// Plan never returns steps. It returns an [*UnmetError] if the condition does
// not hold.
func (t That) Plan(got string) (c tasks.Change, err error) {
	if err := t.Validate(); err != nil {
		return c, err
	}
	state, said, _ := strings.Cut(got, "\n")
	switch state {
	case "holds":
		return c, nil
	case "unmet":
		return c, &UnmetError{Condition: t.Condition.String(), Said: strings.TrimSpace(said)}
	}
	return c, fmt.Errorf("probe printed %q, want holds or unmet", got)
}

// Sample simulates a host that does not meet the condition yet.
func (That) Sample() (before, after string) { return "unmet\n", "holds\n" }
