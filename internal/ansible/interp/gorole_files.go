package interp

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/readcount"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
)

// A Go role reads local files when a host reaches it, and the run may then change them. So its code runs
// again after a change of the control node, and a later step fails if it would be built differently now.

// builtSteps is what the code of a role, or a function of Host.After, has added.
type builtSteps struct {
	stepList
	role    *builtRole
	branch  *takenBranch // nil for those of the role
	sampled bool         // it may use a value of an earlier branch, which a new build cannot repeat
	passed  int          // the length of [buildSteps.passed] as of the branch

	// If a new build would repeat a side effect of a branch, it is only made for a typed task that follows a script,
	// or by [builtSteps.compareDespiteEffects].
	hasEffects bool
	calledAt   int // [builtRole.changes] as of the branch
	creations  int // [builtRole.creations] as of the last new build
	scripts    int // [builtRole.scripts] as of the last new build

	compared int          // [builtRole.changes] as of the last new build
	latest   stepList     // from the last one that has succeeded
	buildErr error        // of the last one
	untested bool         // a step may have written a file since latest
	answers  vars.Renewal // of the last one

	unlisted   *program.Step // the first that has written a file since the last complete build; may be nil
	unlistedAt value.Place   // within that, if it is a branch

	spare  stepList // see [builtSteps.replaySpare]
	spared int      // [builtRole.changes] as of that

	suspect  stepid.Values // new in latest, perhaps only because of the clock or by chance
	stale    stepid.Values // those that further builds have confirmed
	scripted stepid.Values // those that were suspect after a step with [fileUse.anyFile]
	accepted stepid.Values // new because the role has counted, or removed a file

	indirect map[variableUse]bool // see [builtSteps.noteIndirectUses]
	clocked  map[string]bool      // the steps that have differed only by the clock, by [builtSteps.timelessKey]
}

func newBuiltSteps(list stepList, role *builtRole) *builtSteps {
	return &builtSteps{stepList: list, role: role, indirect: map[variableUse]bool{}, clocked: map[string]bool{}}
}

// builtRole is one use of a role on one host.
type builtRole struct {
	at    time.Time
	again func() (*GoWork, error) // the work is nil if the build fails, or cannot be repeated
	spare *GoWork                 // see [builtRole.keepSpare]
	taken []*takenBranch
	own   *builtSteps

	scope      *scope
	arrival    Arrival // of the new builds
	incomplete *GoWork // the last of them, if it lacks a fact or a lookup with effects
	lacksFacts *GoWork // such a build, until [builtRole.gather]
	follow     func()  // repeats the comparison after the last change

	reads   map[string]filestamp.Stamp // see [GoWork.ReadPaths]; only for a branch with side effects
	files   cachedfile.Snapshot        // of the same paths, for any role
	writers []writer
	builds  buildSteps

	refreshed  struct{ changes, writers int } // how many [builtRole.refreshNamedFiles] has seen
	embeddedAt int64                          // the count of changes that [builtRole.warnOfEmbeddedFiles] has seen

	conceal func(string)
	missed  stepList // see gorole_missed.go
	overdue []overdueStep

	kept map[string]bool // the commands that it counts with; see [vars.Renewal]

	seen      int64           // the last result of [walker.countLocalChanges]
	changes   int             // how often local files may have changed
	scripts   int             // how often one of its own steps with [fileUse.anyFile] was the cause
	creations int             // how often a typed one that has only made new files was
	cleanedAt int             // changes as of the last step that writes no content
	awaited   *goStep         // a delegated step that it has skipped, and another host may be running; may be nil
	counts    map[string]bool // the words that a new build has because the role rewrites a file from its content
}

// takenBranch is a call of a function of Host.After.
type takenBranch struct {
	step    *goStep
	added   *builtSteps
	result  program.Result
	arrival Arrival
}

// expand calls the function as some build has it.
func (t *takenBranch) expand(work *GoWork, branch *program.Branch, r program.Result) (program.Expansion, error) {
	t.added.rewind(t.arrival)
	e, err := work.Expand(branch, r, t.arrival)
	if isUnknown(err) {
		t.added.answers.Doubt = errIncomplete
	}
	return e.Expansion, err
}

