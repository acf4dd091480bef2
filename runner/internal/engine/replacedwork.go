package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// This file finds the suspects of restores.go.

// replacedWork compares what the stage has run on this machine with the first build.
func (l *lateCheck) replacedWork(ctx context.Context, stage localStage) []*suspect {
	first := l.restores.first
	if first == nil || l.at >= first.end {
		return nil
	}
	defer l.collected.Revert()
	late, untestable := l.lateSitesOf(stage)
	added := l.flatten(l.workOfRun(late))
	old := first.steps
	if first.spare.Play != nil {
		old = slices.Concat(old, l.flatten(l.workOf(first.spare, late, sameResults)))
	}
	ran := stepid.Except(l.used(slices.Concat(listedSteps(l.last, l.at), added, untestable)), l.early.kept)
	gone := bySite(stepid.Except(old, slices.Concat(allListedSteps(l.last), added)))
	fresh, unknown, ofFunctions := bySite(stepid.Except(ran, old)), bySite(untestable), bySite(added)

	var found, unsure []*suspect
	for _, step := range firstOfEachSite(ran) {
		at := site{step.Host, step.Line}
		s := &suspect{site: at, old: gone[at], now: fresh[at], changedBy: first.replacedBy}
		if len(s.now) == 0 { // the line may also add steps to other stages
			s.old = slices.DeleteFunc(s.old, func(o stepid.Step) bool { return o.Stage != step.Stage })
		}
		task, ranHere := s.taskIn(stage)
		if !ranHere || len(s.old)+len(unknown[at]) == 0 {
			continue
		}
		found = append(found, s)
		s.sources = s.certainSources(stage.files)
		if !l.isForOthers(task) && !l.restores.changers[at.host] {
			s.installs = s.filesInstalled(stage)
		}
		switch {
		case len(s.old) == 0, step.BuiltIn, !l.mayRestore(task, stage):
		case len(s.sources) > 0 && !s.old[0].HasTime():
			s.confirm(stage.files)
		default:
			unsure = append(unsure, s)
		}
	}
	if !slices.ContainsFunc(unsure, func(s *suspect) bool { return len(ofFunctions[s.site]) > 0 }) {
		late = nil // a function may have side effects
	}
	l.confirmSuspects(ctx, unsure, stage.files, old, late)
	return found
}

// mayRestore reports whether a task works on the control node itself, or its stage has written a file back.
func (c *comparison) mayRestore(t converge.LocalTask, stage localStage) bool {
	_, isChanger := c.restores.changers[t.Host]
	rewrites := slices.Contains(slices.Collect(maps.Values(stage.fates)), writeback.Rewritten)
	return rewrites || c.isForThisMachine(t) && (isChanger || c.isForOthers(t))
}

// confirmSuspects confirms those whose lines differ from the old steps in every new build. If the stage has
// removed a file that the build needs, it confirms those without a time, if some file explains them.
func (l *lateCheck) confirmSuspects(ctx context.Context, suspects []*suspect, files writeback.Watch, old []stepid.Step, late map[site]bool) {
	if len(suspects) == 0 {
		return
	}
	listOf := func(steps []stepid.Step) (list stepList) {
		all := bySite(steps)
		for _, s := range suspects {
			list.all = append(list.all, all[s.site]...)
		}
		list.later = list.all
		return list
	}
	listOfBuild := func(b *sideBuild) stepList {
		return listOf(slices.Concat(allListedSteps(b.Play), l.flatten(l.workOf(b, late, sameResults))))
	}
	differs := func(s *suspect) bool { return !s.old[0].HasTime() && len(files.Sources(s.texts())) > 0 }
	renewed, err := l.sideBuild()
	if err == nil && len(renewed.Stages) > l.at {
		changed := l.changedIn(ctx, listOf(old), listOfBuild(renewed), nil, listOfBuild)
		differs = func(s *suspect) bool { return len(changed.OnLines(s.old)) > 0 }
	}
	for _, s := range suspects {
		if differs(s) {
			s.confirm(files)
		} else {
			s.sources = nil
		}
	}
}

// lateSitesOf looks at the functions that may hold a file, on hosts that have worked on this machine. It
// returns the sites of those that can be called again, and the steps of the others.
func (l *lateCheck) lateSitesOf(stage localStage) (late map[site]bool, untestable []stepid.Step) {
	late = l.testableSites()
	maps.DeleteFunc(late, func(at site, _ bool) bool { return len(stage.tasks[at.host]) == 0 })
	var others []*program.AfterFunc
	for _, fn := range l.called {
		switch at := (site{fn.Host, fn.Line}); {
		case fn.Source != nil && !fn.Source.Pure && !fn.HoldsFile(true):
			delete(late, at)
		case !late[at] && fn.HoldsFile.ShowsRead():
			others = append(others, fn)
		}
	}
	return late, l.flatten(addedBy(others))
}

func allListedSteps(play *recipes.Play) (all []stepid.Step) {
	for stage := range play.Stages {
		all = append(all, listedSteps(play, stage)...)
	}
	return all
}

func bySite(steps []stepid.Step) work {
	w := work{}
	for _, s := range steps {
		w[site{s.Host, s.Line}] = append(w[site{s.Host, s.Line}], s)
	}
	return w
}

func firstOfEachSite(steps []stepid.Step) (first []stepid.Step) {
	seen := map[site]bool{}
	for _, s := range steps {
		at := site{s.Host, s.Line}
		if !seen[at] {
			first = append(first, s)
		}
		seen[at] = true
	}
	return first
}
