package recipes

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Programs find these types in a play, so the package still uses them.
type (
	handlerTask = Debt
	segment     = Segment
	part        = Part
)

// Late is a task that is built during the run.
//
// Deprecated: Use [Deferred].
type Late = Deferred

// Made is what a deferred task builds.
//
// Deprecated: Use [Resolved].
type Made = Resolved

// Operator returns the machine that runs hrun.
//
// Deprecated: Use [ControlNode].
func Operator(inv *inventory.Inventory) inventory.Host { return ControlNode(inv) }

// TakeTurns runs the stage as a rolling update.
//
// Deprecated: Use [Host.RollingUpdate].
func (h *Host) TakeTurns(r *Rolling) {
	h.RollingUpdate(r)
	h.rollingAt = program.CallSite()
}

// Fault records an error in the recipe.
//
// Deprecated: Use [Play.AddError].
func (p *Play) Fault(err error) { p.AddError(err) }

// Fault records an error in a role.
//
// Deprecated: Use [Host.AddError].
func (h *Host) Fault(err error) { h.AddError(err) }

// Said reports whether the size is set.
//
// Deprecated: Use [Size.IsSet].
func (s Size) Said() bool { return s.IsSet() }

// Said reports whether the policy is set.
//
// Deprecated: Use [Unreachable.IsSet].
func (u Unreachable) Said() bool { return u.IsSet() }

// ReadOnly reports whether the stage never changes a host; see [Play.StageReadOnly].
func (s *Stage) ReadOnly() bool { return s.Survey }

// SetReadOnly turns a stage into a read-only one, or back. Applied to the stages of another
// recipe, it detects drift.
func (s *Stage) SetReadOnly(readOnly bool) { s.Survey = readOnly }

// DoOn is like [Host.DoThen] for a task that runs on another host.
//
// Deprecated: Use [Host.Task] with [Step.On].
func (h *Host) DoOn(other inventory.Host, t tasks.Task, notify ...*Handler) {
	h.add(Work{Task: Delegated{other, t}, Notify: notify, caller: program.CallSite()})
}

// DoWithin is like [Host.DoThen], with limits for this task. If two roles add the same
// task, they must use the same limits.
//
// Deprecated: Use [Host.Task] with [Step.Timeout] and [Step.Retry].
func (h *Host) DoWithin(l Limits, t tasks.Task, notify ...*Handler) {
	h.addWithin(Work{Task: t, Notify: notify, Limits: l, caller: program.CallSite()})
}

func (h *Host) addWithin(w Work) {
	if err := w.Limits.validate(); err != nil {
		h.AddError(fmt.Errorf("%s: %w", w.Task, err))
		return
	}
	h.add(w)
}

// Tag returns a view of the host that tags the tasks added through it.
//
// Deprecated: Use [Host.Task] with [Step.Tags], or [Tagged].
func (h *Host) Tag(tags ...string) TaggedHost {
	h.AddError(checkTags(tags))
	return TaggedHost{h, tags}
}

// TaggedHost adds tagged tasks to a host.
//
// Deprecated: Use [Host.Task] with [Step.Tags], or [Tagged].
type TaggedHost struct {
	host *Host
	tags []string
}

// Do is [Host.Do] with the tags.
func (t TaggedHost) Do(ts ...tasks.Task) {
	caller := program.CallSite()
	for _, task := range ts {
		t.add(Work{Task: task, caller: caller})
	}
}

// DoThen is [Host.DoThen] with the tags.
func (t TaggedHost) DoThen(task tasks.Task, notify ...*Handler) {
	t.add(Work{Task: task, Notify: notify, caller: program.CallSite()})
}

// DoOn is [Host.DoOn] with the tags.
func (t TaggedHost) DoOn(other inventory.Host, task tasks.Task, notify ...*Handler) {
	t.add(Work{Task: Delegated{other, task}, Notify: notify, caller: program.CallSite()})
}

