package engine

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/readcount"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/recipes"
)

// This file runs the builds that show which files a recipe reads before it adds a stage; see earlyreads.go.

// lockPatience is for [pausedbuild.Spec.Try].
const lockPatience = 5 * time.Second

const unsafeToPause = "Build holds a lock, or changes the directory or the environment"

// pausedBuilds are those that have yet to finish.
type pausedBuilds struct {
	ofStage  *pausedBuild   // for the stages that follow the running one; may be nil
	reserve  *pausedBuild   // in case those need a file that is missing after it, or a [reference]; may be nil
	sample   *sideBuild     // a whole build from just before those two
	awaiting []*pausedBuild // the reserves of earlier stages, until the files exist

	obstacle string         // see [builder.obstacleToPause]
	ahead    *recipes.Stage // may be nil; see [builder.pauseAhead]
	unsafe   bool           // a pause would affect the stages, so no more are started
}

type pausedBuild struct {
	*pausedbuild.Build
	stage string
	reads bool // see [sideBuild]
	facts recipes.Facts
	redo  func()        // sets the recipe's fields as the first part has
	play  *recipes.Play // nil if the build has failed
}

func (p *pausedBuild) countReads(part func()) {
	read := readcount.MayRead(part)
	p.reads = p.reads || read
}

// beforeStage implements [schedule.Scheduler.Starting].
func (b *builder) beforeStage(s *recipes.Stage) {
	at := slices.Index(b.done, s)
	if at < 0 {
		return
	}
	b.running = s
	b.restoreSavedValues()
	b.restores.since = time.Now()
	b.watchCaches(at)
	b.watchObservedCaches()
	if b.pauses(b.last) && !b.buildsOnce {
		b.pauseFor(at)
		b.restoreSavedValues()
	}
	if b.mayChangeFiles(b.last, at) {
		b.stageStarted = filestamp.Now()
	}
}

// pauseFor starts the builds for the stage at an index, or notes why it cannot.
func (b *builder) pauseFor(at int) {
	if b.mayChangeFiles(b.last, at) {
		b.advanceFollowers(at)
	}
	b.paused.obstacle = b.obstacleToPause(at)
	if b.paused.ahead == nil && b.paused.obstacle == "" {
		b.startPauses(b.last, at, b.done[at+1:])
	}
}

// startPauses takes the stages that will follow without a new build.
func (b *builder) startPauses(play *recipes.Play, at int, later []*recipes.Stage) {
	outline := program.OutlineOf(play.Context())
	goesOn, awaits := slices.ContainsFunc(later, inGo) || b.mayGrow(play, at), awaitsFile(play)
	if !goesOn && !awaits {
		return
	}
	needsReserve := awaits || outline.Hides() || b.mayChangeAgain(play, at)
	if needsReserve { // other builds will run between its parts
		b.collected.Watch(outline.Recipes)
	}
	b.collected.compared = true
	matchers := b.tryPause(play, at)
	if needsReserve {
		b.paused.reserve = b.pause(play, at, matchers)
	}
	if goesOn {
		b.paused.ofStage = b.pause(play, at, matchers)
	}
}

// pauseAhead starts the builds for the first local stage, if that has late functions, and returns a newer play to
// run. Those functions may use what the latest build has set in a package variable.
func (b *builder) pauseAhead(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	if !b.pauses(play) || b.paused.unsafe || !program.OutlineOf(play.Context()).Hides() {
		return play, nil
	}
	at := b.nextLocalStage(play)
	if at == len(play.Stages) || !hasLate(play, at) || !mayMakeInputs(play, at) {
		return play, nil
	}
	b.collected.Keep()
	b.sideBuilt = false
	b.startPauses(play, at, play.Stages[at+1:])
	if !b.sideBuilt {
		return play, nil
	}
	newer, err := b.play(ctx)
	if err != nil {
		return nil, err
	}
	matches := matcherFor(play, at, newer)
	if at >= len(newer.Stages) || !matches(stagesUpTo(newer, at+1)) { // a loop over a map has moved it
		b.endPauses()
		return b.play(ctx)
	}
	b.paused.ahead = newer.Stages[at]
	return newer, nil
}

// matcherFor recognizes a stage of a play in builds like the sample.
func matcherFor(play *recipes.Play, at int, sample *recipes.Play) pausedbuild.Matcher {
	return stagesUpTo(play, at+1).MatcherFor(stagesUpTo(sample, len(sample.Stages)))
}

func (b *builder) pauses(play *recipes.Play) bool {
	return b.changesLocalFiles(play) && b.run.engine.share == nil
}

func hasLate(play *recipes.Play, stage int) bool {
	outline := program.OutlineOf(play.Context())
	return outline.Hides() && slices.ContainsFunc(outline.Steps(stage), isLate)
}

func awaitsFile(play *recipes.Play) bool {
	return slices.ContainsFunc(play.Needs(), func(n recipes.Need) bool { return program.AwaitedFile(n.Name) != "" })
}

// obstacleToPause says why no build is paused during a stage, or is "".
func (b *builder) obstacleToPause(at int) string {
	switch {
	case !b.mayChangeFiles(b.last, at):
		return "the stage lists no change of this machine"
	case b.paused.unsafe:
		return unsafeToPause
	case !b.sideBuilt && b.paused.ahead == nil && hasLate(b.last, at): // see [builder.pauseAhead]
		return "the stage has a function of After or a deferred task"
	}
	return ""
}

// whyUnknown says why the last stage has no paused build.
func (b *builder) whyUnknown() string {
	return cmp.Or(b.paused.obstacle, "no Build could be paused during the stage and then finished")
}

