package lockout

import (
	"fmt"
	"time"
)

// Outcome is what is known of a host that has not been disarmed.
type Outcome int

// The outcomes.
const (
	Unknown Outcome = iota // it has not answered
	Undoing
	Partial // it has undone what it could
	Undone
)

// Error says that a host does not keep the changes of a run, or that hrun cannot tell.
type Error struct {
	Outcome Outcome
	Cause   error // why a new login has failed; nil if the lease has expired before one was tried
	After   error // why one fails even after the undo; may be nil
	Within  time.Duration
	Run     string
}

func (e *Error) Error() string {
	if e.Cause == nil {
		return fmt.Sprintf("hrun was out of contact for %s, %s", e.Within, e.consequence())
	}
	return fmt.Sprintf("a new login failed, %s (the first error: %v)", e.consequence(), e.Cause)
}

func (e *Error) consequence() string {
	done := "so the host has undone the run"
	switch e.Outcome {
	case Unknown:
		return fmt.Sprintf("and the host has not confirmed that it keeps the changes; it is set to undo the run %s after the last contact", e.Within)
	case Undoing:
		return "so the host is undoing the run; it has not reported the end"
	case Partial:
		done += " as far as it could"
	}
	if e.After != nil {
		return fmt.Sprintf("%s; a new login still fails: %v", done, e.After)
	}
	return done + "; a new login works again"
}

// Hint implements [tasks.Hinter].
func (e *Error) Hint() string {
	if e.Outcome < Partial || e.After != nil {
		return "if you cannot log in, use the host's console; the state and the output of the undo are in /var/lib/hrun/lockout/" + e.Run + "-*, or below the account's own state directory"
	}
	return "correct what keeps hrun out, and run again; if the run changes the port or the user on purpose, let a later task connect in the new way"
}
