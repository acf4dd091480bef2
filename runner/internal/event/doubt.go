package event

import "github.com/hrun-dev/hrun/internal/diag/warning"

// doubtError is a warning that the inventory has made an error; see [warning.Refused].
type doubtError struct {
	name warning.Name
	text string
}

func (e *doubtError) Error() string {
	return "the warning " + string(e.name) + " is an error with " + warning.StrictVariable + ": " + e.text
}

// RefusalOf is like [Emitter.Refusal], for warnings that are not reported.
func RefusalOf(warnings []string, refused func(warning.Name) bool) error {
	unreported := Emitter{Refused: refused}
	unreported.Warn(warnings...)
	return unreported.Refusal()
}
