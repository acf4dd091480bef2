package recipes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// Host holds the ordered tasks and the handlers of one host in one stage.
type Host struct {
	inventory.Host
	Work     []Work
	Handlers []*Handler // in the order of declaration
	Rolling  *Rolling   // see [Host.RollingUpdate]

	play       *Play           // nil if the host is not part of a play
	reported   map[string]bool // the errors that the play has, by text
	declared   []declaration
	frame      program.Frame              // nil unless it has tasks or handlers in YAML
	rollingAt  program.Caller             // of [Host.RollingUpdate]
	unfiltered []Work                     // nil unless a [Filter] has seen the work
	allStages  func() []program.HostStage // see [program.Part.Unfiltered]
	inPlay
	draft
}

// draft is the state of a host while work is added to it.
type draft struct {
	building  bool // the roles of its stage are running
	expanding bool // a function of [Host.After] is running
	varies    bool // the recipe is built once for each value of its parameters
	errs      []error
	index     workIndex

	// Of a function of [Host.After]:
	outerFrame program.Frame // that the host had before; may be nil
	fields     reuse.Tracker

	roles []Role // of the stage, while they are running

	// For the work that is being added:
	tags    []string
	section section
	stage   int    // its number
	place   string // starts the position in the names of results
	within  string // starts the names of conditions

	conditions      map[string]int // their names, each with the last number that a namesake has got
	steps, messages int
	flushes         []flushCall
}

// Work is a task with its limits and the handlers to notify if it changes the host. The
// tasks of a block are listed like any others. [Host.After] and [Host.Barrier] appear as a
// [Message].
type Work struct {
	Task   tasks.Task
	Notify []*Handler
	Limits Limits

	tags    [][]string // see [Work.tagSets]
	section section
	addedBy *branch // nil for the work of a build

	// At most one of these is set.
	options *options // from [Host.Task], or of a flush
	branch  *branch
	barrier bool

	debug  bool // from [Host.Debug]
	repeat bool // of an earlier task from [Host.Do]
	placed bool // a built-in role has added it under the line of its own caller

	followsResult bool // see [stepid.Step.FollowsResult]
	opaque        bool // see [isOpaque]
	wrapsUserMake bool // see [Work.hasUserMake] and [Deferred.revealed]

	caller   program.Caller
	inYAML   program.Caller // the user's call for a task in YAML or a module, whose caller is hrun
	harmless int32          // how many of the next tasks are known not to undo it
	parts    *[2]Work       // that were merged into it; may be nil
}

// shared reports whether the work is from [Host.Do], and may stand for several calls.
func (w Work) shared() bool {
	return w.options == nil && w.branch == nil && !w.barrier
}

func (w *Work) notify(handlers []*Handler) {
	for _, hd := range handlers {
		if hd != nil && !slices.Contains(w.Notify, hd) {
			w.Notify = append(w.Notify, hd)
		}
	}
}

// validator is a task that can check its fields without a host.
type validator interface{ Validate() error }

type inPlay = program.InPlay[*Play]

func newHost(in inventory.Host) *Host {
	h := &Host{Host: in}
	h.inPlay = program.NewInPlay(&h.play)
	return h
}

// AddError is like [Play.AddError], and adds the host's name to the error.
func (h *Host) AddError(err error) {
	if err == nil {
		return
	}
	if h.isClosed() {
		h.play.running.fail(h, err)
	}
	h.errs = append(h.errs, err)
}

func (h *Host) addErrorAt(caller program.Caller, err error) {
	h.AddError(&program.PlacedError{Caller: program.PlaceFor(h, caller), Err: err})
}

// Do appends tasks that describe the host's state, in order. Two roles can require the
// same thing: an identical state or check is added again only if the work between them may have
// changed it. An identical script runs at most once, and so does a change that no probe
// verifies, such as the start of a service.Service. A different task with the same name is a
// contradiction, and fails the build; for a sequence, use [Host.Task].
//
// The state of a whole file is not added again where it would discard the edits of that file in between,
// unless it restores the file: other work may have used the edits, and no further edit follows.
//
// Do compares a task only with the last one of that name, and only if both come from Do in the same
// stage, the same part of a block and the same function of [Host.After].
func (h *Host) Do(ts ...tasks.Task) {
	caller := program.CallSite()
	for _, t := range ts {
		h.add(Work{Task: t, caller: caller})
	}
}

