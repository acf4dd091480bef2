package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// This file runs the builds that show which files a recipe reads before it adds a stage; see earlyreads.go.

// lockPatience is for [pausedbuild.Spec.Try].
const lockPatience = 5 * time.Second

// pausedBuilds are those that have yet to finish.
type pausedBuilds struct {
	ofStage  *pausedBuild   // for the stages that follow the running one; may be nil
	reserve  *pausedBuild   // in case those need a file that is missing after it; may be nil
	awaiting []*pausedBuild // the reserves of earlier stages, until the files exist

	unsafe bool // a pause would affect the stages, so no more are started
}

type pausedBuild struct {
	*pausedbuild.Build
	stage string
	facts recipes.Facts
	redo  func()        // sets the recipe's fields as the first part has
	play  *recipes.Play // nil if the build has failed
}

// beforeStage implements [schedule.Scheduler.Starting].
func (b *builder) beforeStage(s *recipes.Stage) {
	at := slices.Index(b.done, s)
	if at < 0 || !b.changesLocalFiles(b.last) || b.run.engine.share != nil {
		return
	}
	goesOn, awaits := slices.ContainsFunc(b.done[at+1:], inGo), awaitsFile(b.last)
	if !goesOn && !awaits || b.obstacleToPause(at) != "" {
		return
	}
	needsReserve := awaits || b.mayRemake(at)
	if awaits { // other builds will run between the parts of the reserve
		b.collected.Watch(program.OutlineOf(b.last.Context()).Recipes)
	}
	b.collected.compared = true
	matchers := b.tryPause(at)
	if needsReserve {
		b.paused.reserve = b.pause(s.Name, matchers)
	}
	if goesOn {
		b.paused.ofStage = b.pause(s.Name, matchers)
	}
}

func awaitsFile(play *recipes.Play) bool {
	return slices.ContainsFunc(play.Needs(), func(n recipes.Need) bool { return program.AwaitedFile(n.Name) != "" })
}

// obstacleToPause says why no build is paused during a stage, or is "".
func (b *builder) obstacleToPause(at int) string {
	outline := program.OutlineOf(b.last.Context())
	switch s := b.done[at]; {
	case s.ReadOnly(), inGo(s) && !slices.ContainsFunc(outline.Targets(at), b.isLocal): // a playbook may always delegate
		return "the stage lists no change of this machine"
	case b.paused.unsafe:
		return "Build holds a lock, or changes the directory or the environment"
	case outline.Hides() && slices.ContainsFunc(outline.Steps(at), isLate): // it may use what the latest build has set
		return "the stage has a function of After or a deferred task"
	}
	return ""
}

func (b *builder) isLocal(host inventory.Host) bool {
	h := b.run.fleet.Lookup(host.Name)
	return hasLocalConnection(host) || h != nil && h.SharesKernel()
}

func hasLocalConnection(host inventory.Host) bool { return host.Connection.Kind == inventory.Local }

// mayRemake reports whether a local stage lies between this one and the last. It may recreate a file that
// this stage removes.
func (b *builder) mayRemake(at int) bool {
	for i := at + 1; i < len(b.done)-1; i++ {
		if slices.ContainsFunc(program.OutlineOf(b.last.Context()).Targets(i), hasLocalConnection) {
			return true
		}
	}
	return false
}

// tryPause returns the ways in which another build may recognize a stage, or nil if it cannot pause there.
func (b *builder) tryPause(at int) []pausedbuild.Matcher {
	defer b.collected.Revert()
	running := pausedbuild.Stages{Steps: program.OutlineOf(b.last.Context()).Steps}
	for _, s := range b.done[:at+1] {
		running.Names = append(running.Names, s.Name)
	}
	matchers := running.Matchers()
	for i, match := range matchers {
		var matches, safe bool
		b.guarded(func() { matches, safe = b.spec(&pausedBuild{}, match).Try(lockPatience, b.localChanges()) })
		if safe {
			return matchers[i:]
		}
		if matches {
			b.paused.unsafe = true
			break
		}
	}
	b.buildWhole()
	return nil
}

func (b *builder) localChanges() string { return b.facts[program.PastHost][program.LocalChangesFact] }

func (b *builder) spec(into *pausedBuild, match pausedbuild.Matcher) pausedbuild.Spec {
	return pausedbuild.Spec{Job: b.last.Context(), Match: match, Run: func(id string) {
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
func (b *builder) pause(stage string, matchers []pausedbuild.Matcher) *pausedBuild {
	for _, match := range matchers {
		paused := &pausedBuild{stage: stage}
		b.guarded(func() { paused.Build = b.spec(paused, match).Start() })
		paused.redo = b.collected.Redo()
		b.collected.Revert()
		if paused.Build != nil {
			return paused
		}
	}
	return nil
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
		paused.Finish(b.localChanges())
	})
	b.paused.unsafe = b.paused.unsafe || paused.Released()
	if paused.Released() || paused.play == nil {
		return nil
	}
	return &sideBuild{Play: paused.play, redo: b.collected.Redo()}
}

// finishOfStage ends the build that was paused for the last stage; see [builder.finish].
func (b *builder) finishOfStage() *sideBuild {
	p := &b.paused
	paused, reserve := p.ofStage, p.reserve
	p.ofStage, p.reserve = nil, nil
	finished := b.finish(paused)
	switch {
	case reserve == nil:
	case finished != nil && !awaitsFile(finished.Play):
		b.finishReserves([]*pausedBuild{reserve})
	default:
		p.awaiting = append(p.awaiting, reserve)
	}
	return finished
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
