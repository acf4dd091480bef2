package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// maxRounds is how often the answers of hosts may lead to new questions. A loop that returns at the first unknown fact
// takes a round for each.
const maxRounds = 100

// maxIdle is how often in a row a play may grow by stages that do nothing.
const maxIdle = 100

// TooEarlyError says that a play needs a fact of a host in order to create that host.
// Nothing that depends on the fact was done.
type TooEarlyError struct {
	Need  recipes.Need
	Stage string // that creates the host
}

func (e *TooEarlyError) Error() string {
	return fmt.Sprintf("the fact %s is needed before stage %s creates that host: apply that stage's recipe on its own first", e.Need, e.Stage)
}

// builder builds a play again and again, with more facts each time.
type builder struct {
	run        *run
	plainBuild func(recipes.Facts) (*recipes.Play, error) // see [builder.build]
	facts      recipes.Facts
	gathered   gathered
	probes     probes
	done       []*recipes.Stage // that next has returned so far
	last       *recipes.Play    // that they are from
	running    *recipes.Stage   // nil between stages, unless the run has stopped in that one
	past       past
	told       program.Past // what builds know of it

	// See gaps.go.
	lastResult program.AskedResult
	hasGap     bool // in the latest build that could continue the run
	afterGaps  past // that have run from builds with a gap, until other orders have confirmed them

	unplanned map[string]bool // see [builder.asPlanned]

	answers   map[any]any // see [program.Outline.Answers]
	setters   setters
	collected collected
	saved     savedValues
	growth    buildstate.Growth // see growingfields.go
	first     baselines

	// See localfiles.go.
	outdated        bool // the stages that were left have been withdrawn
	stale, errAtEnd error
	spare           *recipes.Play // see [builder.needsSpare]; may be nil
	late            lateWork
	paused          pausedBuilds
	early           earlyReads
	standing        standing
	caches          caches
	observed        observedCaches
	oldUses         oldUses
	embeds          embeds
	retries         retries
	inputs          inputs
	readFiles       readFiles
	made            madeFiles
	sideBuilt       bool // the running build is not the latest
	writeBacks      writeBacks
	restores        restores
	readingBuilds   int // in a row; see reads.go
	access          fileAccess
	buildsOnce      bool          // see [builder.observeWrites]
	stageStarted    time.Time     // after the builds that precede it
	watchedSince    time.Time     // see [builder.watchWrites]; may be zero
	uncompared      error         // why the running build was not compared after a write; see unbuildable.go
	rewritten       stepid.Values // see [comparison.keepValues]

	awaited        map[string]string  // hosts that did not respond, and the stage that will create each
	postponed      map[[2]string]bool // facts that were reported as waiting, by host and name
	results        []recipes.Need     // of tasks in the stages that run next
	usesResults    bool               // a build has asked for one
	idle, reported int                // how often in a row the new stages did nothing, and the tasks with a result by then
}

func newBuilder(r *run, build func(recipes.Facts) (*recipes.Play, error)) *builder {
	b := &builder{run: r, plainBuild: build, facts: recipes.Facts{}, answers: map[any]any{}, awaited: map[string]string{}, postponed: map[[2]string]bool{}}
	b.gathered.hadWork = map[string]bool{}
	b.writeBacks.found = map[string]localWrite{}
	b.restores = newRestores()
	b.probes = probes{}
	b.unplanned = map[string]bool{}
	if e := r.engine; e.Premises != nil && !e.Check {
		b.probes.noteAsked(e.Premises.Needs())
	}
	b.readFiles = readFiles{}
	b.growth = buildstate.Growth{}
	b.observed.files = map[string]*heldFile{}
	b.oldUses = newOldUses()
	b.retries = newRetries()
	b.made = newMadeFiles()
	if s := r.engine.share; s != nil {
		b.errAtEnd = s.peers.Log.Past.FailsAtEnd
	}
	return b
}

func (b *builder) build(known recipes.Facts) (play *recipes.Play, err error) {
	b.guarded(func() {
		b.watchFields(func() bool {
			b.lookForCaches(func() { play, err = b.countReads(known) })
			return err == nil
		})
	})
	if err == nil {
		program.OutlineOf(play.Context()).Access = max(b.access.unseen, b.run.engine.BuildReads.Access())
		b.saved.latest = play
	}
	return play, err
}