func (b *builtSteps) rewind(a Arrival) {
	r := b.role
	b.answers = vars.Renewal{Changes: r.changes, Kept: r.kept, Scripted: r.hasBuiltSince(b.passed), Cleaned: r.cleanedAt == r.changes}
	a.frozen.Rewind(&b.answers)
}

// firstArrival keeps what the role's variables are made of, if its steps will be applied.
func (c *call) firstArrival() Arrival {
	layers := c.layers(c.scope, c.locals)
	if c.ahead == nil && c.check == nil {
		layers.Frozen = &vars.Frozen{}
	}
	return c.arrival(c.scope, layers)
}

// repeatedArrival has the same variables as the first, except for those from local files. No lookup has an effect.
func (c *call) repeatedArrival(first Arrival) Arrival {
	layers := c.layers(c.scope, c.locals)
	layers.Ahead = true
	layers.Frozen = first.frozen
	layers.Record = nil
	return c.arrival(c.scope, layers)
}

// watchRole returns nil unless the steps are applied. Seen is the count of local changes before the build.
func (c *call) watchRole(work *GoWork, first Arrival, seen int64) *builtSteps {
	if first.frozen == nil {
		return nil
	}
	role := &builtRole{
		at: filestamp.Now(), seen: seen, counts: map[string]bool{}, kept: map[string]bool{}, conceal: c.run.conceal,
		scope: c.scope, arrival: c.repeatedArrival(first), follow: func() {}, builds: buildSteps{starts: &c.run.buildStarts},
	}
	role.again = func() (*GoWork, error) {
		role.own.rewind(first)
		work, err := c.build(role.scope, role.arrival)
		role.incomplete = nil
		switch {
		case len(work.Needs) > 0:
			role.incomplete, role.lacksFacts = work, work
			return nil, nil
		case isUnknown(err):
			role.incomplete = &GoWork{}
			return nil, nil
		case err != nil:
			return nil, err
		}
		return work, nil
	}
	role.own = newBuiltSteps(stepListOf(work), role)
	role.own.watchCaches(c.walker)
	role.files = cachedfile.SnapshotOf(work.ReadPaths())
	role.keepSpare()
	if role.spare != nil {
		role.reads = map[string]filestamp.Stamp{}
		for _, path := range work.ReadPaths() {
			role.reads[path] = filestamp.Take(path)
		}
	}
	return role.own
}

// watchBranch is like watchRole. The function may hold a file that the role has read, or read one itself.
func (c *call) watchBranch(code *goStep, r program.Result, first Arrival, steps []*program.Step) *builtSteps {
	if first.frozen == nil || code.of.built == nil {
		return nil
	}
	role := code.of.built.role
	b := newBuiltSteps(stepList{code.of.work, steps}, role)
	b.branch = &takenBranch{code, b, r, c.repeatedArrival(first)}
	b.sampled = slices.ContainsFunc(role.taken, func(t *takenBranch) bool { return t.step.Branch.Source.Samples })
	role.taken = append(role.taken, b.branch)
	b.hasEffects = slices.ContainsFunc(role.taken, func(t *takenBranch) bool { return hasEffects(t.step.Branch) })
	b.calledAt, b.passed = role.changes, len(role.builds.passed)
	b.watchCaches(c.walker)
	return b
}

// hasEffects reports whether another call may do more than add work, or set a variable again.
func hasEffects(branch *program.Branch) bool {
	source := branch.Source
	return !source.Pure && (!source.Idle || source.AddsUp)
}

// countLocalChanges returns how many steps of the run have changed the control node.
func (w *walker) countLocalChanges() int64 {
	if watcher, ok := w.driver.(program.LocalWatcher); ok {
		return watcher.LocalChanges()
	}
	return 0
}

// noteCount reports whether the count of local changes is a new one.
func (r *builtRole) noteCount(count int64) bool {
	if count == r.seen {
		return false
	}
	r.seen = count
	r.changes++
	return true
}

// watchedSteps returns the steps around a scope that are compared with new builds, the innermost first.
func watchedSteps(sc *scope) (all []*goStep) {
	for _, s := range slices.Backward(sc.steps) {
		if s.of != nil && s.of.built != nil {
			all = append(all, s.goStep)
		}
	}
	return all
}

