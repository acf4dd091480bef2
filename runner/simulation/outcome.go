package simulation

import (
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Outcome says why a task was not simply applied, in a few words that suit golden files:
// they leave out what the event's steps show. It is empty if the event has no error.
func Outcome(e report.Event) string {
	if e.Err == nil {
		return ""
	}
	why := e.Err.Error()
	switch err := e.Err.(type) {
	case *fault.StoppedError:
		return "stopped: too many hosts have failed"
	case *fault.UnmadeError:
		if err.Failed {
			why = "it was not made: the stage " + err.Stage + " has failed"
		}
	case *fault.DriftError:
		why = "after its remedy, " + err.Left.Steps[0].Field + " is still not as wanted"
	case *fault.DifferentError:
		if why = "it is not as described"; err.Owed {
			why = "it is owed"
		}
	}
	return string(e.Result) + ": " + why
}
