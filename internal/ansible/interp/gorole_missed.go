package interp

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
)

// A Go role may make some files and then loop over them. If there were none before, it has no step that could be
// out of date, so the role fails at its end.

// noteMissed follows the comparison after a step that has changed the control node.
func (b *builtSteps) noteMissed(changer *program.Step) {
	if b.branch != nil || b.latest.size() <= b.size() {
		return
	}
	known := map[string]bool{}
	for s := range program.Walk(b.steps...) {
		known[b.sourceLine(s)] = true
	}
	steps := withoutRescues(b.latest.work.Steps)
	at := slices.IndexFunc(steps, func(s *program.Step) bool { return b.latest.sourceLine(s) == b.sourceLine(changer) })
	made := b.role.madeFiles()
	missed := slices.DeleteFunc(slices.Clone(steps), func(s *program.Step) bool {
		line := b.latest.sourceLine(s)
		if known[line] || !b.latest.alwaysSendsFile(s) {
			return true
		}
		follows := at >= 0 && slices.Index(steps, s) > at
		sendsMade := follows && b.sendsAny(s, made)
		return !sendsMade && !b.work.ListedAfter(b.sourceLine(changer), line)
	})
	if len(missed) > 0 {
		b.role.missed = stepList{b.latest.work, missed}
	}
}

// madeFiles returns the files that the last writer names, and that have been written since the role was built.
func (r *builtRole) madeFiles() []string {
	if len(r.writers) == 0 {
		return nil
	}
	last := r.writers[len(r.writers)-1]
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
		existed := slices.Contains(b.role.writers[len(b.role.writers)-1].files, path)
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
	missed := b.role.missed
	i := slices.IndexFunc(missed.steps, func(s *program.Step) bool {
		return w.selectsAny(w.translator(missed.work, c.scope).tasks([]*program.Step{s}, nil), c.scope)
	})
	if i < 0 {
		return nil
	}
	err := fmt.Errorf("the step at %s has not run, since the role has listed its local files before it made them; "+
		"make them before the role, or list them in Host.After", missed.sourceLine(missed.steps[i]))
	o := w.performAndCompare(c.task, c.outer, c.scope, err)
	return w.conclude(c.task, c.scope, o)
}
