package interp

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// This file compares the steps of a Go role with those of a new build; see gorole_files.go.

// stepList is some steps of one build. The zero value stands for a build that could not be made.
type stepList struct {
	work  *GoWork
	steps []*program.Step
}

func stepListOf(work *GoWork) stepList {
	return stepList{work, slices.Concat(work.Steps, work.Handlers)}
}

// only also looks into blocks.
func (l stepList) only(keep func(*program.Step) bool) stepList {
	all := slices.Collect(program.Walk(l.steps...))
	return stepList{l.work, slices.DeleteFunc(all, func(s *program.Step) bool { return s.Kind == program.Try || !keep(s) })}
}

func (l stepList) size() int { return len(slices.Collect(program.Walk(l.steps...))) }

// textsByLine returns the data of the steps of each line.
func (b *builtSteps) textsByLine(l stepList) map[string][][]string {
	texts := map[string][][]string{}
	for s := range program.Walk(l.steps...) {
		line := lineOfStep(s)
		texts[line] = append(texts[line], stepid.Of(b.dataOf(l.work, s)).Texts)
	}
	return texts
}

// timelessKey is the same for steps that differ only in their times.
func (b *builtSteps) timelessKey(l stepList, s *program.Step) string {
	return lineOfStep(s) + stepid.Of(b.dataOf(l.work, s)).Timeless().Sum()
}

// callAgain returns what the same function adds now, or nothing for the steps of a role.
func (b *builtSteps) callAgain() stepList {
	if b.branch == nil {
		return stepList{}
	}
	return b.callWith(b.branch.result)
}

func (b *builtSteps) callWith(r program.Result) stepList {
	e, err := b.branch.expand(b.work, b.branch.step.Branch, r)
	if err != nil {
		return stepList{}
	}
	return stepList{b.work, e.Steps}
}

// rebuild returns the steps as a new build of the role has them. OtherOutput may be nil.
func (b *builtSteps) rebuild(otherOutput program.OtherOutput) (stepList, error) {
	work, err := b.role.again()
	if work == nil {
		return stepList{}, err
	}
	return b.replay(work, otherOutput)
}

// replay returns the steps as another build has them. That repeats the earlier branches, since one may
// set a variable for another. The error is that of b's own function.
func (b *builtSteps) replay(work *GoWork, otherOutput program.OtherOutput) (stepList, error) {
	renewed := map[*builtSteps]stepList{b.role.own: stepListOf(work)}
	for _, t := range b.role.taken[:slices.Index(b.role.taken, b.branch)+1] {
		outer := t.step.of.built
		then, now := namesakes(t.step.Step, outer.steps), namesakes(t.step.Step, renewed[outer].steps)
		i := slices.Index(then, t.step.Step)
		if i < 0 || len(now) != len(then) {
			continue
		}
		r := t.result
		if otherOutput != nil && t == b.branch {
			r.Stdout = otherOutput(r.Stdout)
		}
		e, err := t.expand(work, now[i].Branch, r)
		for _, secret := range e.Secrets { // the error may be shown
			b.role.conceal(secret.Reveal())
		}
		switch {
		case err == nil:
			renewed[t.added] = stepList{work, e.Steps}
		case t == b.branch && !isUnknown(err):
			return stepList{}, err
		default:
			return stepList{}, nil
		}
	}
	return renewed[b], nil
}

// namesakes returns the branches with the line and the title of one.
func namesakes(branch *program.Step, among []*program.Step) []*program.Step {
	return slices.DeleteFunc(slices.Collect(program.Walk(among...)), func(s *program.Step) bool {
		return s.Branch == nil || s.Caller != branch.Caller || s.Title != branch.Title
	})
}

