package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

const steadyHint = "Build runs several times, and must give the same work: pass a time or a random value as a parameter, and sort the keys of a map"

// past is the stages that have run, as they were built then.
type past []pastStage

type pastStage struct {
	stage *recipes.Stage
	name  string
	steps []stepid.Step
	sum   func() string // of the name and the steps, without times
}

func newPastStage(s *recipes.Stage, steps []stepid.Step) pastStage {
	return pastStage{s, s.Name, steps, sync.OnceValue(func() string {
		sums := []string{s.Name}
		for _, step := range steps {
			sums = append(sums, step.Host+step.Timeless().Sum())
		}
		return stepid.SumOfSet(sums)
	})}
}

func stagesOf(play *recipes.Play, from, to int) (all past) {
	for i := from; i < to; i++ {
		all = append(all, newPastStage(play.Stages[i], stepsOf(play, i)))
	}
	return all
}

func (p past) sums() (all []string) {
	for _, s := range p {
		all = append(all, s.sum())
	}
	return all
}

func (p past) steps() (all []stepid.Step) {
	for _, s := range p {
		all = append(all, s.steps...)
	}
	return all
}

// expanded returns the steps of some stages, and those that their functions of After have added and their deferred
// tasks have made. It does not call the functions on the lines that are skipped.
func (b *builder) expanded(p past, skipped map[string]bool) []stepid.Step {
	all := p.steps()
	added := make([][]stepid.Step, len(all))
	for _, i := range b.collected.orderOf(all) {
		if !skipped[all[i].Line] {
			added[i] = all[i].Added(b.facts)
		}
	}
	all = append(all, slices.Concat(added...)...)
	return append(all, madeBy(all, b.answers)...)
}

// madeBy returns the tasks that the deferred ones among some steps make from their answers.
func madeBy(steps []stepid.Step, answers map[any]any) (all []stepid.Step) {
	for _, s := range steps {
		if s.Made == nil {
			continue
		}
		content, made := s.Made(answers)
		if !made {
			continue
		}
		task := stepid.Step{Host: s.Host, Title: s.Title, Line: s.Line, Content: content, Rescues: s.Rescues, BuiltIn: s.BuiltIn}
		if s.Name != "" { // nothing else may tell it from the others of its loop
			task.Follows = []string{s.Name}
		}
		all = append(all, task)
	}
	return all
}

// notePast tells the next builds which steps have run.
func (b *builder) notePast() {
	if len(b.past) >= len(b.done) {
		return
	}
	latest := stagesOf(b.last, len(b.past), len(b.done))
	b.past = append(b.past, latest...)
	if program.OutlineOf(b.last.Context()).Gap.Len() > 0 {
		b.afterGaps = append(b.afterGaps, latest...)
	}
	maps.Insert(b.answers, program.OutlineOf(b.last.Context()).Answers.Range)
	b.told = program.Past{Stages: len(b.past), Prints: map[string][]stepid.Print{}}
	listed := slices.DeleteFunc(b.past.steps(), func(s stepid.Step) bool { return s.Stage == "" }) // not those around a rolling update
	for host, steps := range stepid.ByHost(listed) {
		b.told.Prints[host] = stepid.Prints(steps)
	}
}

// rebuilt is a build after some stages have run.
type rebuilt struct {
	play        *recipes.Play
	start, rest past          // as many stages as have run, and the others
	then, now   []stepid.Step // that have run, and those of start; nil if there is no rest
	filled      bool          // it has had a gap; see gaps.go
}

func (b *builder) rebuild() (r rebuilt, err error) {
	b.facts.Add(program.PastHost, program.PastFact, b.told.Fact())
	r.play, err = b.build(b.facts)
	if err != nil {
		return rebuilt{}, err
	}
	r.filled = b.fillGap(r.play)
	stages := stagesOf(r.play, 0, len(r.play.Stages))
	n := min(len(b.past), len(stages))
	r.start, r.rest = stages[:n], stages[n:]
	if len(r.rest) > 0 {
		skipped := b.skippedLines(r.rest)
		b.collected.Isolate(func() { r.then = b.expanded(b.past, skipped) })
		b.collected.Refill(func() { r.now = b.expanded(r.start, skipped) })
		repeated := bySite(r.then)
		for _, fn := range b.collected.called {
			if !skipped[fn.Line] {
				b.checkRepeated(fn, repeated)
			}
		}
	}
	return r, nil
}

