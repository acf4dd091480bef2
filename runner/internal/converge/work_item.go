package converge

import (
	"cmp"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// item is one step of a host, and what is known about it.
//
// Only the goroutine that works on its host writes it; a delegated task has one item on each of its two hosts.
// After a takeover, worker_recovery.go and worker_replay.go fill it in from the journal.
type item struct {
	// Set when it is made and listed. Only [Host.matchMarkers] replaces the step, or a marker in notify. Later, a branch sets
	// quiet, mayBeSecret and resultUsed on its source, and [delegation.updateRemote] copies them. An [Update] shortens notify,
	// and [item.renewHandlers] extends it.
	step *program.Step
	scope
	host                 *Host       // that it runs on
	owner                *Host       // that its results are reported for
	delegation           *delegation // nil except on the owner of a delegated task
	id                   int         // its index in host.items; only tasks and handlers are listed there
	when                 *item       // the marker that must be pending for the task to run; may be nil
	body, rescue, always []*item     // the parts of a block
	quiet                bool        // its output is not shown as progress, since a branch may yet declare that secret
	mayBeSecret          bool        // nor with its result, since the source of that branch makes a secret

	// Replaced when the task is built anew, as by [item.resolve] and [delegation.updateRemote]:
	task           tasks.Task // the step's task or, once a query is resolved, the one that it has built
	revision       int        // see [session.Probe]
	changingSource string     // check mode: a host that the task was built from, and that has planned changes
	queries        int        // how often [resolveAll] has asked for it
	beforeDrain    tasks.Task // that its query has built when its rolling update was probed; may be nil
	answered       int        // how many hosts had an answer when its query last built a task

	// Set by the branch, the [inspection] or the [Update] that it belongs to:
	expansion        *expansion // the work of a branch; nil until it is expanded
	independent      bool       // it is evaluated even if others fail, as in a read-only stage
	sum              string     // see [Host.sumBranch]
	resumed          bool       // it ends a rolling update that an earlier run began
	onlyHousekeeping bool       // it ends a rolling update whose work is all housekeeping

	precedesCause   *bool       // nil until [item.waitsForCause] has decided; [chainBuilder.replan] may revoke that
	workAhead       pendingWork // see [item.pendingWorkAhead]
	renews          []string    // the handlers that [item.renewHandlers] has added to notify
	precedesUndrain bool        // see [Update.takeWaitingHandlers]
	inFormerAccount bool        // see [Host.leaveAccount]

	// Written by [observations]. The lookahead and the [probeIndex] only copy one, or give an empty one to
	// an item without a probe.
	seen   *session.Result // the last observation, valid or not; may be nil
	seenAt int64           // the time of the observation; see [observations]

	// Set in check mode: the first by the host's first probe, the others as the forecast takes it in.
	unsupported        error // why the host can never run this handler
	expected           bool  // [Host.expectedFiles] has returned its resources
	exact              bool  // the forecast has the whole result of its change
	makesPending       bool  // its change makes the host pending
	inPrivateDirectory bool  // only the owner may enter the directory of the file that it writes

	// Its tries so far, written by the [chain] as results arrive, and by whatever retries it or gives it up:
	stale      int             // failed guards in a row
	declines   int             // see [chain.noteDeclined]
	failures   int             // failed tries
	applied    time.Duration   // the time of the apply scripts of all tries
	lastErr    error           // the error of the last failed try
	started    *plan           // the first change that was started and did not complete
	mayHaveRun bool            // its apply script has run, or was sent in a round trip that broke
	rebooted   bool            // its change has rebooted the host
	output     *session.Result // the result of its last apply script, if that failed or always runs

	// Only for the steps of a flow, written by its [driver] and the lookahead:
	held         *held          // takes its result, instead of the reporter
	key          *probeKey      // caches [item.probeKey]
	edit         *program.Edit  // describes its change, if that is part of a chain
	reply        *program.Reply // the reply that its chain expects of it; see lookahead_replies.go
	speculative  bool           // it only runs if the earlier links have given their expected replies
	early        bool           // it has joined a chain before the flow has reached it
	discarded    bool           // its result from a chain does not count, because a source has changed; see lookahead_sources.go
	fromOutdated bool           // its plan rests on an outdated observation; see lookahead_outdated.go

	// Set when it ends: by [plan.report] for a task, and otherwise by the code of the flow, block or barrier.
	// [item.delegate] copies it from the other host. The lookahead, an [inspection] and an [Update] also set reported.
	verdict
	enteredRescue bool // the body of its block has failed
	restored      bool // it has its verdict from an earlier worker
	flushed       bool // it is a call, and has reached a flush of the handlers
	created       bool // its change has made something that did not exist
}

// scope is what an item inherits from the work around it.
type scope struct {
	stage      string
	namesakes  int // see [Host.Add]
	notify     []program.Marker
	lazy       bool // not worth probing ahead of time
	inBlock    bool
	handled    bool // a failure is ignored, or a block recovers from it
	cleansUp   bool // it is in the Rescue or Always of a block
	final      bool // its recipe is not to be undone
	resultUsed bool // the recipe may read its result
	dynamic    bool // it is added while hosts are at work
	rolls      bool // it is part of a rolling update

	ofFlow *program.Step // that has added it; may be nil
}

// verdict is how an item has turned out.
type verdict struct {
	reported  bool
	differs   bool // check mode: it is planned or waiting
	unknown   bool // check mode: its result depends on a change that is only planned
	waited    bool // its task only waits, as a health check does
	rescuable bool // if it has failed: the recipe may go on
	result    program.Result
	before    string // if it differs: the output of the probe that it was planned from
}

// add gives the host more steps.
func (h *Host) add(steps []*program.Step, in scope) (items []*item) {
	for _, s := range steps {
		it := h.newItem(s, in)
		h.matchMarkers(it)
		items = append(items, it)
		if s.If != nil {
			in := in
			in.notify = nil
			it.when = h.newItem(s.If, in)
			h.matchMarkers(it.when)
			items = append(items, it.when)
		}
	}
	return items
}

func (h *Host) newItem(s *program.Step, in scope) *item {
	it := &item{step: s, scope: in, task: s.Task, host: h, owner: h}
	it.notify = slices.Concat(s.Notify, in.notify)
	it.resultUsed = s.Name != "" && h.fleet.keepsResults
	it.final = in.final || s.Final
	it.handled = in.handled || s.IgnoreFailure
	switch s.Kind {
	case program.Try:
		h.addBlock(it, in)
	case program.After:
		h.pauses = true
		if source := it.source(); source != nil {
			source.quiet = true
			source.mayBeSecret = source.mayBeSecret || s.Branch.MayConceal
			source.resultUsed = true
		}
	case program.Barrier:
		h.pauses = true
	case program.Stream:
		h.addFlow(it)
	default:
		h.addTask(it)
	}
	it.restore()
	return it
}

func (h *Host) addBlock(it *item, in scope) {
	b := it.step.Block
	in.inBlock = true
	body := in
	rescue := in
	always := in
	body.handled = in.handled || b.Recovers
	rescue.lazy = true
	rescue.cleansUp = true
	always.cleansUp = true
	it.body = h.add(b.Body, body)
	it.rescue = h.add(b.Rescue, rescue)
	it.always = h.add(b.Always, always)
	for _, marker := range conditions(it.rescue) {
		marker.lazy = in.lazy
		h.eager = h.eager || !in.lazy && !in.dynamic
	}
}

func (h *Host) addTask(it *item) {
	h.list(it)
	if name := it.step.Name; name != "" {
		h.named[name] = it
	}
	if it.step.On != nil {
		h.addDelegation(it)
	}
	if q := it.step.Query; q != nil {
		it.lazy = it.lazy || h.unless(q) == nil || it.delegation != nil
		if !it.dynamic {
			for _, from := range q.From {
				h.fleet.Host(from)
			}
		}
	}
	h.eager = h.eager || !it.lazy && !it.dynamic
}

// list gives an item the ID by which the host's shell knows its probe.
func (h *Host) list(it *item) {
	it.id = len(h.items)
	h.items = append(h.items, it)
}

// directs reports whether the item only directs the flow, and has no task.
func (it *item) directs() bool {
	return it.step.Kind != program.Task && it.step.Kind != program.Handler
}

// deferred reports whether the task still has to be built from what hosts print.
func (it *item) deferred() bool { return it.task == nil && it.step.Query != nil }

// shortcut returns the Unless of a task that is still deferred, or nil.
func (it *item) shortcut() tasks.Task {
	if !it.deferred() || it.step.On != nil {
		return nil
	}
	return it.host.unless(it.step.Query)
}

// joint marks an Unless that proves nothing unless it is in sync on all queried hosts.
type joint interface{ Joint() }

// unless returns the query's Unless, or nil if that is joint and the limit leaves a host out.
func (h *Host) unless(q *program.Query) tasks.Task {
	if _, ok := q.Unless.(joint); ok {
		for _, from := range q.From {
			if !h.fleet.Selected(from.Name) {
				return nil
			}
		}
	}
	return q.Unless
}

// probesHere reports whether the task can be probed on the item's host: it is built, and not delegated.
func (it *item) probesHere() bool { return it.task != nil && it.delegation == nil }

// probed reports whether the item has an observation, valid or not, whose probe has succeeded.
func (it *item) probed() bool { return it.seen != nil && it.seen.Err == nil }

// marker returns the marker whose work the item does, or nil.
func (it *item) marker() *program.Marker { return it.step.Marker }

// endsUpdate reports whether the item is the marker of a rolling update.
func (it *item) endsUpdate() bool { return it.marker() != nil && it.marker().IsUpdate() }

// silent reports whether the item is hrun's own record of a condition, which users see
// only if something is wrong with it.
func (it *item) silent() bool { return it.marker() != nil && it.marker().IsCondition() }

// contained reports whether the recipe has a say in what follows if the item fails.
func (it *item) contained() bool { return it.inBlock || it.step.IgnoreFailure }

func (it *item) timeout() time.Duration {
	return cmp.Or(it.step.Timeout, it.host.fleet.cfg.TaskTimeout)
}

func (it *item) tries() int { return max(cmp.Or(it.step.Attempts, it.host.fleet.cfg.Tries), 1) }

// backoff returns the pause before the next try. It doubles up to a minute.
func (it *item) backoff() time.Duration {
	pause := cmp.Or(it.step.Delay, time.Second)
	for n := it.failures; n > 1 && pause < time.Minute; n-- {
		pause = min(2*pause, time.Minute)
	}
	return pause
}

// leaves returns the steps that run if none fails, as far as results are known. A branch
// stands for itself until then.
func leaves(items []*item) (all []*item) {
	for _, it := range items {
		switch {
		case it.step.Kind == program.Try:
			all = slices.Concat(all, leaves(it.body), leaves(it.always))
		case it.expansion != nil && it.expansion.taken:
			all = append(all, leaves(it.expansion.items)...)
		default:
			all = append(all, it)
		}
	}
	return all
}

// descendants returns the items with all that they contain, whether or not it will run.
func descendants(items []*item) (all []*item) {
	for _, it := range items {
		all = append(append(all, it), descendants(slices.Concat(it.body, it.rescue, it.always))...)
		if it.expansion != nil {
			all = append(all, descendants(it.expansion.items)...)
		}
	}
	return all
}

// conditions returns the markers of the conditional tasks in a rescue. They have to be
// removed even if the rescue is not needed.
func conditions(rescue []*item) []*item {
	return slices.DeleteFunc(descendants(rescue), func(it *item) bool { return !it.silent() })
}
