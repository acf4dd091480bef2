package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// This file runs the builds that show which files a recipe reads before it adds a stage; see earlyreads.go.

// maxBlockedBuild is how long a build may take before the paused ones are released, whose lock it may need.
const maxBlockedBuild = 30 * time.Second

// pausedBuilds are those that have yet to finish.
type pausedBuilds struct {
	ofStage  *pausedBuild   // for the stages that follow the running one; may be nil
	reserve  *pausedBuild   // in case those need a file that is missing after it; may be nil
	awaiting []*pausedBuild // the reserves of earlier stages, until the files exist

	exclusive bool // one had to be released, so there are no more reserves
	blocking  bool // it has blocked its stage, so there are no more at all
}

type pausedBuild struct {
	*pausedbuild.Build
	stage string
	redo  func()        // sets the recipe's fields as the first part has
	play  *recipes.Play // nil if the build has failed
}

func (p *pausedBuilds) all() []*pausedBuild {
	all := append(slices.Clone(p.awaiting), p.reserve, p.ofStage)
	return slices.DeleteFunc(all, func(b *pausedBuild) bool { return b == nil })
}

// alongside runs another build.
func (p *pausedBuilds) alongside(build func()) {
	for _, paused := range p.all() {
		defer time.AfterFunc(maxBlockedBuild, paused.Release).Stop()
	}
	build()
}

// beforeStage implements [schedule.Scheduler.Starting].
func (b *builder) beforeStage(s *recipes.Stage) {
	at := slices.Index(b.done, s)
	if at < 0 || !b.changesLocalFiles(b.last) || b.run.engine.share != nil {
		return
	}
	goesOn, awaits := slices.ContainsFunc(b.done[at+1:], inGo), awaitsFile(b.last)
	if !goesOn && !awaits || !b.worksLocally(at) || !b.mayPause() {
		return
	}
	if (awaits || b.mayRemake(at)) && !b.paused.exclusive {
		b.paused.reserve = b.pauseAfter(at)
	}
	if goesOn {
		b.paused.ofStage = b.pauseAfter(at)
	}
}

func awaitsFile(play *recipes.Play) bool {
	return slices.ContainsFunc(play.Needs(), func(n recipes.Need) bool { return program.AwaitedFile(n.Name) != "" })
}

// mayRemake reports whether a later stage may make a file that this one removes, for yet another.
func (b *builder) mayRemake(at int) bool {
	for i := at + 1; i < len(b.done)-1; i++ {
		if slices.ContainsFunc(program.OutlineOf(b.last.Context()).Targets(i), hasLocalConnection) {
			return true
		}
	}
	return false
}

func hasLocalConnection(host inventory.Host) bool { return host.Connection.Kind == inventory.Local }

// worksLocally reports whether a stage lists work for this machine. A playbook may always delegate some.
func (b *builder) worksLocally(at int) bool {
	s := b.done[at]
	return !s.ReadOnly() && (!inGo(s) || slices.ContainsFunc(program.OutlineOf(b.last.Context()).Targets(at), b.isLocal))
}

func (b *builder) isLocal(host inventory.Host) bool {
	h := b.run.fleet.Lookup(host.Name)
	return hasLocalConnection(host) || h != nil && h.SharesKernel()
}

// mayPause reports false if another build might reset results that hrun cannot restore.
func (b *builder) mayPause() bool {
	unguarded := slices.ContainsFunc(b.collected.called, func(fn *program.AfterFunc) bool {
		s := sourceOf(fn)
		return s.Collects && (fn.Source == nil || s.Reset != program.ResetNone)
	})
	return !b.paused.blocking && (!unguarded || b.collected.Collected())
}

// pauseAfter finds a stage by its work, since a loop over a map may move it, or else by its name. It may return nil.
func (b *builder) pauseAfter(at int) *pausedBuild {
	for _, id := range []func(pastStage) string{pastStage.sum, func(s pastStage) string { return s.name }} {
		paused := &pausedBuild{stage: b.done[at].Name}
		b.collected.compared = true
		b.guarded(func() {
			paused.Build = pausedbuild.Start(b.last.Context(), matchLast(b.last, at, id), func(id string) {
				paused.play, _ = b.plainBuild(b.factsWith(pausedbuild.Fact, id)) // a new build reports an error that is real
			})
		})
		paused.redo = b.collected.Redo()
		b.collected.Revert()
		if paused.Build != nil {
			return paused
		}
	}
	return nil
}

// matchLast matches the stage of a play at an index, after any others with the same ID.
func matchLast(play *recipes.Play, at int, id func(pastStage) string) pausedbuild.Match {
	idAt := func(i int) string {
		return id(pastStage{play.Stages[i].Name, program.OutlineOf(play.Context()).Steps(i)})
	}
	wanted, left := idAt(at), 0
	for i, s := range play.Stages[:at+1] {
		if s.Name == play.Stages[at].Name && idAt(i) == wanted {
			left++
		}
	}
	return func(name string, steps []stepid.Step) bool {
		if id(pastStage{name, steps}) == wanted {
			left--
		}
		return left == 0
	}
}

// factsWith returns a copy of the facts, with one more of [program.PastHost].
func (b *builder) factsWith(name, fact string) recipes.Facts {
	known := recipes.Facts{}
	for host, facts := range b.facts {
		known[host] = maps.Clone(facts)
	}
	known.Add(program.PastHost, name, fact)
	return known
}

// finish returns nil if there is no such build, or if it has failed or was released.
func (b *builder) finish(paused *pausedBuild) *sideBuild {
	if paused == nil {
		return nil
	}
	defer b.collected.Revert()
	b.guarded(func() {
		paused.redo()
		paused.Finish(b.facts[program.PastHost][program.LocalChangesFact])
	})
	b.paused.exclusive = b.paused.exclusive || paused.Released()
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
	p.blocking = p.blocking || paused != nil && paused.Released()
	switch {
	case finished != nil && !awaitsFile(finished.Play):
		b.finish(reserve)
	case reserve != nil:
		p.awaiting = append(p.awaiting, reserve)
	}
	return finished
}

// finishAll is for the end of a run.
func (b *builder) finishAll() {
	all := b.paused.all()
	b.paused = pausedBuilds{}
	for _, paused := range slices.Backward(all) {
		b.finish(paused)
	}
}
