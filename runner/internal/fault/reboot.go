package fault

import (
	"fmt"
	"time"
)

// RebootOutcome says how far a reboot got.
type RebootOutcome string

// The ways in which a reboot fails.
const (
	NeverDown RebootOutcome = "it has not gone down"
	NeverBack RebootOutcome = "it has gone down and not come back"
	SameBoot  RebootOutcome = "it was away and came back without a reboot: its boot id is the same"
	OtherHost RebootOutcome = "what came back shows another host key"
)

// RebootError says that a host did not complete a reboot.
type RebootError struct {
	Outcome RebootOutcome
	Within  time.Duration // how long the run waited
	Err     error         // why the last attempt to connect failed; may be nil
}

func (e *RebootError) Error() string {
	var s string
	switch e.Outcome {
	case NeverDown:
		s = fmt.Sprintf("the host did not shut down within %s", e.Within)
	case SameBoot:
		s = "the host came back without rebooting: its boot ID is unchanged"
	case OtherHost:
		s = "the host came back from the reboot with a different host key"
	default:
		s = fmt.Sprintf("the host went down and did not come back within %s", e.Within)
	}
	if e.Err != nil {
		s += fmt.Sprintf(": %v", e.Err)
	}
	return s
}

// Unwrap returns the cause.
func (e *RebootError) Unwrap() error { return e.Err }

func (e *RebootError) hint(Audience) string {
	switch e.Outcome {
	case NeverDown:
		return "find out what blocks the shutdown: systemctl list-jobs, systemd-inhibit --list"
	case OtherHost:
		return "check whether another machine has the address now, or whether the host generates a new key at every boot"
	}
	return "check the host's console, and run again once it is back"
}

func (e *RebootError) masked(m Masker) error {
	return &RebootError{Outcome: e.Outcome, Within: e.Within, Err: Masked(e.Err, m)}
}
