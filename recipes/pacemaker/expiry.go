package pacemaker

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/tasks/cib"
)

// failureTimeout is the default for resources whose failures rarely go away by themselves.
const failureTimeout = 5 * time.Minute

// expiring adds the meta attribute that makes pacemaker forget a resource's failures.
// Without it, they add up until the resource may run on no node.
func expiring(meta cib.Values, after time.Duration) cib.Values {
	if after > 0 {
		meta["failure-timeout"] = fmt.Sprintf("%ds", after/time.Second)
	}
	return meta
}

func checkExpiry(timeouts ...time.Duration) error {
	for _, t := range timeouts {
		if t > 0 && t%time.Second != 0 {
			return fmt.Errorf("failure timeout %v: want whole seconds", t)
		}
	}
	return nil
}
