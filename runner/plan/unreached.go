package plan

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// UnreachedError says that the run of a plan has ended without a failure, but has not reached
// some of the planned tasks. Its other changes were made.
type UnreachedError struct{ Tasks []Task }

func (e *UnreachedError) Error() string {
	var b strings.Builder
	b.WriteString("the run did not reach these planned tasks; plan again for any remaining work")
	for _, t := range e.Tasks {
		fmt.Fprintf(&b, "\n  %s: %s: %s", t.Host, t.Stage, report.Event{Task: t.Task}.Title())
	}
	return b.String()
}
