package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Go code can read a local file in many ways, and hrun sees none of them. So after a stage has changed
// the control node, the play is built again, and compared with the one that is running.
//
// Invariant: later stages run as they are built now, except as earlyreads.go describes. If a step of the stage
// itself has come after the change, and is built differently now, the run fails.

// followLocalFiles is like [comparison.compare], if the stage has changed the control node.
func (c *comparison) followLocalFiles(ctx context.Context) (outdated bool, err error) {
	if program.BuildOf(c.last.Context()).Simulation.Active {
		return false, nil
	}
	c.changes, c.branches = c.run.fleet.TakeLocalChanges()
	reads := c.run.fleet.TakeLocalReads()
	if c.run.fleet.Check() {
		return false, nil
	}
	c.noteWritingReads(reads)
	c.warnOfUnsharedFiles()
	if len(c.changes) > 0 {
		c.watchWrites()
		c.saved.NoteChange()
	}
	if c.uncompared != nil {
		c.noteUncompared(c.stepsRun())
	}
	cacheUsers := c.checkCaches()
	c.findOldUses()
	c.findOldEmbeds()
	c.noteForRetry()
	c.collected.EndStage()
	c.checkObservedCaches(cacheUsers)
	if c.buildsOnce {
		return false, nil
	}
	c.written = c.findWritten()
	if len(c.changes) == 0 && c.late.changed == nil && !c.hasReplacedPair() {
		c.finishOfStage()
		calls := c.lateCalls()
		calls.checkRestores(ctx)
		calls.checkRescues(ctx)
		return false, nil
	}
	check := c.newLateCheck()
	if len(c.changes) > 0 {
		c.facts.Add(program.PastHost, program.LocalChangesFact, rand.Text())
	}
	paused := c.finishOfStage()
	c.conceal(paused)
	c.checkKept()
	check.findEarlyReads(ctx)
	check.checkRestores(ctx)
	check.checkRescues(ctx)
	if len(c.changes) == 0 {
		return false, check.verify(ctx)
	}
	c.branches = slices.DeleteFunc(slices.Concat(c.branches, check.nestedBranches()), check.skips)
	outdated, err = c.compare(ctx, paused)
	if err == nil {
		err = check.verify(ctx)
	}
	c.notePair(c.done[c.at].Name, paused, c.renewed)
	c.noteFirstWithFiles(paused)
	c.late.written = c.late.written || len(c.inputWrites()) > 0
	c.late.changed = cmp.Or(c.renewed, c.late.changed)
	outdated = outdated && !c.late.onlyCounts(c.later, c.all)
	if err == nil {
		err = c.refuseMissedFunctions()
	}
	var facts factChange
	if err == nil {
		facts = c.factChangeIn(ctx, c.renewed, paused)
	}
	asks := facts.needsNewBuild() && !c.renewed.chose && len(c.rewritten) == 0
	grows := !outdated && err == nil && (asks || c.gainsLateStage(paused) || c.recountsFunctions(paused))
	if (outdated || asks) && c.run.engine.share != nil { // one worker cannot change the play
		return false, fmt.Errorf("stage %s has changed a local file, but the later stages have run with the old one; in a distributed run, make the file beforehand", c.done[c.at].Name)
	}
	if c.renewed != nil && len(c.later) == 0 && err == nil {
		if len(c.early.withheld) == 0 { // after a restore, the paused build has read the file in between
			c.checkBothReads(ctx, paused)
		}
		c.early.forget()
		outdated = grows || paused != nil && c.renewsLateWork()
	} else if outdated && err == nil {
		kept := c.keepEarlyReads(ctx, paused)
		outdated = !kept
	}
	if outdated {
		c.writeBacks.replacedAfter = c.done[c.at].Name
		c.noteRescues(ctx)
		c.watchRestores()
	} else {
		c.noteReference(paused)
		c.reportFactChange(facts)
	}
	return outdated, err
}