// DoThen is like [Host.Do] for one task, which notifies the handlers if it changes the host.
func (h *Host) DoThen(t tasks.Task, notify ...*Handler) {
	caller := program.CallSite()
	if _, isDeferred := t.(Deferred); isDeferred && caller.Package() == factsPackage {
		caller = cmp.Or(program.UserSite(), caller) // the function of facts.Use is the user's, and so is its task
	}
	h.add(Work{Task: t, Notify: notify, caller: caller})
}

// add appends work, unless the host has it already.
func (h *Host) add(added Work) {
	t := added.Task
	if !h.accepts(t, added.caller) {
		return
	}
	h.noteDelegation(added)
	i := h.index.find(h.Work, t.String())
	if i < 0 || !h.Work[i].shared() || h.Work[i].section != h.section {
		h.append(added)
		return
	}
	w := &h.Work[i]
	one, ok := unified(w.Task, t)
	switch {
	case !ok:
		h.addErrorAt(added.caller, fmt.Errorf("two different tasks are called %q; to run one after the other, add them with Task instead of Do", t))
	case w.Limits != added.Limits:
		h.addErrorAt(added.caller, fmt.Errorf("%s is added twice with different limits", t))
	default:
		added.Task = one
		h.addAgain(i, added)
	}
}

// addAgain takes work that the host last has at an index. Any of the earlier steps may be the one that
// makes the change, so they all get its handlers and tags.
func (h *Host) addAgain(last int, added Work) {
	title := added.Task.String()
	if h.isClosed() && len(added.Notify) > 0 {
		h.noteLost("a handler of " + title)
	}
	for i := last; i >= 0; i-- {
		w := &h.Work[i]
		if w.Task.String() != title {
			continue
		}
		w.Task = added.Task
		w.addTags(h.tags)
		w.notify(added.Notify)
		if !w.repeat {
			break
		}
	}
	if !h.needsRepeat(last) {
		h.warnOfDropped(last, added.caller)
		return
	}
	added.repeat = true
	added.Notify = h.Work[last].Notify
	h.append(added)
	if h.play != nil {
		program.OutlineOf(h.play.Context()).Repeats = true
	}
}

// accepts reports whether a task is valid, and records its errors.
func (h *Host) accepts(t tasks.Task, caller program.Caller) bool {
	if isNilTask(t) {
		h.addErrorAt(caller, errNilTask)
		return false
	}
	h.AddError(revealed(t)) // dropped later if the play has no secret
	if v, ok := t.(validator); ok {
		if err := v.Validate(); err != nil {
			h.addErrorAt(caller, fmt.Errorf("%s: %w", t, err))
			return false
		}
	}
	h.checkReuse(t, undelegated(t), caller)
	return true
}

func (h *Host) append(w Work) {
	w.followsResult = h.followsResult()
	if h.isClosed() && !w.debug {
		h.noteLost(w.Task.String())
	}
	if place := program.PlaceFor(h, 0); place != 0 {
		w.caller = place
		w.placed = true
	}
	h.noteFunction(w)
	h.noteLocalWork(w)
	w.opaque = isOpaque(w.Task)
	if deferred, ok := w.Task.(Deferred); ok {
		w.wrapsUserMake = w.hasUserMake()
		w.Task = deferred.revealed(h.play)
	}
	if flow, ok := w.Task.(program.Flow); ok && flow.Call != nil {
		w.inYAML = program.UserSite()
	}
	h.adoptCall(w)
	h.watchShared(w)
	if h.play != nil {
		if adding := program.BuildOf(h.play.Context()).Adding; adding != nil {
			adding(w.caller)
		}
	}
	if len(h.tags) > 0 {
		w.tags = [][]string{h.tags}
	}
	w.Notify, w.section = slices.Clone(w.Notify), h.section
	h.Work = append(h.Work, w)
}
