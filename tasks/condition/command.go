package condition

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Command is a condition checked by a script.
type Command struct {
	Name string // the condition, e.g. "the cluster has quorum"

	// Script must be read-only. It exits 0 if the condition holds, 1 if not,
	// and with any other status if it cannot tell. Its output is shown if the
	// condition does not hold.
	Script sh.Script
}

var _ Condition = Command{}

func (c Command) String() string { return c.Name }

// Validate reports a missing name or script.
func (c Command) Validate() error {
	var errs []error
	if c.Name == "" || strings.ContainsAny(c.Name, "\n\r") {
		errs = append(errs, fmt.Errorf("name %q must be a single non-empty line", c.Name))
	}
	if strings.TrimSpace(string(c.Script)) == "" {
		errs = append(errs, errors.New("the script is empty"))
	}
	return errors.Join(errs...)
}

// Look returns Script.
func (c Command) Look() sh.Script { return c.Script }