// comparison compares the running play with new builds, after the stage at an index.
type comparison struct {
	*builder
	at       int
	changes  []converge.LocalChange
	branches []converge.LocalBranch
	written  writtenFiles
	renewed  *sideBuild    // a new build; may be nil
	later    stepid.Values // see [difference]
	newOnly  bool          // no step can be outdated, so no function of After needs a made-up result

	writingReads []converge.LocalChange // see [comparison.noteWritingReads]

	use map[string]converge.StepUse // by host; see [comparison.used]

	// Of the running play:
	rest   stepid.Values // the stages that are left
	listed stepid.Values // all stages
	all    stepid.Values // those, and the branches
}

// difference is how a new build differs.
type difference struct {
	play    *sideBuild
	stale   stepid.Values // new in the stage that has just run
	later   stepid.Values // new in later stages, or gone from them
	dropped stepid.Values // of later stages, from lines that add nothing now
	ignored stepid.Values // from new lines, which the recipe's first choice leaves out
	own     stepid.Values // new in the very steps that have changed the control node
	earlier bool          // anything that has run is built differently
	renamed bool          // a stage that has run has another name, or is gone
}

// compare reports whether the stages that are left have to be replaced. Paused may be nil.
func (c *comparison) compare(ctx context.Context, paused *sideBuild) (outdated bool, err error) {
	c.newOnly = len(c.branches) == 0 && !c.hasGoSteps()
	if c.newOnly && !inGo(c.done[c.at]) {
		return false, nil
	}
	outline := program.OutlineOf(c.last.Context())
	if c.newOnly && (outline.MayReset || outline.LacksSource) && !c.mayHaveUnseenFiles() {
		return false, nil
	}
	c.readBaseline()
	c.listed = c.all.With(c.rest)
	c.all = maps.Clone(c.listed)
	c.all.Add(outline.BuiltHandlers, c.run.started)
	for _, branch := range c.branches {
		c.all.Add(branch.Ran, c.run.started)
	}
	d, err := c.lastingDifference(ctx)
	c.conceal(d.play)
	if c.newOnly && !c.mayGetGoSteps() { // the recipe may mean such work for the next run
		c.reportNewWork(d)
		c.reportFactChange(c.factChangeIn(ctx, d.play, paused))
		return false, nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && c.failsOnPrecondition(ctx, paused) {
		c.warnOfKeptFiles(err)
		c.reportFactChange(c.factChangeIn(ctx, paused, nil))
		return false, nil
	}
	if err != nil {
		return false, c.unbuildable(err)
	}
	if d.play != nil && d.play.chose && c.choosesByChance() {
		return false, nil
	}
	if (d.earlier || d.renamed) && len(d.later) > 0 && c.onlyVaries(ctx, d) {
		d.later = nil
	}
	c.renewed, c.later = d.play, d.later
	c.uncompared = nil
	c.rewritten = c.rewritten.With(d.own)
	if len(c.rewritten) > 0 {
		c.late.count(c.rewritten, c.all)
		return false, c.keepValues(d.stale.With(d.later))
	}
	if len(d.stale) > 0 {
		return false, c.staleError(d.stale)
	}
	if len(d.later) > 0 && len(d.dropped) > 0 && len(c.last.Needs()) == 0 {
		return false, fmt.Errorf("%s is out of date after stage %s, but with the new local files the recipe leaves out %s; do not choose tasks by a file that the run changes", d.later.Step(), c.done[c.at].Name, d.dropped.Step())
	}
	if len(d.dropped) > 0 && len(c.last.Needs()) == 0 {
		c.run.events.Warn(warning.LocalFile.Labelf("%s runs with the local files from before stage %s, since with the new ones the recipe leaves it out", d.dropped.Step(), c.done[c.at].Name))
	}
	if len(d.later) == 0 && len(c.last.Needs()) == 0 {
		c.warnOfIgnored(d.ignored)
	}
	return len(d.later) > 0, nil
}

func (c *comparison) staleError(stale stepid.Values) error {
	return fmt.Errorf("%s is out of date: stage %s has changed a local file after the recipe read it; "+
		"make the file in an earlier stage, or read it in Host.After; to use the old content, read it outside Build", stale.Step(), c.done[c.at].Name)
}

// stepsOfBranches calls their functions again.
func (c *comparison) stepsOfBranches() (steps []stepid.Step) {
	c.collected.Isolate(func() {
		for _, branch := range c.branches {
			steps = append(steps, branch.Again()...)
		}
	})
	return steps
}

func (c *comparison) warnOfIgnored(steps stepid.Values) {
	if len(steps) > 0 {
		c.run.events.Warn(warning.LocalFile.Labelf("%s is left for the next run, since the recipe has chosen its tasks by the old local files", steps.Step()))
	}
}

// needsSpare reports whether the play may be compared, and has functions that run late. The comparison calls
// those, so it takes them from a spare build that has read the same files. That is made before the build
// that runs, since a recipe may keep its latest steps and handlers in its own fields.
func (b *builder) needsSpare(play *recipes.Play) bool {
	return b.changesLocalFiles(play) && program.OutlineOf(play.Context()).Hides()
}

// changesLocalFiles reports false for a check or a simulation.
func (b *builder) changesLocalFiles(play *recipes.Play) bool {
	return !b.run.fleet.Check() && !program.BuildOf(play.Context()).Simulation.Active
}

// readBaseline takes the listed steps from the running play, and the likely ones from the spare build.
func (c *comparison) readBaseline() {
	c.all, c.rest = stepid.Values{}, stepid.Values{}
	for i := range c.last.Stages {
		to := c.rest
		if i <= c.at {
			to = c.all
		}
		to.Add(listedSteps(c.last, i), c.run.started)
	}
	if c.spare == nil {
		return
	}
	unseen := c.stagesRun()
	for i, s := range c.spare.Stages {
		if unseen[s.Name] <= 0 {
			c.rest.Add(c.likelySteps(c.spare, i), c.run.started)
		}
		unseen[s.Name]--
	}
}

// stagesRun counts them by name.
func (c *comparison) stagesRun() map[string]int {
	count := map[string]int{}
	for _, s := range c.done[:c.at+1] {
		count[s.Name]++
	}
	return count
}

// keepValues is for a recipe that rewrites a file which it has read, as to count its releases. A new build
// would count twice, so the running one stands, unless more than that count has changed.
func (c *comparison) keepValues(changed stepid.Values) error {
	counted := c.rewritten.NewWords(c.all)
	for word := range changed.NewWords(c.all) {
		if !counted[word] {
			return fmt.Errorf("a local file is out of date after stage %s, but the recipe cannot read it again, since %s rewrites a file that it was built from; do that in a script", c.done[c.at].Name, c.rewritten.Step())
		}
	}
	return nil
}

// inGo reports whether a stage may be that of a Go recipe. A playbook reads its files late.
func inGo(s *recipes.Stage) bool {
	return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool {
		return len(h.Work) == 0 || slices.ContainsFunc(h.Work, func(w recipes.Work) bool {
			flow, is := w.Task.(program.Flow)
			return !is || flow.Call != nil
		})
	})
}

