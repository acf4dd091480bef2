package file

import (
	"fmt"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
)

// octal returns the mode as stat(1) prints it.
func octal(m fs.FileMode) string { return mode.Octal(m) }

func checkMode(m fs.FileMode) error { return mode.Check(m) }

var ownerForm = lazyregexp.New(`^(-|[^:\s-][^:\s]*):(-|[^:\s-][^:\s]*)$`)

func checkOwner(owner string) error {
	if owner != "" && !ownerForm().MatchString(owner) {
		return fmt.Errorf("owner %q is not of the form user:group", owner)
	}
	return nil
}