// counterparts returns what a step has become in the latest build: those of its line with its title or a new one.
func (b *builtSteps) counterparts(s *program.Step) stepList {
	others := map[string]bool{}
	for other := range program.Walk(b.steps...) {
		if other.Caller == s.Caller && other.Kind != program.Handler {
			others[other.Title] = other.Title != s.Title
		}
	}
	isAlike := func(other *program.Step) bool { return lineOfStep(other) == lineOfStep(s) && !others[other.Title] }
	alike := b.latest.only(isAlike)
	if s.Kind != program.Stream || len(alike.steps) > len(b.only(isAlike).steps) {
		return alike
	}
	key := b.timelessKey(b.stepList, s) // tasks in YAML share a line, and often have only their module as a title
	same := alike.only(func(now *program.Step) bool { return b.timelessKey(alike, now) == key })
	if len(same.steps) > 0 {
		return same
	}
	return alike
}

// difference returns the values that are new. If a line is gone for any output, the role's first choice stands.
// With an error, a branch may still have the steps from another call of its function.
func (b *builtSteps) difference() (stepid.Values, stepList, error) {
	list, err := b.rebuild(nil)
	if list.work == nil {
		list = b.callAgain()
	}
	return b.newIn(list), list, err
}

func (b *builtSteps) newIn(list stepList) stepid.Values {
	oldTexts, newTexts := b.textsByLine(b.stepList), b.textsByLine(list)
	same := map[string]bool{} // most lines are, and their values would be slow to make
	for line, texts := range oldTexts {
		same[line] = slices.EqualFunc(texts, newTexts[line], slices.Equal)
	}
	differs := func(s *program.Step) bool { return !same[lineOfStep(s)] }
	old, now := b.values(b.only(differs)), b.values(list.only(differs))
	gone := old.OutsideLinesOf(now)
	if b.branch != nil && len(gone) > 0 {
		now = now.FromLinesOf(old).With(b.comparedWithOutput().FromLinesOf(gone))
	}
	clocked := list.only(func(s *program.Step) bool { return differs(s) && b.clocked[b.timelessKey(list, s)] })
	return now.Without(old).Without(b.accepted).Without(b.values(clocked))
}

// comparedWithOutput is like [program.ComparedWithOutput], for the lines of a branch that a new build lacks.
func (b *builtSteps) comparedWithOutput() stepid.Values {
	running := func(output program.OtherOutput) stepid.Values {
		if !b.branch.step.Branch.Source.Pure { // it must not get a made-up result
			return b.values(b.stepList)
		}
		r := b.branch.result
		r.Stdout = output(r.Stdout)
		return b.values(b.callWith(r))
	}
	return program.ComparedWithOutput(running, func(output program.OtherOutput) stepid.Values {
		list, _ := b.rebuild(output) // it has no steps after an error
		return b.values(list)
	})
}

// compare makes a new build, once after each change. If that fails, what is known to be stale remains so.
func (b *builtSteps) compare(w *walker) {
	if b.compared == b.role.changes {
		return
	}
	b.compared, b.scripts, b.creations = b.role.changes, b.role.scripts, b.role.creations
	suspect, list, err := b.difference()
	b.buildErr = err
	if err != nil {
		b.suspect = suspect.With(b.stale)
		if len(b.stale) == 0 {
			b.latest = list
		}
		return
	}
	b.latest, b.suspect, b.stale = list, suspect, b.stale.Within(suspect)
	b.untested = false
	if b.branch == nil && len(b.steps) > 0 && list.work != nil && list.size() != b.size() {
		w.notice(warning.LocalFile.Labelf("%s: the role has chosen its tasks by a local file that has changed since; that choice stands for this run", b.sourceLine(b.steps[0])))
	}
}

// widen repeats the last comparison, now that more variables count.
func (b *builtSteps) widen() {
	if b.latest.work == nil {
		return
	}
	b.suspect = b.suspect.With(b.newIn(b.latest))
}