// hasGoSteps reports whether a stage or a step of a Go recipe comes after a change.
func (c *comparison) hasGoSteps() bool {
	return slices.ContainsFunc(c.done[c.at+1:], inGo) || inGo(c.done[c.at]) && len(c.after(c.changes, stepsOf(c.last, c.at))) > 0
}

// mayGetGoSteps reports whether a loop over the files that the stage has made may add some.
func (c *comparison) mayGetGoSteps() bool {
	return c.changesForOthers() || isOneLocalHost(c.done[c.at]) && program.OutlineOf(c.last.Context()).ListsFiles()
}

func (c *comparison) changesForOthers() bool {
	return slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Auxiliary || l.Delegated })
}

// reportNewWork fails the run if a step that it leaves out seems to send a file, and otherwise warns.
func (c *comparison) reportNewWork(d difference) {
	if len(d.later) == 0 {
		return
	}
	problem := fmt.Sprintf("with the files that stage %s has made, the recipe adds %s, which is left for the next run; "+
		"to run it at once, make the files on recipes.ControlNode", c.done[c.at].Name, d.later.Step())
	steps := d.later.OnLines(c.listOf(d.play).later)
	reads := slices.ContainsFunc(steps, mayHideRead) && c.probeForReads()
	if slices.ContainsFunc(steps, c.seemsToSend(reads)) {
		c.errAtEnd = cmp.Or(c.errAtEnd, errors.New(problem))
		return
	}
	c.run.events.Warn(warning.LocalFile.Label(problem))
}

