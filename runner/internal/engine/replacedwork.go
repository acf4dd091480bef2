package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// This file finds the suspects of restores.go.

// replacedWork compares what the stage has run on this machine with the first build.
func (l *lateCheck) replacedWork(ctx context.Context, local []converge.LocalTask) []*suspect {
	first := l.restores.first
	if first == nil || l.at >= first.end {
		return nil
	}
	defer l.collected.Revert()
	late, untestable := l.lateSitesOf(local)
	added := l.flatten(l.workOfRun(late))
	old := first.steps
	if first.spare.Play != nil {
		old = slices.Concat(old, l.flatten(l.workOf(first.spare, late, sameResults)))
	}
	ran := stepid.Except(l.used(slices.Concat(listedSteps(l.last, l.at), added, untestable)), l.early.kept)
	gone := bySite(stepid.Except(old, slices.Concat(allListedSteps(l.last), added)))
	fresh, unknown := bySite(stepid.Except(ran, old)), bySite(untestable)

	var found, onControlNode []*suspect
	for _, step := range firstOfEachSite(ran) {
		at := site{step.Host, step.Line}
		s := &suspect{site: at, old: gone[at], now: fresh[at], changedBy: first.replacedBy}
		if len(s.now) == 0 { // the line may also add steps to other stages
			s.old = slices.DeleteFunc(s.old, func(o stepid.Step) bool { return o.Stage != step.Stage })
		}
		i := slices.IndexFunc(local, at.mayHaveAdded)
		if i < 0 || len(s.old)+len(unknown[at]) == 0 {
			continue
		}
		s.sources = l.restores.files.Quoted(s.texts())
		found = append(found, s)
		forOthers := local[i].Delegated || l.isAuxiliary(at.host)
		if !forOthers {
			s.installs = s.filesInstalled(local)
		}
		_, isChanger := l.restores.changers[at.host]
		if len(s.old) > 0 && !step.BuiltIn && l.isForThisMachine(local[i]) && (forOthers || isChanger) {
			onControlNode = append(onControlNode, s)
		}
	}
	l.confirmSuspects(ctx, onControlNode, old, late)
	return found
}

// mayHaveAdded is true for any line of a host on this machine, since one step may pass a value to another.
func (at site) mayHaveAdded(t converge.LocalTask) bool {
	return t.Host == at.host && (!t.Delegated || t.Line == at.line)
}

// filesInstalled returns the files that the suspect's line has written, or nil if one of its steps is a script.
func (s *suspect) filesInstalled(local []converge.LocalTask) (paths []string) {
	mayBeScript := slices.ContainsFunc(s.now, func(step stepid.Step) bool {
		task, _ := step.FileUse.Task.(tasks.Task)
		return !localuse.WritesWholeFiles(task)
	})
	for _, t := range local {
		switch {
		case t.Host != s.host || t.Line != s.line:
		case !t.Script:
			paths = append(paths, t.Overwrites...)
		case mayBeScript:
			return nil
		}
	}
	return paths
}

// texts returns those that the line has lost, and those that it has gained.
func (s *suspect) texts() (old, now []string) {
	return stepid.LostTexts(s.old, s.now), stepid.LostTexts(s.now, s.old)
}

// confirmSuspects marks those whose lines differ from the old steps in every new build. If the stage has
// removed a file that the build needs, it marks those without a time, if some file explains them.
func (l *lateCheck) confirmSuspects(ctx context.Context, suspects []*suspect, old []stepid.Step, late map[site]bool) {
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
	var changed stepid.Values
	renewed, err := l.sideBuild()
	compared := err == nil && len(renewed.Stages) > l.at
	if compared {
		changed = l.changedIn(ctx, listOf(old), listOfBuild(renewed), nil, listOfBuild)
	}
	for _, s := range suspects {
		sources := l.restores.files.Sources(s.texts())
		s.confirmed = len(changed.OnLines(s.old)) > 0 || !compared && len(sources) > 0 && !s.old[0].HasTime()
		if s.confirmed {
			s.sources = sources
			s.inDoubt = len(s.now) < len(s.old)
		}
	}
}

// lateSitesOf returns the testable sites of the hosts that have worked on this machine, and the steps
// of their other functions if those hold a file.
func (l *lateCheck) lateSitesOf(local []converge.LocalTask) (late map[site]bool, untestable []stepid.Step) {
	hosts := map[string]bool{}
	for _, t := range local {
		hosts[t.Host] = true
	}
	late = map[site]bool{}
	for at := range l.testableSites() {
		if hosts[at.host] {
			late[at] = true
		}
	}
	holdsNone := func(fn *program.AfterFunc) bool {
		return !hosts[fn.Host] || late[site{fn.Host, fn.Line}] || !fn.HoldsFile.ShowsRead()
	}
	return late, l.flatten(addedBy(slices.DeleteFunc(slices.Clone(l.called), holdsNone)))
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
