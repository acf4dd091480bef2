package fault

import (
	"context"
	"fmt"
	"time"
)

// TimeoutError says that a script ran too long. Unless Running is set, its process
// group was killed on the host.
type TimeoutError struct {
	What  string // "probe", "remedy", "preview" or "rank", or "script" if it is not part of a task
	Limit time.Duration
	Line  string // its last line of output, shortened if very long; empty if all output is reported elsewhere

	Running bool // it could not be killed, and may still be running
}

func (e *TimeoutError) Error() string {
	s := fmt.Sprintf("%s timed out after %s", scriptName(e.What), e.Limit)
	if e.Running {
		s = fmt.Sprintf("%s timed out after %s, could not be killed, and may still be running", scriptName(e.What), e.Limit)
	}
	if e.Line != "" {
		s += "; last output: " + e.Line
	}
	return s
}

func (e *TimeoutError) hint(a Audience) string {
	return fmt.Sprintf("find out what it is waiting for, or allow more time with %s (%s for facts) or the task's limits in the recipe",
		a.Setting("--task-timeout", "Options.TaskTimeout"), a.Setting("--fact-timeout", "Options.FactTimeout"))
}

func (e *TimeoutError) masked(m Masker) error {
	return &TimeoutError{What: e.What, Limit: e.Limit, Line: m.Text(e.Line), Running: e.Running}
}

func (e *TimeoutError) severity() severity { return failed }

// Within returns a context for something that a host must answer within d. Its
// cause says so in words, and matches [context.DeadlineExceeded].
func Within(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, d, &slowError{d})
}

type slowError struct{ within time.Duration }

func (e *slowError) Error() string          { return fmt.Sprintf("no answer within %s", e.within) }
func (e *slowError) Is(target error) bool   { return target == context.DeadlineExceeded }
func (e *slowError) hint(a Audience) string { return slowHint(a) }

// SilentError says that a login succeeded, but the shell never responded.
type SilentError struct{ Within time.Duration }

func (e *SilentError) Error() string {
	return fmt.Sprintf("the login succeeded, but the shell did not respond within %s", e.Within)
}

func (e *SilentError) hint(a Audience) string { return slowHint(a) }

// StalledError says that a shell stopped responding while it was not running a script.
type StalledError struct {
	Within time.Duration
	Doing  string // such as "taking its lock"; may be empty
}

func (e *StalledError) Error() string {
	s := fmt.Sprintf("the host stopped responding for %s", e.Within)
	if e.Doing != "" {
		s += " while " + e.Doing
	}
	return s
}

func (e *StalledError) hint(a Audience) string {
	return "check the host for high load, and for a hung disk or network file system, above all that of its state directory; " +
		a.Setting("--timeout", "Options.DialTimeout") + " allows more time"
}

func slowHint(a Audience) string {
	return "check the host for high load, a hung disk, or something that blocks sudo or the login shell; " +
		a.Setting("--timeout", "Options.DialTimeout") + " allows more time"
}

// Canceled returns the context's error, which is nil while the context is live. If
// the context has a cause of its own, the error wraps that too.
func Canceled(ctx context.Context) error {
	err := ctx.Err()
	if cause := context.Cause(ctx); err != nil && cause != err {
		return &CanceledError{err, cause}
	}
	return err
}

// CanceledError is the error of a context with a cause. The cause may be the error of
// another run, so it says nothing about the hosts of this one.
type CanceledError struct{ err, cause error }

func (e *CanceledError) Error() string      { return fmt.Sprintf("%v: %v", e.err, e.cause) }
func (e *CanceledError) severity() severity { return unrelated }

// Is reports whether target is the context's error.
func (e *CanceledError) Is(target error) bool { return target == e.err }

// Unwrap returns the cause.
func (e *CanceledError) Unwrap() error { return e.cause }