// skippedLines returns the lines of the functions of After that are not called again. Either they have added no work
// and set nothing for a later function, or they have no source and may fill a struct with a lock.
func (b *builder) skippedLines(rest past) map[string]bool {
	mayRead := slices.ContainsFunc(rest.steps(), isLate)
	lines := map[string]bool{}
	for _, fn := range b.collected.called {
		doubles := fn.Source == nil && b.collected.wouldDouble(fn)
		if doubles && mayRead {
			b.run.events.Warn(warning.AfterVariable.Labelf("%s: Build has run again, so later stages lack any variable of Build that this function of After has set; %s", fn.Line, lockHint))
		}
		needless := len(fn.Added()) == 0 && (!mayRead || sourceOf(fn).Pure)
		others, seen := lines[fn.Line]
		lines[fn.Line] = (others || !seen) && (needless || doubles)
	}
	return lines
}

func (p past) checkNames(start past) error {
	names := map[string]int{}
	for _, s := range start {
		names[s.name]++
	}
	for _, s := range p {
		names[s.name]--
		if names[s.name] < 0 {
			return s.missing()
		}
	}
	return nil
}

// place is the line that has added a step, on one host.
type place struct{ host, line, yamlLine string }

func placeOf(s stepid.Step) place { return place{s.Host, s.Line, s.YAMLLine} }

// checkAdded finds a step that a recipe has added to an earlier stage once it had a result. It would never run.
func (p past) checkAdded(start past) error {
	spare := map[place]int{} // the steps that have run, less those of start so far
	for _, s := range p.steps() {
		spare[placeOf(s)]++
	}
	for _, stage := range start {
		for _, s := range stage.steps {
			at := placeOf(s)
			spare[at]--
			if s.FollowsResult && spare[at] < 0 {
				return fmt.Errorf("%s: %s comes too late for stage %s, which has run; add it in a new stage", cmp.Or(s.YAMLLine, s.Line), s.Title, stage.name)
			}
		}
	}
	return nil
}

// checkOptions is like checkAdded, for an option such as Notify.
func (p past) checkOptions(start past) error {
	options := map[place][]string{} // with which its steps have run
	for _, s := range p.steps() {
		options[placeOf(s)] = append(options[placeOf(s)], s.Options)
	}
	for _, stage := range start {
		for _, s := range stage.steps {
			had, hasRun := options[placeOf(s)]
			if s.EditedLate != "" && hasRun && !slices.Contains(had, s.Options) {
				return fmt.Errorf("%s: an option of %s comes too late for stage %s, which has run; set it in the role, or add a task in a new stage", s.EditedLate, s.Title, stage.name)
			}
		}
	}
	return nil
}

func unmatched(s stepid.Step) error {
	return fmt.Errorf("%s: the recipe uses the result of %s, but has built that task differently since its stage ran; %s", s.Line, s.Title, steadyHint)
}

func (p past) checkContent(start, rest past) error {
	for _, s := range start.steps() {
		if s.Unmatched {
			return unmatched(s)
		}
	}
	sums := map[string]int{}
	for _, s := range start {
		if rest.hasLike(s) {
			sums[s.sum()]++
		}
	}
	for _, s := range p {
		if !rest.hasLike(s) {
			continue
		}
		sum := s.sum()
		sums[sum]--
		if sums[sum] < 0 { // another turn of its loop has taken its place
			return s.missing()
		}
	}
	return nil
}

// hasLike reports whether a stage has the name of s, and its steps from the same lines.
func (p past) hasLike(s pastStage) bool {
	return slices.ContainsFunc(p, func(other pastStage) bool { return other.name == s.name && maps.Equal(other.lines(), s.lines()) })
}

func (s pastStage) lines() map[string]bool {
	lines := map[string]bool{}
	for _, step := range s.steps {
		lines[step.Line] = true
	}
	return lines
}

func (s pastStage) missing() error {
	return s.atLine(fmt.Errorf("stage %s has run, but a later Build has dropped or moved it; %s; "+
		"if the stage depends on a fact or a local file, always add it, and make its tasks conditional", s.name, steadyHint))
}

// atLine adds the line of the stage's first step to an error.
func (s pastStage) atLine(err error) error {
	if len(s.steps) == 0 || s.steps[0].Line == "" {
		return err
	}
	return fmt.Errorf("%s: %w", s.steps[0].Line, err)
}