// confirm keeps the suspect values that last. That takes a second if a new one does.
func (b *builtSteps) confirm(w *walker) {
	fresh := b.suspect.Without(b.stale)
	if len(fresh) == 0 {
		return
	}
	b.stale = b.stale.With(b.lasting(w, fresh))
	b.suspect = b.stale
	for s := range program.Walk(b.latest.steps...) { // so that it waits for the clock only once
		if !stepid.Of(b.dataOf(b.latest.work, s)).HasTime() {
			continue
		}
		own := b.values(stepList{b.latest.work, []*program.Step{s}})
		if len(own.Within(fresh)) > 0 && len(own.Within(b.stale)) == 0 {
			b.clocked[b.timelessKey(b.latest, s)] = true
		}
	}
}

func (b *builtSteps) lasting(w *walker, v stepid.Values) stepid.Values {
	steady := b.values(b.callAgain()).Within(b.values(b.callAgain()))
	for n := range stepid.Confirmations(w.ctx) {
		if n == 1 && b.hasEffects {
			time.Sleep(time.Second) // let a timestamp change first, since each build repeats the side effects
		}
		again, _, _ := b.difference() // a failed build confirms nothing
		v = v.Within(again)
		if len(v) == 0 {
			return nil
		}
	}
	after := b.values(b.callAgain())
	aged := v.FromLinesOf(steady.Without(after)).Without(after) // such as the time since the build
	v = v.Without(aged)
	sampled := b.fromSamples(v.Without(after))
	if len(sampled) > 0 {
		w.notice(warning.LocalFile.Labelf("%s: this function of After uses a local file as it was before the role changed it", b.branch.step.Caller.Short()))
	}
	return v.Without(sampled)
}

// keepSpare follows the first build. If a branch takes a sample or has side effects, it makes a build that has the
// old files, and will call the functions when the new builds do. It then differs from those only by the files.
func (r *builtRole) keepSpare() {
	varies := func(s *program.Step) bool {
		return s.Branch != nil && (s.Branch.Source.Samples || hasEffects(s.Branch))
	}
	if len(r.own.only(varies).steps) > 0 {
		r.spare, _ = r.again() // without one, each difference counts
		r.lacksFacts = nil
	}
}

// replaySpare returns the steps as the spare build has them, or the zero value.
func (b *builtSteps) replaySpare() stepList {
	if b.spared == b.role.changes || b.role.spare == nil {
		return b.spare
	}
	b.spared = b.role.changes
	b.spare, _ = b.replay(b.role.spare, nil) // it has no steps after an error
	if slices.ContainsFunc(b.role.taken, func(t *takenBranch) bool { return t.step.Branch.Source.AddsUp }) {
		b.role.spare = nil // further calls would add to the same variables
	}
	return b.spare
}

// gather precedes a step. It gets the facts that only a new build needs, and makes up for that comparison.
func (r *builtRole) gather(c *call) {
	for i := 0; i < maxFactRounds && r.lacksFacts != nil; i++ {
		own := *c
		own.scope = r.scope
		facts, err := own.gatherFor(r.lacksFacts, r.arrival.Facts)
		r.lacksFacts = nil
		if err != nil { // it may be about what the later steps install
			return
		}
		r.arrival.Facts = facts
		r.changes++
		r.follow()
		r.own.compare(c.walker)
	}
}

// fromSamples returns the new values that the sample of an earlier branch may explain.
func (b *builtSteps) fromSamples(v stepid.Values) stepid.Values {
	if !b.sampled {
		return nil
	}
	return v.Within(b.values(b.replaySpare()))
}

func (b *builtSteps) values(l stepList) stepid.Values {
	var all []stepid.Step
	for s := range program.Walk(l.steps...) {
		if data := b.dataOf(l.work, s); data != nil {
			all = append(all, stepid.Step{Line: lineOfStep(s), Content: stepid.Of(data)})
		}
	}
	v := stepid.Values{}
	v.Add(all, b.role.at)
	return v
}

func lineOfStep(s *program.Step) string {
	if s.Kind == program.Handler {
		return s.Marker.Name
	}
	return s.Caller.Short()
}
