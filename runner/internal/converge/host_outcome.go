package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Outcome is how a host has fared so far.
type Outcome struct {
	counts     report.Counts
	err        error                  // why it does no more work
	findings   []error                // failed tasks of read-only stages
	later      []error                // further failures, in a rescue or a rollback
	unreached  bool                   // it was never reached, so nothing was started there
	tolerated  bool                   // it was never reached, and the recipe allows that
	discounted int                    // tasks that had steps, but count as ok
	absent     *fault.NotCreatedError // check mode: a stage would create it first
}

// Unreached reports whether the host failed before anything was started there.
func (o *Outcome) Unreached() bool { return o.unreached }

// Locked reports whether the host failed because another run holds its lock.
func (o *Outcome) Locked() bool { return o.counts.Locked }

// Absent reports, in check mode, whether a stage would have to create the host.
func (o *Outcome) Absent() bool { return o.absent != nil }

// Broken reports whether the host itself has failed, as opposed to being held back
// by another host or being allowed to be unreachable.
func (o *Outcome) Broken() bool { return o.err != nil && !o.tolerated && !o.heldBack() }

func (o *Outcome) heldBack() bool {
	return fault.Is[*fault.StoppedError](o.err) || fault.Is[*fault.NotCreatedError](o.err)
}

// Problems counts the host's own failures.
func (o *Outcome) Problems() int {
	if o.Broken() {
		return len(o.findings) + len(o.later) + 1
	}
	return len(o.findings) + len(o.later)
}

// Differences counts the tasks that were not in the desired state.
func (o *Outcome) Differences() int {
	return o.counts.Planned + o.counts.Waiting + o.counts.Changed + o.counts.Failed + o.discounted
}

// changing reports, in check mode, whether the host would change.
func (o *Outcome) changing() bool { return o.counts.Planned+o.counts.Waiting > 0 }

// Errors returns the host's share of the run's error.
func (o *Outcome) Errors() []error {
	switch {
	case o.tolerated:
		return nil
	case o.err == nil || slices.Contains(o.findings, o.err):
		return o.findings
	}
	return slices.Concat(o.findings, []error{o.err}, o.later)
}

// HoldBack makes the host skip its remaining work, unless it has already failed.
func (o *Outcome) HoldBack(why error) {
	if o.err == nil {
		o.err = why
	}
}

// clear counts the host's failures as rescued. One that is locked or held back stays so.
func (o *Outcome) clear() {
	if o.Locked() || o.heldBack() || len(o.findings) > 0 {
		return
	}
	o.err = nil
	o.later = nil
	o.unreached = false
	o.tolerated = false
	o.counts.Rescued = o.counts.Rescued + o.counts.Failed
	o.counts.Failed = 0
	o.counts.Unreachable = false
	o.counts.BecomeFailed = false
	o.counts.Rollback = ""
}

// EnforceFindings fails the host if a read-only stage has found a problem.
func (o *Outcome) EnforceFindings() {
	if o.err == nil && len(o.findings) > 0 {
		o.err = o.findings[0]
	}
}

func (o *Outcome) count(r report.Result) {
	switch c := &o.counts; r {
	case report.OK:
		c.OK++
	case report.Planned:
		c.Planned++
	case report.Changed:
		c.Changed++
	case report.Waiting:
		c.Waiting++
	case report.Failed:
		c.Failed++
	case report.Rescued:
		c.Rescued++
	case report.Skipped:
		c.Skipped++
	}
}
