package wait

import (
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
)

// For returns a task that waits until c holds. within is the timeout; 0 means
// 60 s.
func For(c condition.Condition, within time.Duration) Until {
	u := Until{Name: c.String(), Holds: c.Look(), Within: within}
	if s, ok := c.(tasks.Secretive); ok {
		u.secrets = s.Secrets()
	}
	return u
}