// guarded runs a build, or a part of one.
func (b *builder) guarded(build func()) {
	b.collected.intact = false
	b.sideBuilt = true
	b.collected.Build(func() { b.saved.Build(build) })
}

// next returns the stages that can run with the facts that are available, and those
// that need facts of hosts that have yet to be created, or results of earlier stages.
func (b *builder) next(ctx context.Context) (now, later []*recipes.Stage, err error) {
	b.forgetChangedHosts()
	defer func() { b.first = baselines{} }()
	b.observed.due = len(b.done) > 0 // the job has observed a build without facts
	play, err := b.play(ctx)
	if err == nil && len(b.paused.awaiting) > 0 && !awaitsFile(play) {
		b.checkAwaited(ctx)
		play, err = b.play(ctx) // the running build has to be the latest
	}
	if err == nil {
		play, err = b.observe(ctx, play)
	}
	if err == nil {
		play, err = b.observeInputs(ctx, play)
	}
	var reads bool
	if err == nil {
		play, reads, err = b.confirmReads(ctx, play)
	}
	if err == nil {
		play, err = b.observeWrites(ctx, play)
	}
	if err == nil {
		play, err = b.pauseAhead(ctx, play)
	}
	if err != nil {
		return nil, nil, err
	}
	if b.idle > maxIdle {
		return nil, nil, errors.New("the recipe keeps adding stages for results of tasks that do not run: check Result.Err and Result.Skipped")
	}
	b.showToClient(play)
	b.last = play
	b.sideBuilt = false
	b.late = lateWork{first: len(b.done), reads: reads, spare: &sideBuild{Play: b.spare}}
	b.uncompared = nil
	b.early.forget()
	b.collected.Keep()
	if outline := program.OutlineOf(play.Context()); outline.Hides() {
		b.collected.Watch(outline.Recipes)
	}
	b.run.fleet.NoteOrigins(play.Stages)
	end := len(play.Stages)
	for _, n := range play.Needs() {
		if program.IsResult(n.Name) {
			if !b.isPostponed(n) {
				b.results, end = append(b.results, n), min(end, max(n.Before, len(b.done)))
			}
		} else if creator, ok := b.awaited[n.Host.Name]; ok {
			if slices.ContainsFunc(play.Stages[min(n.Before, len(play.Stages)):], func(s *recipes.Stage) bool { return s.Name == creator }) {
				return nil, nil, &TooEarlyError{n, creator}
			}
			end = min(end, n.Before)
		}
	}
	if len(b.awaited)+len(b.postponed)+len(b.results) == 0 {
		if err := play.CheckFilter(); err != nil {
			return nil, nil, err
		}
	}
	b.run.events.Warn(play.Warnings...)
	b.results = slices.DeleteFunc(b.results, func(n recipes.Need) bool { return min(n.Before, len(play.Stages)) > end }) // its stage may not be among these
	b.run.fleet.KeepResults(len(b.results) > 0)
	if b.changesLocalFiles(play) {
		b.writeBacks.watch(play, len(b.done))
		b.watchReads(play)
		b.watchWrites()
	}
	now, b.done = play.Stages[len(b.done):end], play.Stages[:end]
	if len(now) > 0 {
		b.idle++
	}
	return now, play.Stages[end:], b.failure(b.settersBeforeStages(ctx))
}

// isPostponed reports whether a result has been reported as waiting.
func (b *builder) isPostponed(n recipes.Need) bool {
	if program.AwaitedFile(n.Name) == "" {
		return b.postponed[[2]string{n.Host.Name, n.Name}]
	}
	for key := range b.postponed {
		if program.AwaitSameStage(key[1], n.Name) {
			return true
		}
	}
	return false
}

