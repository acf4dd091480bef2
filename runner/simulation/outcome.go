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
	case *fault.NotCreatedError:
		if err.Failed {
			why = "it was not created: stage " + err.Stage + " failed"
		}
	case *fault.DriftError:
		why = "after applying it, " + err.Left.Steps[0].Field + " still differs"
	case *fault.DifferentError:
		why = "it differs from the recipe"
		if err.Owed {
			why = "it is pending"
		}
	}
	return string(e.Result) + ": " + why
}
