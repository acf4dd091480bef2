package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner"
)

// lockedOut returns the last line of a run that did not get a lock, or "". The report has
// the details, but the recap and warnings may have pushed them off the screen.
func lockedOut(err error) string {
	var hosts []string
	for _, e := range flatten(err) {
		if locked, ok := errors.AsType[*runner.LockedError](e); ok && !slices.Contains(hosts, locked.Host) {
			hosts = append(hosts, locked.Host)
		}
	}
	if hosts == nil {
		return ""
	}
	return "another run holds the lock of " + strings.Join(hosts, ", ") + "; run again when it has ended, or wait for it with --lock-wait"
}
