package converge

import (
	"cmp"
	"errors"
	"os/user"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// performer is a task whose program may do other things than its plan lists, and prints what it does.
type performer interface {
	Performed(planned tasks.Step, output string) tasks.Step
}

// innermost returns a task without its wrappers.
func innermost(t tasks.Task) tasks.Task {
	if outer, wraps := t.(interface{ Inner() tasks.Task }); wraps {
		return innermost(outer.Inner())
	}
	return t
}

func (p plan) event(r report.Result) report.Event {
	it := p.item
	e := report.Event{
		Kind: report.Task, Stage: it.stage, Host: it.owner.Name, ID: it.step.ID, Type: it.eventType(), Task: it.step.Title,
		Result: r, Found: p.change.Found, Err: p.err, Took: p.took,
	}
	e.Bridged = it.step.Bridged
	if it.step.Hidden || e.Bridged {
		if !onlyRefreshes(p.change) { // that reveals nothing, and decides whether the host is in sync
			e.Found = ""
		}
		return e
	}
	for i, s := range p.change.Steps {
		if t, is := innermost(it.task).(performer); is && r == report.Changed && !p.onlyRestored() {
			s = t.Performed(s, it.result.Stdout)
		}
		e.Steps = append(e.Steps, report.Step{Field: s.Field, Was: s.Was, Want: s.Want, Op: s.Operation(), Summary: s.Summary, Private: s.Private})
		if it.inPrivateDirectory && outlet.IsContent(s.Field, s.Was, s.Want) {
			e.Steps[i].Private = true
		}
		if s.Field == "packages" && s.Summary.Done == "" {
			e.Steps[i].Summary = reporttext.Packages(s.Was, s.Want)
		}
		if own := &e.Steps[i].Summary; strings.Contains(own.Done, runas.DefaultOwner) && it.account() != "" {
			named := strings.NewReplacer(runas.DefaultOwner, "owner "+it.account())
			own.Planned, own.Done = named.Replace(own.Planned), named.Replace(own.Done)
		}
		if it.step.Terse && outlet.IsContent(s.Field, s.Was, s.Want) {
			e.Steps[i].Was, e.Steps[i].Want = outlet.NotShown, outlet.Changed
		}
		if r == report.Planned && p.previews != nil {
			e.Steps[i].Expect = p.previews[i]
		}
	}
	p.addPaths(e.Steps)
	e.Edits = p.edits()
	return e
}

func (it *item) eventType() report.Type {
	switch {
	case it.endsUpdate():
		return report.TypeRollingUpdate
	case it.marker() != nil:
		return report.TypeHandler
	}
	return report.TypeTask
}

// report records, counts and emits the result of a task.
func (p plan) report(r report.Result) {
	it := p.item
	h := p.item.host
	if it.restored {
		return
	}
	it.verdict = p.verdict(r)
	h.conn.losses = 0
	it.remember()
	it.notePremise()
	it.trackMarkers(r)
	p.trackFailedNotifier(r)
	p.trackRepeats(r)
	h.fleet.readings.add(p)
	if r == report.Changed {
		h.fleet.restored.noteChanged(it)
		it.created = len(p.change.Steps) > 0 && p.change.Steps[0].Operation() == tasks.Create
	}
	failed := r == report.Failed || r == report.Rescued
	if !failed && (it.silent() || it.frames() || it.step.Kind == program.Barrier) {
		return
	}
	it.noteLocalTask(r)
	it.noteLocalRead(r)
	if p.change.Warning != "" && !it.step.Hidden {
		h.events.WarnOf(it.owner.Name, p.change.Warning)
	}
	if h.fleet.cfg.Check && r == report.OK {
		h.forecasts.lists.noteInSync(&p)
	}
	e := p.event(r)
	e.Tries = it.failures
	e.Spent = it.spent()
	if failed {
		e.Source = it.step.Caller.String()
	} else {
		e.Tries++
	}
	if h.fleet.cfg.Check {
		p.addCertainty(&e)
	}
	p.countAsOK(&e)
	explain(h, &e)
	if it.held != nil {
		if len(it.renews) > 0 && (r == report.Changed || r == report.Planned) { // the flow does not know of those
			it.noteNotified()
		}
		p.hold(e)
		return
	}
	if (len(e.Steps) > 0 || failed) && !it.owner.recovered() {
		it.owner.handlers.labelLeftover(&e, it.leftBehind())
	}
	if (r == report.Changed || r == report.Planned) && p.counts() {
		it.noteNotified()
	}
	e.Command = p.command(e)
	it.noteShownOutput(e)
	e.Unchecked = e.Result == report.OK && e.Found == pkglists.Unknown
	if e.Unchecked {
		it.owner.Outcome.counts.Unchecked++
	}
	if reporttext.IsProvisional(e) {
		it.owner.Outcome.counts.Provisional++
	}
	it.owner.Outcome.count(e.Result)
	h.events.Emit(e)
}

// addCertainty says in the event of a check how far its result can be relied on.
func (p *plan) addCertainty(e *report.Event) {
	it := p.item
	p.provisionalCause = new(p.uncertainty())
	e.Digest = p.digest()
	if tell := it.host.fleet.cfg.Delegated; tell != nil && e.Digest != "" && it.step.On != nil {
		tell(*e, it.host.events.Mask.Certain().Text(it.step.On.Name))
	}
	p.tellArguments(*e)
	e.Provisional = p.contingent || *p.provisionalCause != ""
	e.UsesResults = it.held == nil && it.marker() == nil && (it.dynamic || it.step.Branch != nil)
	resultIsUsed := it.step.Name != "" || len(it.step.Notify) > 0
	if it.held == nil && resultIsUsed && !it.unknown {
		it.owner.forecasts.relyOn(*p.provisionalCause)
	}
	e.Opaque = (e.Result == report.Planned || e.Result == report.Waiting) && p.opaque()
}

// countAsOK makes a result ok if its steps leave the host as it is: they have waited for
// something, or only maintain hrun's own records, such as that of a handler that is no
// longer needed. The event keeps the steps.
func (p plan) countAsOK(e *report.Event) {
	it := p.item
	if it.held != nil || !p.leavesHostAsIs(e.Result) { // a flow decides that for its own steps
		return
	}
	e.Result = report.OK
	it.owner.Outcome.discounted++
	if it.resumed { // it may be all that the run does
		e.Found = "resumed from an earlier run"
	}
}

// leavesHostAsIs reports whether a result is planned or changed, but its steps do not count as a change.
func (p plan) leavesHostAsIs(r report.Result) bool {
	it := p.item
	if r != report.Planned && r != report.Changed {
		return false
	}
	obsoleteHandler := it.marker() != nil && p.from == program.Satisfied
	if obsoleteHandler || it.housekeeping() || !p.counts() {
		return true
	}
	if r == report.Planned {
		return p.needless()
	}
	onlyWaits := p.change.Waits && len(it.step.Notify) == 0
	return onlyWaits || it.endsUpdate()
}

// account returns the user that the item's scripts run as, or "" if that is not known.
func (it *item) account() string {
	switch c := it.host.inventory.Connection; {
	case it.delegation != nil:
		return ""
	case it.step.User != "":
		return it.step.User
	case c.Become.Enabled:
		return cmp.Or(c.Become.User, "root")
	case c.Kind == inventory.Local:
		return localUser()
	case connkind.Of(c.Kind).IgnoresUser:
		return ""
	default:
		return cmp.Or(c.Container.User, c.User)
	}
}

func localUser() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return ""
}

