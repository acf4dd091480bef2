package engine

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// suspect is a line whose steps have run on this machine, with other values than in the first build; see restores.go.
type suspect struct {
	site
	old, now  []stepid.Step
	changedBy string

	sources  []string // the watched files that its values may be from
	installs []string // the files that it writes on a managed host; a script, such as a restart, counts only if it names one

	confirmed   bool // it does not differ just by a time or by chance
	unexplained bool // no file has its values, so all are sources
	inDoubt     bool // it may be a restore that has found nothing to do
}

// localStage is what a stage has done on this machine.
type localStage struct {
	tasks map[string][]converge.LocalTask // by host
	files writeback.Watch                 // as they were before it
	fates map[string]writeback.Fate
}

// texts returns those that the line has lost, and those that it has gained.
func (s *suspect) texts() (old, now []string) {
	return stepid.LostTexts(s.old, s.now), stepid.LostTexts(s.now, s.old)
}

// owns reports whether a task of its host is from one of the suspect's steps.
func (s *suspect) owns(t converge.LocalTask) bool {
	hasTitle := func(step stepid.Step) bool { return step.Title == t.InYAML }
	return t.Line == s.line && (t.InYAML == "" || slices.ContainsFunc(s.now, hasTitle))
}

// taskIn returns a task that may have the suspect's values. For a host on this machine that is any, since one
// step may pass a value to another.
func (s *suspect) taskIn(stage localStage) (converge.LocalTask, bool) {
	for _, t := range stage.tasks[s.host] {
		if !t.Delegated || s.owns(t) {
			return t, true
		}
	}
	return converge.LocalTask{}, false
}

// certainSources returns the files that the suspect uploads, or has in full.
func (s *suspect) certainSources(files writeback.Watch) []string {
	var origins []string
	for _, step := range s.now {
		task, _ := step.FileUse.Task.(tasks.Task)
		origins = append(origins, localuse.OriginPath(task))
	}
	return slices.Concat(files.Among(origins), files.Quoted(s.texts()))
}

func (s *suspect) confirm(files writeback.Watch) {
	s.confirmed = true
	s.sources = slices.Concat(s.sources, files.Sources(s.texts()))
	s.unexplained = len(s.sources) == 0
	if s.unexplained {
		s.sources = slices.Sorted(maps.Keys(files))
	}
}

// filesInstalled returns the files that the line has written, or nil if one of its steps is a script.
func (s *suspect) filesInstalled(stage localStage) (paths []string) {
	mayBeScript := slices.ContainsFunc(s.now, func(step stepid.Step) bool {
		task, _ := step.FileUse.Task.(tasks.Task)
		return !localuse.WritesWholeFiles(task)
	})
	for _, t := range stage.tasks[s.host] {
		switch {
		case !s.owns(t):
		case !t.Script && t.Applied:
			paths = append(paths, t.Overwrites...)
		case t.Script && mayBeScript:
			return nil
		}
	}
	return paths
}

// problemAfter returns why the run fails, or "".
func (s *suspect) problemAfter(stage localStage) string {
	for _, t := range stage.tasks[s.host] {
		var managed []string
		if !t.Script || s.owns(t) { // another script may name the file in an unused branch
			managed = stage.files.Among(t.Overwrites)
		}
		for _, path := range s.sources {
			fate := stage.fates[path]
			if fate == writeback.Rewritten && t.Applied || fate == writeback.Untouched && slices.Contains(managed, path) {
				return "seems to restore " + path + ", but read it after stage " + s.changedBy + " changed local files"
			}
		}
	}
	if len(s.sources) == 0 && s.isDoubtfulAfter(stage) {
		return "has a value that stage " + s.changedBy + " has changed, and hrun cannot find its file to test whether the step was meant to restore it"
	}
	return ""
}

func (s *suspect) isDoubtfulAfter(stage localStage) bool {
	if !s.confirmed {
		return false
	}
	isEdited := func(path string) bool { return stage.fates[path] == writeback.Edited }
	mayHaveValues := func(t converge.LocalTask) bool {
		return t.Script && (len(s.installs) == 0 || overlap(s.installs, t.Paths))
	}
	mayLoseFile := len(s.installs) == 0 && (s.unexplained || len(s.now) < len(s.old))
	return mayLoseFile || slices.ContainsFunc(s.sources, isEdited) || slices.ContainsFunc(stage.tasks[s.host], mayHaveValues)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}
