package project

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/value"
)

// NotFoundError reports a playbook, a task file or a role that does not exist.
type NotFoundError struct {
	text string

	// For a role that can be installed:
	Role, Collection string // the latter may be empty
	Install          string // the command
}

// Is marks a role that is not installed as an unmet need.
func (e *NotFoundError) Is(target error) bool { return target == unmet.Err && e.Install != "" }

func (e *NotFoundError) Error() string { return e.text }

func (ld *load) notFound(at value.Place, format string, args ...any) {
	ld.fail(at, "%w", &NotFoundError{text: fmt.Sprintf(format, args...)})
}

// notInstalled is like notFound, and ends the message with the command that installs the role.
func (ld *load) notInstalled(at value.Place, e NotFoundError, format string, args ...any) {
	e.text = fmt.Sprintf(format, args...) + `; run "` + e.Install + `"`
	ld.fail(at, "%w", &e)
}
