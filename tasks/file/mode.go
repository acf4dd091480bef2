package file

import (
	"fmt"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
)

// octal returns the mode as stat(1) prints it.
func octal(m fs.FileMode) string { return mode.Octal(m) }

// NoAccess is the mode 0000, for the tasks that take a Mode of 0 for their default.
const NoAccess = fs.ModeExclusive

func checkMode(m fs.FileMode) error {
	if m == NoAccess {
		return nil
	}
	return mode.Check(m)
}

var ownerForm = lazyregexp.New(`^(-|[^:\s-][^:\s]*):(-|[^:\s-][^:\s]*)$`)

func checkOwner(owner string) error {
	if owner != "" && !ownerForm().MatchString(owner) {
		return fmt.Errorf("owner %q is not of the form user:group", owner)
	}
	return nil
}
