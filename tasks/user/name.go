package user

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// nameForm matches names that useradd(8) accepts on both Debian and RHEL, and
// that are safe in scripts and colon-separated files.
var nameForm = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_.-]{0,30}[A-Za-z0-9_.$-]?$`)

func checkName(kind, name string) error {
	if !nameForm().MatchString(name) {
		return fmt.Errorf("%q is not a valid %s name: want at most 32 letters, digits, _, . and -", name, kind)
	}
	return nil
}

// maxID is the largest user or group id: 4294967295 means "none".
const maxID = 1<<32 - 2

func checkID(id int64) error {
	if id < 0 || id > maxID {
		return fmt.Errorf("id %d is not between 1 and %d", id, int64(maxID))
	}
	return nil
}
