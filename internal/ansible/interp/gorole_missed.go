package interp

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/value"
)

// A Go role may make some files and then loop over them. If there were none before, it has no step that could be
// out of date, so the role fails at its end.

// noteMissed follows the comparison after a step that has changed the control node.
// Changer is nil if that precedes the branch.
func (b *builtSteps) noteMissed(changer *program.Step) {
	changer = cmp.Or(b.unlisted, changer)
	if b.buildFault() == nil {
		b.unlisted = nil
	}
	if len(b.suspect) == 0 {
		return
	}
	known := b.places()
	var changedAt value.Place
	if changer != nil {
		changedAt = b.placeOf(changer)
	}
	steps := withoutRescues(b.latest.steps)
	at := slices.IndexFunc(steps, func(s *program.Step) bool { return changer != nil && b.latest.placeOf(s) == changedAt })
	later := steps[at+1:]
	made := b.role.madeFiles()
	missed := slices.DeleteFunc(slices.Clone(steps), func(s *program.Step) bool {
		place, follows := b.latest.placeOf(s), slices.Contains(later, s)
		switch {
		case s.Kind != program.Task && s.Kind != program.Stream || slices.Contains(known, place):
			return true
		case follows && inEmptyLoop(place, changedAt, known):
			return false
		case b.branch != nil || b.latest.size() <= b.size() || !b.latest.alwaysSendsFile(s):
			return true
		}
		sendsMade := at >= 0 && follows && b.sendsAny(s, made)
		return !sendsMade && !b.work.ListedAfter(b.sourceLine(changer), b.latest.sourceLine(s))
	})
	if len(missed) > 0 {
		b.role.missed = stepList{b.latest.work, missed}
	}
}

func (l stepList) places() (all []value.Place) {
	for s := range program.Walk(l.steps...) {
		all = append(all, l.placeOf(s))
	}
	return all
}

// buildFault returns the reason why the last new build may lack steps, or nil.
func (b *builtSteps) buildFault() error {
	if b.role.incomplete != nil {
		return errIncomplete
	}
	return cmp.Or(b.buildErr, b.answers.Doubt)
}

// checkEmptyLoops returns an error if an empty loop follows a change, and no new build shows what it would add.
func (r *builtRole) checkEmptyLoops(w *walker) error {
	for _, b := range r.all() {
		if b.unlisted == nil {
			continue
		}
		var known []value.Place
		for _, other := range r.all() {
			known = append(known, other.places()...)
		}
		if !precedesEmptyLoop(b.unlistedAt, known) {
			continue
		}
		b.compare(w) // a branch with side effects has put that off
		b.noteMissed(nil)
		if b.unlisted != nil {
			return fmt.Errorf("the role may have left out steps, since an empty loop follows its change at %s, "+
				"and it cannot be built again: %v", b.sourceLine(b.unlisted), b.buildFault())
		}
	}
	return nil
}

// madeFiles returns the files that the last writer names, and that have been written since the role was built.
func (r *builtRole) madeFiles() []string {
	last := r.lastWriter()
	return slices.DeleteFunc(last.namedFiles(), func(path string) bool {
		return slices.Contains(last.files, path) && !localfile.WrittenSince(path, r.at)
	})
}

// sendsAny reports whether a step of the latest build has one of some files, or another that the run has written.
func (b *builtSteps) sendsAny(s *program.Step, files []string) bool {
	texts, t := b.textsOf(b.latest, s), b.latest.writtenTask(s)
	shown := func(path string) bool {
		if t != nil && writtenArgument(t, "content") == "" && cachedfile.Quotes(texts, path) {
			return true
		}
		// A step with the text of a new file may be its backup, which the first run rightly lacks.
		existed := slices.Contains(b.role.lastWriter().files, path)
		return existed && cachedfile.Shows(texts, path)
	}
	return localuse.WrittenSince(s.Task, b.role.at) || slices.ContainsFunc(files, shown)
}

// withoutRescues returns the steps that run if none fails, including those in blocks.
func withoutRescues(steps []*program.Step) (all []*program.Step) {
	for _, s := range steps {
		all = append(all, s)
		if s.Kind == program.Try {
			all = slices.Concat(all, withoutRescues(s.Block.Body), withoutRescues(s.Block.Always))
		}
	}
	return all
}

func (l stepList) alwaysSendsFile(s *program.Step) bool {
	if t := l.writtenTask(s); t != nil {
		return len(t.When) == 0 && slices.Contains([]string{"copy", "script", "synchronize", "template", "unarchive"}, t.Module)
	}
	return s.If == nil && localuse.WritesWholeFiles(s.Task)
}

// writtenTask returns nil unless the step is in YAML.
func (l stepList) writtenTask(s *program.Step) *project.Task {
	if s.Kind != program.Stream {
		return nil
	}
	y := l.work.YAML(s)
	if y == nil || len(y.Tasks) == 0 {
		return nil
	}
	return y.Tasks[0]
}

func (l stepList) placeOf(s *program.Step) value.Place {
	if t := l.writtenTask(s); t != nil {
		return value.Place{File: paths.Abs(t.Place.File), Line: t.Place.Line}
	}
	return l.work.Place(s)
}

// sourceLine is like [lineOfStep], but also for a step in YAML, whose caller is in package playbook.
func (l stepList) sourceLine(s *program.Step) string {
	t := l.writtenTask(s)
	if t == nil {
		return lineOfStep(s)
	}
	dir, file := filepath.Split(t.Place.File)
	return fmt.Sprint(filepath.Join(filepath.Base(dir), file), ":", t.Place.Line)
}

// failIfMissed follows the steps of the call's role. B may be nil.
func (b *builtSteps) failIfMissed(w *walker, c *call) error {
	if b == nil || w.ahead != nil {
		return nil
	}
	err := b.checkMissed(w)
	if err == nil {
		return nil
	}
	o := w.performAndCompare(c.task, c.outer, c.scope, err)
	return w.conclude(c.task, c.scope, o)
}

// checkMissed returns an error if a role that ends now has left out steps, or has an [overdueStep].
func (b *builtSteps) checkMissed(w *walker) error {
	err := b.role.checkEmptyLoops(w)
	missed := b.role.missed
	i := slices.IndexFunc(missed.steps, func(s *program.Step) bool {
		if t := missed.writtenTask(s); t != nil {
			k := keyword.Evaluator{View: trialView(w, b.role.scope, nil)}
			holds, _ := k.Conditions(t.When)
			if !holds && k.Err == nil {
				return false
			}
		}
		return w.selectsAny(w.translator(missed.work, b.role.scope).tasks([]*program.Step{s}, nil), b.role.scope)
	})
	switch {
	case i >= 0:
		err = fmt.Errorf("the step at %s has not run, since the role has listed its local files before it made them; "+
			"make them before the role, or list them in Host.After", missed.sourceLine(missed.steps[i]))
	case b.answers.WasEmpty:
		err = fmt.Errorf("the role may have left out steps because of an empty answer: %v", b.answers.Doubt)
	case len(b.role.overdue) > 0:
		first := b.role.overdue[0]
		err = fmt.Errorf("the step at %s has run in Always, but %w", first.steps[0].of.built.sourceLine(first.steps[0].Step), first.err)
	}
	return err
}