// afterStage implements [schedule.Scheduler.Proceed].
func (b *builder) afterStage(ctx context.Context, s *recipes.Stage) bool {
	c := comparison{builder: b, at: slices.Index(b.done, s)}
	if c.at < 0 {
		return true
	}
	b.running = nil
	b.collected.take(b.last, c.at+1, b.late.reads)
	b.noteWriteBacks(c.at + 1)
	var err error
	b.outdated, err = c.followLocalFiles(ctx)
	b.dropReserve()
	if err == nil {
		c.stopAfterFailedMakers(ctx)
		err = c.settersAfterStage(ctx)
	}
	b.endComparison()
	b.stale = b.failure(cmp.Or(c.checkWritten(), err, b.run.events.Refusal()))
	if !b.outdated && b.stale == nil {
		return true
	}
	b.done, b.results, b.idle = b.done[:c.at+1], nil, 0
	return false
}

// failure returns an error that may end the run now. One worker cannot leave a run, so it keeps that for the end.
func (b *builder) failure(err error) error {
	if b.run.engine.share == nil {
		return err
	}
	b.errAtEnd = cmp.Or(b.errAtEnd, err)
	if b.errAtEnd != nil && !b.run.engine.share.failsAtEnd {
		b.run.engine.share.failsAtEnd = true
		b.run.engine.share.peers.Log.FailAtEnd(b.run.events.Mask.Error(b.errAtEnd))
	}
	return nil
}

// advance reports, once the stages from next have run, whether to call it again.
func (b *builder) advance(ctx context.Context) bool {
	more := b.outdated || len(b.awaited) > 0 || len(b.results) > 0 && ctx.Err() == nil
	b.usesResults = b.usesResults || len(b.results) > 0
	if len(b.results) > 0 || more && program.OutlineOf(b.last.Context()).Hides() { // one After may set a variable for another
		b.learnResults()
		b.noteLastResult()
	}
	if more && !b.outdated && b.last != nil && !awaitsFile(b.last) { // the recipe has asked for the next build, which reads all files again
		b.early.compared = nil
		b.restores.first = nil
		b.made = newMadeFiles()
		b.dropAwaiting()
	}
	clear(b.awaited)
	b.outdated = false
	b.results = nil
	return more
}

// forgetUnusedResults removes those that only After has got, since only runs with equal facts prune each other's work.
func (b *builder) forgetUnusedResults() {
	if b.usesResults {
		return
	}
	for host, facts := range b.facts {
		maps.DeleteFunc(facts, func(name, _ string) bool { return program.IsResult(name) })
		if len(facts) == 0 {
			delete(b.facts, host)
		}
	}
}

// learnResults turns all results so far into facts, so that one more build is enough.
func (b *builder) learnResults() {
	reported := 0
	for _, c := range b.run.fleet.Counts() {
		reported += c.OK + c.Changed + c.Planned + c.Rescued
	}
	if reported > b.reported {
		b.idle, b.reported = 0, reported
	}
	type results struct {
		Known   map[string]string
		Unknown []string
	}
	var found converge.Results[results]
	hosts := b.run.working(b.done)
	b.run.fleet.InOrder(hosts, func(h *converge.Host) {
		known, unknown := h.StepResults()
		found.Set(h, results{known, unknown})
	}, nil)
	unknown := map[[2]string]bool{}
	for _, h := range hosts {
		r := found.Of(h)
		for name, fact := range r.Known {
			b.facts.Add(h.Name, name, fact)
		}
		for _, name := range r.Unknown {
			unknown[[2]string{h.Name, name}] = true
		}
	}
	var waiting []recipes.Need
	for _, n := range b.results {
		switch _, known := b.facts.Fact(n.Host.Name, n.Name); {
		case known:
		case unknown[[2]string{n.Host.Name, n.Name}], program.AwaitedFile(n.Name) != "" && b.run.fleet.PlansLocalChange():
			b.postponed[[2]string{n.Host.Name, n.Name}], waiting = true, append(waiting, n)
		case b.run.fleet.Selected(n.Host.Name):
			b.facts.Add(n.Host.Name, n.Name, program.FilteredOut)
		default:
			b.facts.Add(n.Host.Name, n.Name, program.OutsideLimit)
		}
	}
	if waiting != nil { // the next build may ask for another of them first
		maps.Copy(b.postponed, unknown)
	}
	b.run.settle(waiting, (*converge.Host).PostponeFact)
}