// followLocalFiles builds a role again right after a task, so that a difference can be put down to it. Unless
// it copies files from a host, the run must have changed the control node: anything else is the user's own edit.
func followLocalFiles(w *walker, t *project.Task, sc *scope, o *outcome) {
	steps := watchedSteps(sc)
	if len(steps) == 0 || w.ahead != nil || w.includes(t) {
		return
	}
	use, role := fileUseOf(w, t, sc), steps[0].of.built.role
	changed := o.changed || len(t.ChangedWhen) > 0 && !o.skipped
	if o.skipped && sc.keywords.DelegateTo != nil {
		role.awaited = steps[0]
	}
	if use.writes && (role.awaited == steps[0] || sc.keywords.RunOnce != nil) {
		role.noteWriter(w, t, steps[0], trialView(w, sc, nil))
	}
	moved := role.noteCount(w.countLocalChanges())
	built := use.builds && role.passBuild(steps[0], o, changed)
	if changed && use.fetches || built && !moved && role.changes > 0 { // it may have seen the change before the step
		role.changes++
	} else if !moved {
		return
	}
	if !o.skipped {
		role.awaited = nil
	}
	if !use.writes {
		role.cleanedAt = role.changes
	}
	if changed && use.anyFile {
		role.scripts++
	}
	if last := role.lastWriter(); changed && last.goStep == steps[0] && !use.anyFile && len(last.files) == 0 {
		role.creations++
	}
	task := endedTask{use: use, changed: changed, skipped: o.skipped}
	role.follow = func() { task.compare(w, steps) }
	role.follow()
	if use.writes {
		role.dropRestored(w)
	}
}

// endedTask is one after which the control node has changed.
type endedTask struct {
	use              fileUse
	changed, skipped bool
}

// compare takes the steps around the task.
func (t endedTask) compare(w *walker, steps []*goStep) {
	use, changed, role := t.use, t.changed, steps[0].of.built.role
	for _, s := range steps {
		b := s.of.built
		if use.writes && b.unlisted == nil {
			b.unlisted, b.unlistedAt = s.Step, steps[0].of.built.placeOf(steps[0].Step)
		}
		if b.hasEffects {
			continue
		}
		before, couldBuild := b.suspect, b.buildErr == nil
		b.compare(w)
		b.noteMissed(s.Step)
		if t.skipped {
			continue
		}
		if changed && use.anyFile {
			b.scripted = b.suspect
		}
		if b.buildErr != nil {
			removed := errors.Is(b.buildErr, fs.ErrNotExist)
			if !b.untested && use.writes && (use.anyFile || couldBuild && !removed) {
				b.untested = removed || role.probeForReads()
			}
			continue
		}
		counts := b.noteRewrite(w, s.Step, before)
		if (!use.anyFile || use.oneFile) && (counts || changed && !use.writes) {
			b.accept(b.suspect.Without(before))
		}
	}
}

// probeForReads builds the role, and reports whether that reads a file. If not, it has failed for another
// reason, such as a marker that says that it has run.
func (r *builtRole) probeForReads() bool {
	for range 10 { // the output of other hosts counts too
		read := readcount.MayRead(func() { _, _ = r.again() })
		if !read {
			return false
		}
	}
	return true
}

// noteRewrite reports whether a step that has just run has changed a file that it was built from.
func (b *builtSteps) noteRewrite(w *walker, s *program.Step, before stepid.Values) bool {
	if len(b.suspect) == 0 {
		return false
	}
	own := b.values(b.counterparts(s)).Within(b.suspect).Without(before)
	if len(own) == 0 {
		return false
	}
	b.confirm(w)
	own = own.Within(b.stale)
	for _, call := range slices.Concat(b.role.own.answers.Renewed, b.answers.Renewed) {
		if len(own) == 0 || b.role.kept[call] {
			continue
		}
		b.role.kept[call] = true
		fromFiles, _, _ := b.difference()
		if len(own.Within(fromFiles)) == 0 { // it counts with this answer, which therefore stands
			b.role.changes++
			b.compare(w)
			return b.noteRewrite(w, s, before)
		}
		delete(b.role.kept, call)
	}
	maps.Copy(b.role.counts, own.NewWords(b.values(b.stepList)))
	return len(own) > 0
}

func (b *builtSteps) accept(v stepid.Values) {
	b.accepted = b.accepted.With(v)
	b.suspect, b.stale = b.suspect.Without(v), b.stale.Without(v)
}
