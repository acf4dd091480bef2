package engine

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildwrites"
	"github.com/hrun-dev/hrun/tasks"
)

// A recipe may draw a value in Build, save it in a local file, and send it to its hosts.
//
// Invariant: the run warns if another build has replaced such a file, or if the guard finds none although the source
// or a trace shows a write. Where that is safe, the file has the hosts' value at the start of each stage and at the end
// of the run.

// savedValues is what a run knows of those files.
type savedValues struct {
	buildwrites.Guard
	running, latest *recipes.Play // of the whole builds; may be nil
	final           bool          // the stages have ended
	warned          bool

	traced           bool // the calls of a build have been searched
	writes, mayWrite bool // a file, according to those
}

const saveHint = "Build runs several times, so write the file in a task on recipes.ControlNode, or use Play.Password"

// keepSavedValues follows the build that is to run.
func (b *builder) keepSavedValues(play *recipes.Play) {
	s := &b.saved
	if play != s.latest || play == s.running {
		return
	}
	s.Pin(buildwrites.Hosts{Have: func(word string) bool {
		return hasText(b.stepsThatRan(), word) && !hasText(allSteps(play), word)
	}})
	s.running = play
	s.Keep(func() []string { return localPaths(play) })
}

func allSteps(play *recipes.Play) []stepid.Step {
	return program.OutlineOf(play.Context()).Between(0, len(play.Stages))
}

// hosts returns what the steps contain that have run, or are to run.
func (b *builder) hosts() buildwrites.Hosts {
	steps := sync.OnceValue(func() []stepid.Step { return append(b.stepsThatRan(), allSteps(b.saved.running)...) })
	return buildwrites.Hosts{
		Have: func(word string) bool { return hasText(steps(), word) },
		Name: func(path string) bool {
			return slices.ContainsFunc(steps(), func(s stepid.Step) bool { return namesFile(s, path) })
		},
		Final: b.saved.final,
	}
}

// namesFile reports whether a step has the path, or is a script with the file's name.
func namesFile(s stepid.Step, path string) bool {
	if slices.Contains(s.Texts, path) {
		return true
	}
	task, _ := s.FileUse.Task.(tasks.Task)
	if task == nil || !localuse.IsScript(task) {
		return false
	}
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("/\"'`<>|&;()=@:", r) }
	words := strings.FieldsFunc(strings.Join(s.Texts, " "), isSeparator)
	return slices.Contains(words, filepath.Base(path))
}

// stepsThatRan includes those that functions of After have added.
func (b *builder) stepsThatRan() []stepid.Step {
	all := b.past.steps()
	for _, fn := range b.collected.called {
		all = append(all, fn.Added()...)
	}
	return all
}

func hasText(steps []stepid.Step, part string) bool {
	return slices.ContainsFunc(steps, func(s stepid.Step) bool {
		return slices.ContainsFunc(s.Texts, func(text string) bool { return strings.Contains(text, part) })
	})
}

// localPaths returns the working directory, and the paths of a play's work for the control node.
func localPaths(play *recipes.Play) []string {
	paths := []string{"."}
	for stage := range play.Stages {
		for _, local := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			paths = append(paths, localuse.Paths(local.Task)...)
		}
	}
	return paths
}

// restoreSavedValues follows builds that do not run, and may make more of them.
func (b *builder) restoreSavedValues() {
	b.traceUnseenWrites()
	b.restoreSavedValuesBy(b.buildWhole)
}

// restoreSavedValuesBy passes buildAgain to [buildwrites.Guard.Restore].
func (b *builder) restoreSavedValuesBy(buildAgain func()) {
	restored, left := b.saved.Restore(b.hosts(), buildAgain)
	for _, path := range restored {
		b.run.events.Warn(warning.LocalFile.Labelf("another Build has overwritten %s, and hrun has put back the content that the hosts get; %s", path, saveHint))
	}
	for _, f := range left {
		b.run.events.Warn(warning.LocalFile.Labelf("another Build has overwritten %s, so hosts may have other values than that file; %s, and may hold secrets; %s",
			f.Path, writeback.SaveTexts([]string{f.Content}), saveHint))
	}
	if !b.saved.warned && b.mayHaveLostValue() {
		b.saved.warned = true
		b.run.events.Warn(warning.LocalFile.Labelf("Build may write a file, and has a time or a random value, so hosts may have other values than that file; %s", saveHint))
	}
}

// traceUnseenWrites looks for a write that neither the guard nor the source shows, as that of a library.
func (b *builder) traceUnseenWrites() {
	s := &b.saved
	if s.traced || s.warned || !s.FoundNothing() || program.OutlineOf(s.running.Context()).Overwrites() {
		return
	}
	if !b.changesLocalFiles(s.running) {
		return
	}
	if varies, _ := b.variation(); !varies {
		return
	}
	s.traced = true
	b.collected.compared = true
	calls, _ := b.recordBuild() // without a trace, only the source counts
	b.collected.Revert()
	s.writes = slices.ContainsFunc(calls, fileaccess.Call.Creates)
	s.mayWrite = slices.ContainsFunc(calls, fileaccess.Call.MayWrite)
}

// mayHaveLostValue reports whether the steps vary, and a build has overwritten a file that it also reads, or may have
// overwritten one where the guard does not look. Many recipes run git and read the clock, so a call that only may write
// counts only with a random value.
func (b *builder) mayHaveLostValue() bool {
	s := &b.saved
	hasChangedState := s.HasChangedState()
	if !hasChangedState && !s.FoundNothing() {
		return false
	}
	writes := hasChangedState || s.writes || program.OutlineOf(s.running.Context()).Overwrites()
	if !writes && !s.mayWrite {
		return false
	}
	varies, isRandom := b.variation()
	return varies && (writes || isRandom)
}

// variation reports whether a later build differs from the running one only by times and random values, and
// whether it has any of the latter.
func (b *builder) variation() (varies, isRandom bool) {
	s := &b.saved
	other := s.latest
	if other == s.running && b.paused.sample != nil {
		other = b.paused.sample.Play
	}
	if other == nil || other == s.running {
		return false, false
	}
	then, now := allSteps(s.running), allSteps(other)
	varies = !stepid.Same(then, now) && stepid.SameShape(then, now)
	return varies, varies && !stepid.SameButForTimes(then, now)
}
