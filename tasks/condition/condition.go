// Package condition provides read-only checks of a host, such as whether a port
// is open, a page has the expected text, or a unit is active. Assert a
// condition with package expect, or wait for it with package wait. Conditions
// that can be negated have a Not field.
package condition

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Condition is a read-only check of a host. It must be plain data.
type Condition interface {
	// String describes the condition as a clause, such as "port 80 of 127.0.0.1
	// is open". Different conditions must have different names.
	String() string

	// Look returns a read-only script that exits 0 if the condition holds, or
	// prints the reason and exits 1 if not. If it cannot tell, it exits with
	// another status and prints the cause to standard error.
	Look() sh.Script

	// Validate checks the condition's fields.
	Validate() error
}

// seconds returns bound, or usual if that is zero, in seconds, rounded up.
func seconds(bound, usual time.Duration) string {
	if bound == 0 {
		bound = usual
	}
	return strconv.FormatInt(int64((bound+time.Second-1)/time.Second), 10)
}

func checkBound(within time.Duration) error {
	if within < 0 || within > time.Hour {
		return fmt.Errorf("invalid timeout %v: Within must be between 0 and 1h", within)
	}
	return nil
}
