package recipes

import (
	"errors"
	"time"
)

// Limits holds the timeout and the retries of a task, as [Step.Timeout] and [Step.Retry]
// set them. A zero field uses the run's default.
type Limits struct {
	// Timeout limits each execution of the task's probe or apply script. On
	// timeout, hrun kills the script's processes on the host, and the attempt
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
		return errors.New("timeout and retries: values must not be negative")
	}
	return nil
}
