package recipes

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/tasks"
)

// Limits sets the timeout and the retries of a task. A zero field uses the
// run's default.
type Limits struct {
	// Timeout limits each execution of the task's probe or apply script. On
	// timeout, hrun kills the script's process group on the host, and the attempt
	// fails.
	Timeout time.Duration

	// Tries is the maximum number of attempts. An attempt fails if the probe fails,
	// if the apply script fails, times out or loses its connection, or if the state
	// still differs afterwards. Each retry probes and plans again.
	Tries int

	// Pause is the delay before the second attempt; 0 means 1 s. It doubles with
	// each attempt, up to a minute.
	Pause time.Duration
}

func (l Limits) validate() error {
	if l.Timeout < 0 || l.Tries < 0 || l.Pause < 0 {
		return fmt.Errorf("limits %+v: values must not be negative", l)
	}
	return nil
}

// DoWithin is like [Host.DoThen], with limits for this task. If two roles add
// the same task, they must use the same limits.
func (h *Host) DoWithin(l Limits, t tasks.Task, notify ...*Handler) {
	if err := l.validate(); err != nil {
		h.fault(fmt.Errorf("%s: %w", t, err))
		return
	}
	h.add(Work{Task: t, Notify: notify, Limits: l})
}
