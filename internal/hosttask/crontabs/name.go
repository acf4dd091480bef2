package crontabs

import (
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var fileName = lazyregexp.New(`^[A-Za-z0-9_-]+$`)

// NameWarning returns a warning if Debian's cron would ignore a file in /etc/cron.d with
// that name, and otherwise "".
func NameWarning(file string) string {
	name := path.Base(file)
	if fileName().MatchString(name) {
		return ""
	}
	return fmt.Sprintf("cron may ignore a file named %q; use only letters, digits, _ and - in the name", name)
}