// mayHaveUnseenFiles reports whether the recipe may use files from the last stage, and no new build follows anyway.
func (c *comparison) mayHaveUnseenFiles() bool {
	outline := program.OutlineOf(c.last.Context())
	if len(c.last.Needs()) > 0 {
		return false
	}
	if outline.LacksSource {
		return c.access.afterLastStage
	}
	return c.changesForOthers() || outline.ListsFiles()
}

// listedSteps leaves out the functions of After.
func listedSteps(play *recipes.Play, stage int) []stepid.Step {
	return slices.DeleteFunc(stepsOf(play, stage), func(s stepid.Step) bool { return s.Hidden != nil })
}

// likelySteps returns what those add for made-up results. The rest is left to [lateCheck].
func (c *comparison) likelySteps(play *recipes.Play, stage int) []stepid.Step {
	return c.likelyStepsOf(&sideBuild{Play: play}, stage)
}

func (c *comparison) likelyStepsOf(b *sideBuild, stage int) (all []stepid.Step) {
	steps := slices.DeleteFunc(stepsOf(b.Play, stage), func(s stepid.Step) bool { return s.Likely == nil })
	if c.newOnly || len(steps) == 0 {
		return nil
	}
	c.collected.Isolate(func() {
		if b.redo != nil {
			b.redo()
		}
		for _, s := range steps {
			all = append(all, s.Likely()...)
		}
	})
	return all
}

// matters reports whether a difference has to be confirmed. One in the changing steps themselves may come from
// the order of a map, and only affects the stages that follow.
func (c *comparison) matters(d difference) bool {
	goesOn := c.at+1 < len(c.done) || len(c.last.Needs()) > 0
	return len(d.stale)+len(d.later) > 0 || len(d.own) > 0 && goesOn
}

func (c *comparison) lastingDifference(ctx context.Context) (difference, error) {
	d, err := c.difference()
	if err != nil || !d.earlier && len(d.stale) == 0 { // whatever the cause, the new stages fit those that have run
		return d, err
	}
	if !c.matters(d) {
		return d, nil
	}
	varying := d.stale
	for range stepid.Confirmations(ctx) {
		again, err := c.difference()
		if err != nil || ctx.Err() != nil {
			return difference{}, err
		}
		d.stale, d.later = d.stale.Within(again.stale), d.later.Within(again.later)
		d.own = d.own.Within(again.own)
		if !c.matters(d) {
			break
		}
	}
	if len(d.stale)+len(c.rewritten) == 0 {
		listed := c.outdatedListed(ctx, varying)
		d.stale = listed.With(c.outdatedBranches(ctx, varying))
	}
	return d, nil
}

