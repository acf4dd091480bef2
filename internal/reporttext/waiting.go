package reporttext

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// DependsOnResult starts the reason of a task that waits for the result of another.
const DependsOnResult = "it depends on the result of"

// OnlyIfNotified precedes the reason why a handler waits, if nothing is known to notify it.
const OnlyIfNotified = "runs only if notified;"

// MayBeNotified reports whether the event is of a recipe's handler that nothing is known to notify,
// but that work which the check cannot see yet may. It goes by the reason, since plans and the history
// keep only its text.
func MayBeNotified(e report.Event) bool {
	return IsRecipeHandler(e) && e.Result == report.Waiting && e.Err != nil && strings.HasPrefix(Cause(e), DependsOnResult)
}

// IsRecipeHandler reports whether the event is the result of a Go recipe's handler. Only its name can
// tell if it has no type.
func IsRecipeHandler(e report.Event) bool {
	if e.Kind != report.Task {
		return false
	}
	return e.Type == report.TypeHandler && !e.Playbook || e.Type == "" && strings.HasPrefix(e.Task, "handler ")
}

// Heading returns the name of the event's stage as it is shown to people. The stages that wait for a
// result or a local file are reported in the stage of the facts, which JSON and saved plans depend on.
func Heading(e report.Event) string {
	standsForRest := e.ID == program.RestOfPlay || e.ID == program.RestOfHost
	if e.Stage == "facts" && standsForRest && strings.HasPrefix(e.Task, "stages ") {
		return "later stages"
	}
	return e.Stage
}