func stagesUpTo(play *recipes.Play, end int) pausedbuild.Stages {
	stages := pausedbuild.Stages{Steps: program.OutlineOf(play.Context()).Steps}
	for _, s := range play.Stages[:end] {
		stages.Names = append(stages.Names, s.Name)
	}
	return stages
}

// tryPause returns the ways in which another build may recognize a stage, or nil if it cannot pause there.
func (b *builder) tryPause(play *recipes.Play, at int) []pausedbuild.Matcher {
	defer b.collected.Revert()
	matchers := stagesUpTo(play, at+1).Matchers()
	for i, match := range matchers {
		var matches, safe bool
		trial := &pausedBuild{reads: b.access.lists()}
		b.guarded(func() {
			trial.countReads(func() { matches, safe = b.spec(play, trial, match).Try(lockPatience, b.localChanges()) })
		})
		if !trial.reads && b.late.changed == nil { // the running build has only overlapped with another read
			b.late.reads = false
		}
		if safe {
			b.paused.sample = nil
			if trial.play != nil {
				b.paused.sample = &sideBuild{Play: trial.play, redo: b.collected.Redo()}
			}
			return matchers[i:]
		}
		if matches {
			b.paused.unsafe, b.paused.obstacle = true, unsafeToPause
			break
		}
	}
	b.buildWhole()
	return nil
}

func (b *builder) localChanges() string { return b.facts[program.PastHost][program.LocalChangesFact] }

func (b *builder) spec(play *recipes.Play, into *pausedBuild, match pausedbuild.Matcher) pausedbuild.Spec {
	return pausedbuild.Spec{Job: play.Context(), Match: match, Run: func(id string) {
		into.facts = recipes.Facts{}
		b.copyFacts(into.facts)
		into.facts.Add(program.PastHost, pausedbuild.Fact, id)
		into.play, _ = b.plainBuild(into.facts) // a new build reports an error that is real
	}}
}

func (b *builder) copyFacts(to recipes.Facts) {
	for host, facts := range b.facts {
		to[host] = maps.Clone(facts)
	}
}

// pause starts a build and pauses it after the stage. It returns nil if no matcher finds the stage.
func (b *builder) pause(play *recipes.Play, at int, matchers []pausedbuild.Matcher) *pausedBuild {
	for _, match := range matchers {
		paused := &pausedBuild{stage: play.Stages[at].Name, reads: b.access.lists()}
		b.guarded(func() { paused.Build = b.spec(play, paused, match).Start() })
		paused.redo = b.collected.Redo()
		b.collected.Revert()
		if paused.Build != nil {
			return paused
		}
	}
	return nil
}

// advanceTo is like [pausedbuild.Build.Advance].
func (b *builder) advanceTo(paused *pausedBuild, match pausedbuild.Matcher) (arrived bool) {
	defer b.collected.Revert()
	b.guarded(func() {
		paused.redo()
		paused.countReads(func() { arrived = paused.Advance(match, b.localChanges()) })
	})
	paused.redo = b.collected.Redo()
	return arrived
}

// finish resumes a paused build and returns its play. It returns nil if paused is nil, the build fails,
// or it was released early.
func (b *builder) finish(paused *pausedBuild) *sideBuild {
	if paused == nil {
		return nil
	}
	defer b.collected.Revert()
	b.guarded(func() {
		if !paused.Released() {
			b.copyFacts(paused.facts)
			paused.redo()
		}
		paused.countReads(func() { paused.Finish(b.localChanges()) })
	})
	b.paused.unsafe = b.paused.unsafe || paused.Released()
	if paused.Released() || paused.play == nil {
		return nil
	}
	return &sideBuild{Play: paused.play, redo: b.collected.Redo(), reads: paused.reads}
}

// finishOfStage ends the build that was paused for the last stage; see [builder.finish]. [builder.dropReserve] must follow.
func (c *comparison) finishOfStage() *sideBuild {
	p := &c.paused
	if p.ahead != nil && p.ahead != c.done[c.at] {
		if len(c.changes) > 0 { // those builds have read their files too soon
			c.endPauses()
		}
		return nil
	}
	finished := c.finish(p.ofStage)
	p.ofStage, p.ahead = nil, nil
	if p.reserve != nil && (finished == nil || awaitsFile(finished.Play)) {
		p.awaiting = append(p.awaiting, p.reserve)
		p.reserve = nil
	}
	return finished
}

// dropReserve ends that of the last stage, unless it has found a use.
func (b *builder) dropReserve() {
	if b.paused.reserve != nil && b.paused.ahead == nil {
		b.finishReserves([]*pausedBuild{b.paused.reserve})
		b.paused.reserve = nil
	}
}

// endPauses ends the builds of a stage that is not compared.
func (b *builder) endPauses() {
	b.finish(b.paused.ofStage)
	b.paused.ofStage, b.paused.ahead = nil, nil
	b.dropReserve()
}

// finishReserves calls finish for each build, newest first.
func (b *builder) finishReserves(all []*pausedBuild) []*sideBuild {
	if len(all) == 0 {
		return nil
	}
	finished := make([]*sideBuild, len(all))
	for i, paused := range slices.Backward(all) {
		finished[i] = b.finish(paused)
	}
	b.buildWhole()
	return finished
}

// buildWhole follows builds that have overlapped, since their parts may have mixed in the recipe's variables.
func (b *builder) buildWhole() {
	_, _ = b.buildToCompare(b.facts) // only its effects matter
	b.collected.Revert()
}

// dropAwaiting ends the reserves that no comparison will use.
func (b *builder) dropAwaiting() {
	b.finishReserves(b.paused.awaiting)
	b.paused.awaiting = nil
}