// difference builds the play once more. It knows stages by their names, since their order may vary.
func (c *comparison) difference() (d difference, err error) {
	d.play, err = c.sideBuild()
	if err != nil {
		return d, err
	}
	play := d.play.Play
	unseen, lacking := c.stagesRun(), c.at+1
	alone := !slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Host != c.changes[0].Host })
	changed := map[[2]string]bool{} // if several hosts have, one may have outdated the step of another
	for _, l := range c.changes {
		changed[[2]string{l.Host, l.Line}] = alone
	}
	ran, current, later := stepid.Values{}, stepid.Values{}, stepid.Values{}
	appended := stepid.Values{} // the later stages that follow all of those that have run
	for i, s := range play.Stages {
		steps := listedSteps(play, i)
		if unseen[s.Name] == 0 {
			steps = append(steps, c.likelySteps(play, i)...)
			later.Add(steps, c.run.started)
			if lacking == 0 {
				appended.Add(steps, c.run.started)
			}
			continue
		}
		unseen[s.Name]--
		lacking--
		ran.Add(steps, c.run.started)
		if s.Name == c.done[c.at].Name && unseen[s.Name] == 0 {
			current.Add(c.used(c.after(c.changes, steps)), c.run.started)
			changers := stepid.Values{}
			changers.Add(slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !changed[[2]string{s.Host, s.Line}] }), c.run.started)
			d.own = changers.Without(current).Without(c.all)
		}
	}
	for _, n := range play.Needs() {
		if file := program.AwaitedFile(n.Name); file != "" && lacking > 0 {
			return d, &fs.PathError{Op: "open", Path: file, Err: fs.ErrNotExist}
		}
	}
	current.Add(c.stepsOfBranches(), c.run.started)
	d.own = d.own.Without(c.early.withheld)
	d.stale, d.earlier = current.Without(c.all).Without(c.early.withheld), len(ran.Without(c.all)) > 0
	d.renamed = lacking > 0
	all := ran.With(later)
	// A recipe may choose its work by a local file, as in "unless the key exists, make it and hand it
	// out". That choice stands, so only the lines that are in both builds count.
	needsMore := slices.ContainsFunc(play.Needs(), func(n recipes.Need) bool {
		return !slices.ContainsFunc(c.last.Needs(), func(old recipes.Need) bool { return old.Name == n.Name })
	})
	dropsStage := lacking > 0 && len(play.Stages) < len(c.done) // its work may all come from After
	chose := !needsMore && (dropsStage || len(c.listed.FromLinesOf(all)) < len(c.listed))
	switch {
	case c.at+1 < len(c.done) && lacking > 0 && chose: // a lost value may be random; see standing.go
		d.later = later.Without(c.all)
	case c.at+1 < len(c.done):
		d.later = later.Without(c.all).With(c.rest.Without(all))
	case len(c.last.Needs()) == 0: // otherwise the other stages get a new build anyway
		d.later = appended.Without(c.all)
	}
	if chose {
		d.ignored = d.stale.With(d.later).OutsideLinesOf(c.all)
		d.stale, d.later = d.stale.FromLinesOf(c.all), d.later.FromLinesOf(c.all).FromLinesOf(all)
		d.dropped = c.rest.OutsideLinesOf(all)
		d.earlier = true
		d.play.chose = true
	}
	return d, nil
}

// after returns the steps of the stage that some changes may have outdated. The control node's own
// steps count only from its first script on, since one of them may write the very file that it has read.
func (c *comparison) after(changes []converge.LocalChange, steps []stepid.Step) (after []stepid.Step) {
	byHost := map[string][]stepid.Step{}
	for _, s := range steps {
		byHost[s.Host] = append(byHost[s.Host], s)
	}
	byControlNode := slices.ContainsFunc(changes, func(l converge.LocalChange) bool { return l.Auxiliary })
	for _, h := range c.done[c.at].Hosts {
		auxiliary := program.IsAuxiliary(h.Host)
		first := slices.IndexFunc(changes, func(l converge.LocalChange) bool { return l.Host == h.Name && (l.Script || !auxiliary) })
		own := byHost[h.Name]
		from := len(own)
		switch {
		case first >= 0 && (auxiliary || !byControlNode):
			from = indexAfter(changes[first], own)
		case !auxiliary && c.run.fleet.Selected(h.Name):
			from = 0
		}
		for _, l := range c.writingReads {
			if l.Host == h.Name || isLookup(l) && c.run.fleet.Selected(h.Name) {
				from = min(from, indexAfter(l, own))
			}
		}
		after = append(after, own[from:]...)
	}
	return after
}

// indexAfter returns the index of the step that follows a change, or 0 if the change is not among the steps.
func indexAfter(change converge.LocalChange, steps []stepid.Step) int {
	at := slices.IndexFunc(steps, func(s stepid.Step) bool { return s.Title == change.Task })
	if at < 0 { // its name has changed
		at = slices.IndexFunc(steps, func(s stepid.Step) bool { return s.Line == change.Line })
	}
	return at + 1
}

// used drops the steps that the stage did not need. A worker keeps all, since it sees only its own hosts.
func (c *comparison) used(steps []stepid.Step) []stepid.Step {
	if c.run.engine.share != nil {
		return steps
	}
	if c.use == nil {
		c.use = map[string]converge.StepUse{}
		for _, h := range c.run.fleet.Hosts() {
			c.use[h.Name] = h.StepUse(c.done[c.at].Name)
		}
	}
	return slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return c.use[s.Host].Unused(s) })
}

// stepsOf returns the steps of a stage, including those around its rolling updates.
func stepsOf(play *recipes.Play, stage int) []stepid.Step {
	outline := program.OutlineOf(play.Context())
	return append(outline.Steps(stage), outline.AroundUpdates(stage)...)
}