// DoWithin is [Host.DoWithin] with the tags.
func (t TaggedHost) DoWithin(l Limits, task tasks.Task, notify ...*Handler) {
	t.add(Work{Task: task, Notify: notify, Limits: l, caller: program.CallSite()})
}

func (t TaggedHost) add(w Work) {
	defer t.host.tag(t.tags)()
	t.host.addWithin(w)
}

// Debt is the task that runs a pending handler. It is in sync if the handler is not pending.
//
// Deprecated: It is part of the engine; recipes use [Host.Handler] and [Host.Flush].
type Debt struct {
	Handler *Handler
	Flush   int // the flush that runs the handler, counted from 1; 0 is the end of the stage
}

// The probe output of a handler that is pending, not pending, and no longer needed.
//
// Deprecated: Use Pending, NotPending and Satisfied in package recipestest.
const (
	Owed      = program.Pending
	Free      = program.NotPending
	PaidSince = program.Satisfied
)

// String returns "handler NAME", with a suffix if the handler is flushed early.
// For the marker of an unfinished rolling update it returns "turn at NAME".
func (d Debt) String() string {
	switch name := d.Handler.marker().String(); {
	case d.Flush == 0 || d.IsTurn():
		return name
	case d.Flush == 1:
		return name + " (flushed early)"
	default:
		return fmt.Sprintf("%s (flushed early, %d)", name, d.Flush)
	}
}

// Probe prints [Free], [Owed] or [PaidSince].
func (d Debt) Probe() sh.Script { return d.Handler.marker().Probe() }

// Question implements [tasks.Questioner].
func (d Debt) Question() tasks.Question { return d.Handler.marker().Question() }

// Sample simulates a host on which the handler is not pending.
func (Debt) Sample() (before, after string) { return program.Marker{}.Sample() }

// Plan runs a pending handler and removes its marker.
func (d Debt) Plan(got string) (tasks.Change, error) { return d.Handler.marker().Plan(got) }

// IsTurn reports whether d ends a host's rolling update instead of running a handler.
func (d Debt) IsTurn() bool { return d.Handler.marker().IsUpdate() }

// File returns the name of the marker file, as [Pending] prints it.
func (d Debt) File() string { return d.Handler.marker().File() }

// Pending is a script that prints an identifier of a host's marker directory, its path,
// and the file names, one per line.
//
// Deprecated: It is part of the engine.
const Pending sh.Script = program.ListMarkers

// PendingHandler returns the display name of the handler that a marker file belongs to, or
// "" if the file name is invalid.
//
// Deprecated: It is part of the engine.
func PendingHandler(file string) string {
	if m, ok := program.MarkerOf(file); ok {
		return m.String()
	}
	return ""
}

// Owe wraps the script of a change so that it marks the handlers as pending. If the change
// fails and the script unchanged then succeeds, the new markers are removed.
//
// Deprecated: It is part of the engine; recipes use [Step.Notify].
func Owe(notify []*Handler, change, unchanged sh.Script) sh.Script {
	return program.MarkPending(markers(notify), change, unchanged)
}

// Program returns the stage's work in the form that the engine runs.
//
// Deprecated: It is part of the engine, and its types are internal.
func (s *Stage) Program() []program.Segment { return s.lower() }

// Segments splits the stage into segments, in execution order.
//
// Deprecated: It is part of the engine.
func (s *Stage) Segments() []Segment { return s.segments() }

// Segment is a part of a stage that every host finishes before any host starts the next
// part. A stage without rolling handlers is one segment.
//
// Deprecated: It is part of the engine.
type Segment struct {
	Name string           // name of the Rolling; empty if all hosts run at once
	Of   map[string]*Part // by host
}

// Part is one host's work in a segment.
//
// Deprecated: It is part of the engine.
type Part struct {
	Work []Work

	// These fields are set only in a rolling segment; see [Rolling]. Hosts that
	// serve no clients yet run only Work.
	Rolling             *Rolling
	Before, After, Gate []Work
	Passed              []Work // runs last, and clears the marker of the unfinished update; empty if there is only Work
}
