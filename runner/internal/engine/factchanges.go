package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// factChange is the effect of new local files on the facts of later stages. Comparing steps can miss it, since a
// recipe may add no step with the old answer or without one.
type factChange struct {
	outdated []program.UsedFact // their probes have changed
	added    []recipes.Need
	replaces bool // the recipe no longer asks such a host for some other fact
}

func (f factChange) needsNewBuild() bool { return len(f.outdated)+len(f.added) > 0 }

// factChangeIn takes a new build, and one that was paused during the stage. Each may be nil.
func (c *comparison) factChangeIn(ctx context.Context, renewed, paused *sideBuild) (change factChange) {
	buildsAnyway := c.at+1 == len(c.done) && len(c.results)+len(c.awaited) > 0
	if renewed == nil || buildsAnyway {
		return change
	}
	changed := c.uncountedProbes(renewed.Play)
	change.added = c.addedFacts(renewed.Play)
	if paused != nil { // a recipe that reads a file before its stage asks for the old content
		inOrder := c.uncountedProbes(paused.Play)
		changed = slices.DeleteFunc(changed, func(p changedProbe) bool {
			return !slices.ContainsFunc(inOrder, func(other changedProbe) bool { return keyOfFact(other.UsedFact) == keyOfFact(p.UsedFact) })
		})
	}
	if paused != nil && len(c.addedFacts(paused.Play)) == 0 {
		change.added = nil
	}
	for _, p := range c.confirmProbes(ctx, changed, func() (*recipes.Play, error) { return c.buildToCompare(c.facts) }) {
		change.outdated = append(change.outdated, p.UsedFact)
	}
	change.replaces = c.replacesFacts(renewed.Play, change.added)
	return change
}

// uncountedProbes returns the changed probes of later stages, apart from a count; see [comparison.keepValues].
func (c *comparison) uncountedProbes(play *recipes.Play) []changedProbe {
	changed := c.changedProbes(play, c.at+1)
	if len(c.rewritten) == 0 {
		return changed
	}
	for i, p := range changed {
		answered := c.probes[keyOfFact(p.UsedFact)].script
		p.newWords.DropCounted(wordsOfText(answered, c.recentClock()), c.late.counted)
		changed[i].onlyWords = true
	}
	return slices.DeleteFunc(changed, changedProbe.isExplained)
}

// addedFacts returns those that a new build lacks for the later stages, unless they are named after a count.
func (c *comparison) addedFacts(play *recipes.Play) []recipes.Need {
	return slices.DeleteFunc(c.obtainable(play), func(n recipes.Need) bool { return n.Before <= c.at || c.isNamedAfterCount(n) })
}

// isNamedAfterCount reports whether the running build has a fact whose name differs only by a count.
func (c *comparison) isNamedAfterCount(n recipes.Need) bool {
	if len(c.late.counted) == 0 {
		return false
	}
	clock := c.recentClock()
	return slices.ContainsFunc(usedFacts(c.last), func(f program.UsedFact) bool {
		words, old := wordsOfText(n.Name, clock), wordsOfText(f.Name, clock)
		words.DropOld(old)
		words.DropCounted(old, c.late.counted)
		return f.Host == n.Host.Name && len(words) == 0
	})
}

// replacesFacts reports whether a new build drops a fact of the later stages, on a host for which it adds another.
func (c *comparison) replacesFacts(renewed *recipes.Play, added []recipes.Need) bool {
	if len(added) == 0 {
		return false
	}
	kept := probes{}
	kept.noteGiven(renewed)
	return slices.ContainsFunc(usedFacts(c.last), func(f program.UsedFact) bool {
		hasOther := slices.ContainsFunc(added, func(n recipes.Need) bool { return n.Host.Name == f.Host })
		return f.Before > c.at && hasOther && kept[keyOfFact(f)] == nil
	})
}

// reportFactChange is for a run that keeps its build. That fails at its end if it has used an old fact.
func (c *comparison) reportFactChange(change factChange) {
	const hint = "ask for that fact after Play.Result for the task that makes the file"
	stage := c.done[c.at].Name
	if len(change.outdated) > 0 {
		f := change.outdated[0]
		err := fmt.Errorf("the fact %s of %s is out of date: stage %s has changed a local file that its probe depends on; run again, and %s", f.Name, f.Host, stage, hint)
		c.errAtEnd = cmp.Or(c.errAtEnd, err)
		return
	}
	if len(change.added) == 0 {
		return
	}
	n := change.added[0]
	problem := fmt.Sprintf("with the files that stage %s has made, the recipe asks for the fact %s of %s", stage, n.Name, n.Host.Name)
	if change.replaces {
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s, so its later stages may be out of date; run again, and %s", problem, hint))
		return
	}
	c.run.events.Warn(warning.LocalFile.Labelf("%s, which is left for the next run; %s", problem, hint))
}
