package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A recipe may call After once for each local file, or only for some content. Comparing the steps does not show
// that, and a [lateCheck] only tests the functions that have run. So this file counts the functions of both builds.
//
// Invariant: later stages get the functions of a new build, or the run fails. A choice stands with a warning, and
// so does a read before the stage.

// functions has the functions of After in some stages, by their site.
type functions map[site][]stepid.Step

// functionsOf returns those of the later stages, and those that follow a change in the stage that has just run.
func (c *comparison) functionsOf(play *recipes.Play) (current, later functions) {
	var ofStage, rest []stepid.Step
	unseen := c.stagesRun()
	for i, s := range play.Stages {
		unseen[s.Name]--
		switch {
		case unseen[s.Name] < 0:
			rest = append(rest, stepsOf(play, i)...)
		case unseen[s.Name] == 0 && s.Name == c.done[c.at].Name:
			ofStage = c.after(c.inputWrites(), stepsOf(play, i))
		}
	}
	isOther := func(s stepid.Step) bool { return s.Added == nil || s.BuiltIn || !c.run.fleet.Selected(s.Host) }
	return functions(bySite(slices.DeleteFunc(ofStage, isOther))), functions(bySite(slices.DeleteFunc(rest, isOther)))
}

// beyond returns a function from the first site that has more of them than in another build.
func (f functions) beyond(other functions) (step stepid.Step, found bool) {
	byName := func(a, b site) int { return cmp.Or(cmp.Compare(a.line, b.line), cmp.Compare(a.host, b.host)) }
	for _, at := range slices.SortedFunc(maps.Keys(f), byName) {
		if len(f[at]) > len(other[at]) {
			return f[at][0], true
		}
	}
	return step, false
}

// lacksSiteOf reports whether another build has a site that adds nothing in this one.
func (f functions) lacksSiteOf(other functions) bool {
	for at := range other {
		if len(f[at]) == 0 {
			return true
		}
	}
	return false
}

func (c *comparison) countsFunctions() bool {
	return c.renewed != nil && !c.renewed.chose && len(c.rewritten) == 0 && c.late.counted == nil
}

// refuseMissedFunctions returns an error if the stage that has just run would now have more functions.
func (c *comparison) refuseMissedFunctions() error {
	if !c.countsFunctions() || len(c.inputWrites()) == 0 {
		return nil
	}
	ran, _ := c.functionsOf(c.last)
	now, _ := c.functionsOf(c.renewed.Play)
	missed, found := now.beyond(ran)
	switch {
	case !found:
		return nil
	case now.lacksSiteOf(ran):
		c.warnOfChoice(missed)
		return nil
	}
	return fmt.Errorf("%s is out of date: with the local files that stage %s has changed, the recipe would call After more often; "+
		"make the files in an earlier stage, or read them in Host.After", missed.Describe(), c.done[c.at].Name)
}

// recountsFunctions reports whether to replace the later stages, since they have more or fewer functions now.
func (c *comparison) recountsFunctions(paused *sideBuild) bool {
	if !c.countsFunctions() || c.at+1 == len(c.done) {
		return false
	}
	_, old := c.functionsOf(c.last)
	_, now := c.functionsOf(c.renewed.Play)
	step, differs := now.beyond(old)
	if !differs {
		step, differs = old.beyond(now)
	}
	if !differs {
		return false
	}
	if now.lacksSiteOf(old) {
		c.warnOfChoice(step)
		return false
	}
	if paused == nil {
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s may be out of date: stage %s has changed local files, and hrun cannot tell "+
			"whether the recipe needs the old ones, since %s; %s", step.Describe(), c.done[c.at].Name, c.whyUnknown(), unknownHint))
		return false
	}
	_, wanted := c.functionsOf(paused.Play)
	readsAfterStage := maps.EqualFunc(wanted, now, func(a, b []stepid.Step) bool { return len(a) == len(b) })
	if !readsAfterStage {
		c.warnOfChoice(step)
	}
	return readsAfterStage
}

func (c *comparison) warnOfChoice(s stepid.Step) {
	c.run.events.Warn(warning.LocalFile.Labelf("%s: the recipe has chosen its calls of After by the old local files", s.Line))
}