// play builds the play until it needs no more facts that can be gathered now.
func (b *builder) play(ctx context.Context) (*recipes.Play, error) {
	if len(b.done) == 0 {
		b.saved.Forget()
	}
	for round := 0; ; round++ {
		play, err := b.playWithCurrentFacts(ctx)
		if err != nil {
			return nil, err
		}
		if err := b.run.follow([]*recipes.Play{play}, hostsOf(play.Stages)); err != nil {
			return nil, err
		}
		if err := b.run.agree(play); err != nil {
			return nil, err
		}
		refused := slices.DeleteFunc(slices.Clone(play.Needs()), func(n recipes.Need) bool { return n.Refused == nil })
		b.run.settle(refused, func(h *converge.Host, n recipes.Need) { h.RejectFact(ctx, n) })
		needs := b.obtainable(play)
		switch {
		case len(needs) == 0:
			b.keepSavedValues(play)
			return play, b.missing(play)
		case round == maxRounds:
			return nil, fmt.Errorf("after %d rounds: %w; ask for all facts before you return, and under the same names in each build", maxRounds, &recipes.NeedsError{Needs: needs})
		}
		b.prepareHosts(ctx, play, needs)
		needs = b.obtainable(play)
		b.run.gather(ctx, needs, b.facts, false, nil)
		b.gathered.needs = append(b.gathered.needs, needs...)
		b.probes.noteAsked(needs)
		b.observed.due = true
		b.first = baselines{}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
}

// obtainable returns the play's needs whose hosts can be asked now.
func (b *builder) obtainable(play *recipes.Play) []recipes.Need {
	return slices.DeleteFunc(b.run.selected(play.Needs()), func(n recipes.Need) bool {
		h := b.run.fleet.Lookup(n.Host.Name)
		_, awaited := b.awaited[n.Host.Name]
		return awaited || program.IsResult(n.Name) || h != nil && (h.Failed() || h.Outcome.Absent())
	})
}

// prepareHosts treats hosts that are asked for facts as their first stage would, and
// finds those that a stage has to create first.
func (b *builder) prepareHosts(ctx context.Context, play *recipes.Play, needs []recipes.Need) {
	policy, creator, changes := map[string]recipes.Unreachable{}, map[string]string{}, false
	for i, s := range slices.Backward(play.Stages) {
		changes = changes || !s.ReadOnly()
		for _, h := range s.Hosts {
			policy[h.Name] = s.Unreachable
		}
		for _, h := range s.Creates {
			if i >= len(b.done) && !s.ReadOnly() {
				creator[h.Name] = s.Name
			}
		}
	}
	hosts, _ := b.run.byHost(needs)
	for _, h := range hosts {
		h.Enter(policy[h.Name], nil)
		h.Lock.Prefer(changes && b.run.fleet.Selected(h.Name))
	}
	hosts = slices.DeleteFunc(hosts, func(h *converge.Host) bool { _, ok := creator[h.Name]; return !ok })
	var silent converge.Results[bool]
	b.run.fleet.Each(converge.Forks, hosts, func(h *converge.Host) { silent.Set(h, !h.Responds(ctx)) })
	for _, h := range hosts {
		if silent.Of(h) {
			b.awaited[h.Name] = creator[h.Name]
		}
	}
}

// missing returns an error if the whole play depends on facts that cannot be had. If
// only a host's own work does, that host already has an error, or is waiting.
func (b *builder) missing(play *recipes.Play) error {
	var needs, waiting []recipes.Need
	for _, n := range play.Needs() {
		h, key := b.run.fleet.Lookup(n.Host.Name), [2]string{n.Host.Name, n.Name}
		switch _, awaited := b.awaited[n.Host.Name]; {
		case awaited || b.postponed[key] || program.IsResult(n.Name):
		case h != nil && h.Outcome.Absent():
			b.postponed[key], waiting = true, append(waiting, n)
		case n.All:
			needs = append(needs, n)
		}
	}
	b.run.settle(waiting, (*converge.Host).PostponeFact)
	if len(needs) == 0 {
		return nil
	}
	return &recipes.NeedsError{Needs: needs}
}
