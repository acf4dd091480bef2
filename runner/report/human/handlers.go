package human

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// possibleHandlers are those that a check has listed because they may be notified. It reports such a
// handler at every flush, which would read like as many restarts.
type possibleHandlers struct {
	listed  map[[3]string]bool // by host, stage and title
	omitted bool               // a waiting result was left out
}

// add takes note of an event, and reports whether it only repeats that a handler may run.
func (p *possibleHandlers) add(e report.Event) (repeats bool) {
	if !reporttext.IsRecipeHandler(e) {
		return false
	}
	key := [3]string{e.Host, e.Stage, e.Title()}
	repeats = p.listed[key]
	if !reporttext.MayBeNotified(e) {
		return repeats && routine(e) && reporttext.IsProvisional(e)
	}
	if p.listed == nil {
		p.listed = map[[3]string]bool{}
	}
	p.listed[key] = true
	p.omitted = p.omitted || repeats
	return repeats
}

// withCondition says of a handler that may be notified that it need not run at all.
func withCondition(e report.Event) report.Event {
	if reporttext.MayBeNotified(e) {
		e.Err = fmt.Errorf("%s %s", reporttext.OnlyIfNotified, reporttext.Cause(e))
	}
	return e
}
