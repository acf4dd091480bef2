package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// A filter selects a function of [Host.After] before that has added its work, and may select it without its step.

// hostBranch is such a function on one host.
type hostBranch struct {
	*branch
	host      *Host
	stageTags []string
}

// branches returns those of the user's code.
func (p *Play) branches() (all []hostBranch) {
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				if w.branch != nil && !w.isBuiltIn() {
					all = append(all, hostBranch{w.branch, h, s.Tags})
				}
			}
		}
	}
	return all
}

// warnOfSplitBranches follows a filter, and takes the branches from before it.
func (p *Play) warnOfSplitBranches(all []hostBranch) {
	keptSteps, keptBranches := map[*options]bool{}, map[*branch]bool{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				keptSteps[w.options], keptBranches[w.branch] = true, true
			}
		}
	}
	for _, b := range all {
		switch {
		case slices.Contains(slices.Concat(b.source.tags...), Never): // the recipe expects its step to be left out
		case keptBranches[b.branch] && !keptSteps[b.of.options] && b.source.hasOutput():
			p.warnOfEmptyResult(b.of)
		case !keptBranches[b.branch] && len(p.filter.Stages) == 0 && !b.isSkipped() && b.hasSelectedWork():
			p.Warn("%s", warning.UnselectedResult.Labelf("%s: the tags select a task in this function of After, but that does not run without %s; give that step the same tag",
				b.caller.Short(), b.of.title))
		}
	}
}

func (p *Play) warnOfEmptyResult(s Step) {
	p.Warn("%s", warning.UnselectedResult.Labelf("the recipe gets an empty result for %s, which this run leaves out", s.title))
}

// hasOutput reports whether the result says more than that nothing has changed.
func (w Work) hasOutput() bool {
	task := undelegated(w.Task)
	_, inYAML := task.(program.Flow)
	return w.options != nil && (inYAML || !mayChange(task) || settledPlan(task).Always)
}

// isSkipped reports whether [Filter.SkipTags] leaves out its step.
func (b hostBranch) isSkipped() bool {
	return !Filter{Tags: []string{"all", Never}, SkipTags: b.host.play.filter.SkipTags}.keeps(b.source, b.stageTags)
}

// hasSelectedWork reports whether a pure function adds a task that the filter selects by its own tags.
func (b hostBranch) hasSelectedWork() bool {
	if !b.keepsNothing || len(b.host.play.filter.Tags) == 0 {
		return false
	}
	return slices.ContainsFunc(b.host.likelyWork(b.branch), func(w Work) bool {
		return slices.ContainsFunc(w.tags, b.host.play.filter.selects)
	})
}
