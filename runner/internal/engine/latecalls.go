package engine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// This file calls the functions of other builds for a [lateCheck].

// site is a line of a recipe, on one host.
type site struct{ host, line string }

// work has the steps that the functions at some sites add. It lacks the sites that a build does not have.
type work map[site][]stepid.Step

func sameResults(fn *program.AfterFunc) *program.Calls { return &fn.Calls }

func addedBy(called []*program.AfterFunc) work {
	added := work{}
	for _, fn := range called {
		at := site{fn.Host, fn.Line}
		added[at] = append(added[at], fn.Added()...)
	}
	return added
}

// comparedWithOutput is like [program.ComparedWithOutput]. Only the functions that have some work in w get another output.
func (l *lateCheck) comparedWithOutput(adding, lacking *sideBuild, of map[site]bool, w work) stepid.Values {
	call := func(b *sideBuild) func(program.OtherOutput) stepid.Values {
		return func(output program.OtherOutput) stepid.Values {
			return l.values(l.workOf(b, of, withOutput(output, w)))
		}
	}
	found := program.ComparedWithOutput(call(adding), call(lacking))
	l.workOf(adding, of, sameResults) // maps and variables must end up with the real results
	l.workOf(lacking, of, sameResults)
	return found
}

func withOutput(output program.OtherOutput, w work) func(*program.AfterFunc) *program.Calls {
	return func(fn *program.AfterFunc) *program.Calls {
		if len(w[site{fn.Host, fn.Line}]) == 0 {
			return &fn.Calls
		}
		r := *fn.Got.Load()
		r.Stdout = output(r.Stdout)
		other := &program.Calls{}
		other.Got.Store(&r)
		return other
	}
}

// numbered returns the steps at the sites that other has, each with its number on its line for content.
func (w work) numbered(other work) work {
	numbered := work{}
	for at := range other {
		count := map[string]int{}
		for _, s := range w[at] {
			count[s.Line]++
			s.Content = stepid.Of(count[s.Line])
			numbered[at] = append(numbered[at], s)
		}
	}
	return numbered
}

func (l *lateCheck) values(w work) stepid.Values {
	values := stepid.Values{}
	values.Add(slices.Concat(slices.Collect(maps.Values(w))...), l.run.started)
	return values
}

// workOf gives the functions of a build the results of the stage. First they get any earlier ones that
// they lack, since one function may set a variable for another.
func (l *lateCheck) workOf(b *sideBuild, of map[site]bool, results func(*program.AfterFunc) *program.Calls) work {
	found := work{}
	if b == nil || len(of) == 0 {
		return found
	}
	renewed := counterparts(l.collected.called, b.Play)
	l.collected.Isolate(func() {
		if l.rewinds {
			l.collected.Rewind()
		}
		if b.redo != nil {
			b.redo()
		}
		for b.stages = min(max(b.stages, l.late.first), l.at); b.stages <= l.at; b.stages++ {
			for _, fn := range inOrderOfCalls(calledIn(l.last, b.stages)) {
				if renewed[fn] == nil || l.collected.wouldDouble(fn) || sourceOf(fn).Idle && mayAddUp(fn) {
					continue
				}
				calls := results(fn)
				steps, failed := renewed[fn].Repeat(calls)
				if failed && calls == &fn.Calls && !fn.Failed.Load() { // it rejects the new file
					steps = rejected(fn)
				}
				if b == l.late.spare && calls == &fn.Calls && !failed {
					l.checkRepeated(fn, bySite(steps))
				}
				if at := (site{fn.Host, fn.Line}); b.stages == l.at && of[at] {
					found[at] = slices.Concat(found[at], steps, madeBy(steps, l.asked))
				}
			}
		}
		l.addDeferred(found, b.Play, of)
	})
	l.concealWork(b, found)
	return found
}

// concealWork is like [builder.conceal], for what the functions of a build have added.
func (l *lateCheck) concealWork(b *sideBuild, w work) {
	l.run.events.Mask.Add(b.Concealed()...)
	for _, s := range l.flatten(w) {
		if task, is := s.FileUse.Task.(tasks.Task); is {
			l.run.events.Mask.AddTask(task)
		}
	}
}

// workOfRun returns what the run itself has added at some sites.
func (l *lateCheck) workOfRun(of map[site]bool) work {
	added, found := addedBy(l.called), work{}
	l.collected.Isolate(func() {
		for at := range of {
			found[at] = append(added[at], madeBy(added[at], l.asked)...)
		}
		l.addDeferred(found, l.last, of)
	})
	return found
}

// testableSites returns those of the stage's deferred tasks, and of its functions that may add work and be called again.
func (l *lateCheck) testableSites() map[site]bool {
	sites := map[site]bool{}
	for _, fn := range l.called {
		if !sourceOf(fn).Idle && !l.collected.wouldDouble(fn) {
			sites[site{fn.Host, fn.Line}] = true
		}
	}
	for _, s := range stepsOf(l.last, l.at) {
		if s.Late && s.Made != nil {
			sites[site{s.Host, s.Line}] = true
		}
	}
	return sites
}

// flatten returns the steps of some work, with the name of the stage.
func (l *lateCheck) flatten(w work) []stepid.Step {
	steps := slices.Concat(slices.Collect(maps.Values(w))...)
	for i := range steps {
		steps[i].Stage = l.done[l.at].Name
	}
	return steps
}

// inOrderOfCalls sorts functions as the hosts have reached them, since they may fill a list for a later one.
// Those of one host keep their order, even if the run has called one in advance.
func inOrderOfCalls(all []*program.AfterFunc) []*program.AfterFunc {
	turnOf, ofHost := map[*program.AfterFunc]int64{}, map[string]int64{}
	for _, fn := range all {
		ofHost[fn.Host] = max(ofHost[fn.Host], fn.Order.Load())
		turnOf[fn] = ofHost[fn.Host]
	}
	slices.SortStableFunc(all, func(a, b *program.AfterFunc) int { return cmp.Compare(turnOf[a], turnOf[b]) })
	return all
}

func (l *lateCheck) addDeferred(to work, play *recipes.Play, of map[site]bool) {
	if len(of) == 0 || len(l.asked) == 0 {
		return
	}
	for _, s := range stagesOf(play, 0, len(play.Stages)).steps() {
		at := site{s.Host, s.Line}
		if !of[at] {
			continue
		}
		made := madeBy([]stepid.Step{s}, l.asked)
		if len(made) > 0 { // otherwise its fields differ, which the listed steps show
			to[at] = append(to[at], made...)
		}
	}
}

// rejected returns steps that differ from all real ones on their lines.
func rejected(fn *program.AfterFunc) []stepid.Step {
	steps := slices.Clone(fn.Added())
	if len(steps) == 0 && sourceOf(fn).Pure { // it only tests its result
		steps = []stepid.Step{{Host: fn.Host, Line: fn.Line, Title: "a function of After"}}
	}
	for i := range steps {
		steps[i].Content = stepid.Of("rejected")
	}
	return steps
}

func isRejected(s stepid.Step) bool { return s.Sum() == stepid.Of("rejected").Sum() }