// verdict returns what later steps may know of the task. [item.failWith] adds the error.
func (p plan) verdict(r report.Result) verdict {
	v := verdict{reported: true, waited: p.change.Waits}
	output := p.item.output
	switch r {
	case report.OK:
		v.result = p.expected()
		return v
	case report.Skipped:
		v.result.Skipped = true
		return v
	case report.Waiting:
		v.differs = true
		v.unknown = true
	case report.Planned:
		v.differs = true
		v.unknown = p.change.Always && !p.onlyRestored() || p.item.step.IgnoreFailure && !p.item.exact
		v.result.Changed = p.counts()
	case report.Changed:
		v.result.Changed = p.counts()
	default:
		if seen := p.item.seen; output == nil && seen != nil && seen.Err != nil {
			output = seen
		}
	}
	if v.differs {
		v.before = p.from
	}
	if output != nil && (r != report.Changed || output.Err == nil) {
		v.result.Status, v.result.Stdout, v.result.Stderr = output.Status, launch.Printed(output.Stdout), launch.Printed(output.Stderr)
		v.result.Cut = output.Cut
	}
	return v
}

// explain adds the hint and the script output that belong to the event's error.
func explain(h *Host, e *report.Event) {
	if fault.Is[waitError](e.Err) {
		return
	}
	e.Hint = h.events.Hint(e.Err)
	if c := h.inventory.Connection; e.Hint == "" && !c.Become.Enabled && cmp.Or(c.Container.User, c.User) != "root" {
		e.Hint = fault.LoginUserHint(e.Err, h.events.Audience)
		if e.Hint != "" && e.Type == report.TypeHandler && !h.hasFlow() {
			e.Hint += `; this handler stays pending for the login user, so complete it with recipes.As("root", ACTION)`
		}
	}
	if script, ok := errors.AsType[*fault.ScriptError](e.Err); ok {
		e.Stdout, e.Stderr = script.Stdout, script.Stderr
	} else if drift, ok := errors.AsType[*fault.DriftError](e.Err); ok {
		e.Stdout, e.Stderr = drift.Stdout, drift.Stderr
	}
}

// reportInSync reports a task that has nothing left to do. It counts as changed if an
// earlier try has done the work.
func (p plan) reportInSync() {
	if started := p.item.started; started != nil {
		started.reportChanged(p.change.Found)
	} else if !p.item.reported {
		p.report(report.OK)
	}
}

// reportChanged reports a verified change, with the diff of the first try. A chain
// that ran past a failed task may have reported it already.
func (p plan) reportChanged(found string) {
	if started := p.item.started; started != nil {
		p.change = started.change
		p.from = started.from
	}
	p.change.Found = p.foundAfterChange(found)
	if !p.item.reported {
		p.report(report.Changed)
	}
}

// fail reports the task as failed, and returns the error that fails its host.
func (p plan) fail(err error) error {
	if p.err != nil { // its steps are only a guess
		p.change = tasks.Change{Found: p.change.Found}
	}
	p.err = err
	rescuable := isRescuable(err)
	result := report.Failed
	if rescuable && p.item.handled {
		result = report.Rescued
	}
	p.report(result)
	p.item.rescuable = rescuable
	return p.item.failWith(err)
}

// isRescuable reports whether a recipe may go on after a task's error.
func isRescuable(err error) bool {
	return !fault.Is[*fault.RefusedError](err) && !fault.Is[*fault.PanicError](err) && !unmet.Is(err)
}

// failWith makes err the result of an item that is reported, and returns it as a task's error.
func (it *item) failWith(err error) error {
	it.result.Err = it.taskError(err)
	it.owner.lastFailed = it
	return it.result.Err
}

// report and fail are for tasks that have no plan.
func (it *item) report(r report.Result, why error) { plan{item: it, err: why}.report(r) }
func (it *item) fail(err error) error              { return plan{item: it}.fail(err) }

func (it *item) taskError(err error) error {
	return it.host.events.Mask.Error(&fault.TaskError{Host: it.owner.Name, Stage: it.stage, Task: it.step.Title, Err: err})
}

func (it *item) progress(line string) {
	if it.quiet {
		line = ""
	}
	it.host.events.Progress(it.stage, it.owner.Name, it.step.Title, line)
}

func reportAll(items []*item, r report.Result, why error) {
	for _, it := range leaves(items) {
		it.report(r, why)
	}
}

// skip reports the items that have no result as skipped.
func skip(lists ...[]*item) {
	for _, it := range leaves(slices.Concat(lists...)) {
		switch o := &it.host.Outcome; {
		case it.reported:
		case o.heldBack():
			it.report(report.Skipped, o.err)
		default:
			it.report(report.Skipped, nil)
		}
	}
}

// reportUnchecked reports work outside the stages that a check has not looked at. The event names that work.
func reportUnchecked(h *Host, e report.Event, why string) {
	e.Kind = report.Task
	e.Host = h.Name
	e.Result = report.Skipped
	e.Unchecked = true
	e.Found = "not checked: " + why
	h.Outcome.counts.Unchecked++
	h.Outcome.count(e.Result)
	h.events.Emit(e)
}
