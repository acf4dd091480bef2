package recipes

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
	"github.com/hrun-dev/hrun/tasks"
)

// awaitLocalFile handles a recipe that has failed for lack of a file which one of its stages may yet
// make on the control node. It ends the play before the first faulty stage, as if the recipe had asked
// for a result there, and reports true. The next build finds the errors that are real.
// From is the index of the recipe's first stage.
func (p *Play) awaitLocalFile(from int) bool {
	file := missingFile(p.faults.ErrorOrNil())
	if file == "" || errors.Is(p.faults, inventory.ErrRequired) || !program.BuildOf(p.Context()).AwaitsLocalFiles {
		return false
	}
	end := from
	for end < len(p.Stages) && !slices.ContainsFunc(p.Stages[end].Hosts, func(h *Host) bool { return len(h.reported) > 0 }) {
		end++
	}
	for i := end - 1; i >= from; i-- {
		maker := p.Stages[i].makerOf(file)
		if maker == nil {
			continue
		}
		need := Need{Host: maker.Host, Name: program.LocalFileName(file, "stage "+strconv.Itoa(i+1)), All: true, Before: i + 1}
		if awaited := p.awaitedBefore(need); awaited != "" {
			p.hintAtVaryingName(awaited, file)
			return false
		}
		p.Stages, p.faults = p.Stages[:end], nil
		p.asked.needs = slices.DeleteFunc(p.asked.needs, func(n Need) bool { return n.Before > end })
		p.asked.needs = append(p.asked.needs, need)
		return true
	}
	return false
}

// awaitedBefore returns the file for which the stage of a need has already run, or "".
func (p *Play) awaitedBefore(need Need) string {
	for fact := range p.known[need.Host.Name] {
		if program.AwaitSameStage(fact, need.Name) {
			return program.AwaitedFile(fact)
		}
	}
	return ""
}

func (p *Play) hintAtVaryingName(awaited, missing string) {
	if awaited != missing {
		p.addHint("no stage has made it; if each Build gives the file another name, choose one without a time or a random value")
	}
}

var fileAccess = lazyregexp.New(`\.(DirFS|Glob|Open|ReadDir|ReadFile)\(`)

// hintAtLocalStage explains an error that a stage on the control node might have prevented, had it run.
func (p *Play) hintAtLocalStage(from int) {
	build := program.BuildOf(p.Context())
	hasRun := p.known[program.PastHost][program.LocalChangesFact] != ""
	i := slices.IndexFunc(p.Stages[from:], (*Stage).worksOnControlNode)
	if i < 0 || hasRun || !build.AwaitsLocalFiles || isAboutInventory(p.faults) {
		return
	}
	s, missing := p.Stages[from+i], missingFile(p.faults) != ""
	switch host := s.Hosts[0].Name; {
	case missing && !build.Selects(host):
		p.addHint("if stage " + s.Name + " makes the file, add " + host + " to the limit")
	case !missing && p.sourceHas(fileAccess()):
		p.addHint("if this is about a file that stage " + s.Name + " makes, remove a damaged one, or call Play.Result for its task before you read it")
	}
}

func isAboutInventory(err error) bool {
	return errors.Is(err, inventory.ErrRequired) || errors.As(err, new(*inventory.NoMatchError)) || errors.As(err, new(*inventory.ParameterError))
}

func (s *Stage) worksOnControlNode() bool {
	if len(s.Hosts) != 1 || s.ReadOnly() {
		return false
	}
	h := s.Hosts[0]
	return program.IsAuxiliary(h.Host) && h.Connection.Kind == inventory.Local && len(h.Work) > 0 && len(h.reported) == 0
}

func (p *Play) addHint(hint string) {
	last := &p.faults.Errors[len(p.faults.Errors)-1]
	*last = fmt.Errorf("%w; %s", *last, hint)
}

// missingFile returns the file that an error is about, if that does not exist, or "".
func missingFile(err error) string {
	if e, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(e, fs.ErrNotExist) {
		return e.Path
	}
	if e, ok := errors.AsType[*program.InputError](err); ok && errors.Is(e, fs.ErrNotExist) {
		return "a template"
	}
	return ""
}

// makerOf returns a host of the run whose work may make a file on the control node, or nil.
func (s *Stage) makerOf(file string) *Host {
	for _, h := range s.Hosts {
		runs := !s.ReadOnly() && s.play != nil && program.BuildOf(s.play.Context()).Selects(h.Name)
		if runs && slices.ContainsFunc(h.Work, func(w Work) bool { return w.mayMake(h.Host, file) }) {
			return h
		}
	}
	return nil
}

// target returns the task of a host's work, and where that runs.
func (w Work) target(on inventory.Host) (tasks.Task, inventory.Host) {
	task := w.Task
	if delegated, ok := task.(Delegated); ok {
		task, on = delegated.Task, delegated.Host
	}
	if w.options != nil && w.options.on != nil {
		on = *w.options.on
	}
	return task, on
}

// mayMake compares only the last names of paths, since the file's may be relative to anything.
func (w Work) mayMake(host inventory.Host, file string) bool {
	task, on := w.target(host)
	if on.Connection.Kind != inventory.Local {
		return false
	}
	e, _ := effect.Of(task, "")
	return w.branch != nil || len(w.Notify) > 0 || slices.ContainsFunc(e.Alters, func(r effect.Resource) bool {
		return r.Kind != effect.Path || r.Name == "" || path.Base(r.Name) == path.Base(file)
	})
}

// noteStage records when a stage was added, and by which code.
func (p *Play) noteStage(s *Stage) {
	outline := program.OutlineOf(p.Context())
	outline.Timeline.Add(s.Name)
	for _, caller := range program.UserStack() {
		outline.Callers[caller] = true
	}
	if watcher := program.BuildOf(p.Context()).Watcher; watcher != nil {
		watcher.StageAdded(p.Context(), len(p.Stages)-1)
	}
}

// noteDelegation tells the build's watcher if some work is for the control node.
func (h *Host) noteDelegation(w Work) {
	task, on := w.target(h.Host)
	if h.play == nil || on.Name == h.Name || on.Connection.Kind != inventory.Local {
		return
	}
	if watcher := program.BuildOf(h.play.Context()).Watcher; watcher != nil {
		watcher.DelegatedHere(len(h.play.Stages), task)
	}
}

// pauseDuringStage follows each stage. All variants of a recipe get that far before the build pauses.
func (p *Play) pauseDuringStage() {
	if p.paused == nil {
		return
	}
	changes, resumed := p.paused.AfterStage(pausedbuild.Stages{Names: stageNames(p.Stages), Steps: p.outline}, p.otherVariants)
	if resumed {
		p.ctx = program.WithBuild(p.ctx, func(b *program.Build) { b.LocalChanges = changes })
	}
}

// targets implements [program.Outline.Targets].
func (p *Play) targets(stage int) (all []inventory.Host) {
	build := program.BuildOf(p.Context())
	for _, h := range p.Stages[stage].Hosts {
		if !build.Selects(h.Name) {
			continue
		}
		changes := len(h.Handlers) > 0
		for _, w := range h.Work {
			task, on := w.target(h.Host)
			switch {
			case on.Name == h.Name:
				changes = changes || !w.debug && mayChange(task)
			case mayChange(task):
				all = append(all, on)
			}
		}
		if changes {
			all = append(all, h.Host)
		}
	}
	return all
}

func mayChange(t tasks.Task) bool {
	e, _ := effect.Of(t, "")
	return len(e.Alters) > 0
}

// localTasks implements [program.Outline.LocalTasks].
func (p *Play) localTasks(stage int) (all []program.LocalTask) {
	hosts := p.Stages[stage].Hosts
	owners := sync.OnceValue(func() map[string]*Host { return soleOwners(hosts) })
	for _, h := range hosts {
		for _, w := range h.Work {
			task, on := w.target(h.Host)
			if on.Connection.Kind != inventory.Local || !isTask(w) {
				continue
			}
			if program.IsAuxiliary(on) || on.Name != h.Name || owners()[w.title()] == h {
				step := stepid.Step{Host: h.Name, Title: w.title(), Line: w.caller.Short(), Rescues: w.section.rescues()}
				all = append(all, program.LocalTask{Step: step, Task: task})
			}
		}
	}
	return all
}

// soleOwners returns the host of each task by its title, or nil if several have it.
func soleOwners(hosts []*Host) map[string]*Host {
	owners := map[string]*Host{}
	for _, h := range hosts {
		for _, w := range h.Work {
			if !isTask(w) {
				continue
			}
			title := w.title()
			other, seen := owners[title]
			owners[title] = h
			if seen && other != h {
				owners[title] = nil
			}
		}
	}
	return owners
}

var (
	listing          = lazyregexp.New(`\.(Glob|ReadDir|ReadFile|Open|Walk|WalkDir|Entries)\(`)
	directoryListing = lazyregexp.New(`(\.Glob|\.ReadDir|\.WalkDir|filepath\.Walk)\(`)
)

// hasSource implements [program.Outline.HasSource].
func (p *Play) hasSource() bool {
	return !slices.ContainsFunc(p.sourceFiles(), func(file string) bool { return len(p.readSource(file).own()) == 0 })
}

// sourceHas reports whether the package of some stage or step has a text.
func (p *Play) sourceHas(pattern *regexp.Regexp) bool {
	for _, file := range p.sourceFiles() {
		text := p.readSource(file)
		has := program.PerJob(p.Context(), [2]string{file, pattern.String()}, func() bool {
			return pattern.Match(text.own()) || slices.ContainsFunc(text.siblings(), pattern.Match)
		})
		if has {
			return true
		}
	}
	return false
}

var overwriting = lazyregexp.New(`os\.(Create|Remove|RemoveAll|Truncate|WriteFile)\(`)

// overwrites implements [program.Outline.Overwrites].
func (p *Play) overwrites() bool {
	type overwritesOf packagefiles.Package
	return p.sourceHas(overwriting()) && slices.ContainsFunc(p.sourceFiles(), func(file string) bool {
		text := p.readSource(file)
		return program.PerJob(p.Context(), overwritesOf(text.pkg), func() bool { return filetrace.Overwrites(text.files) })
	})
}

// fileTraceOf returns the trace of a call. The branch is nil unless that is a call of After.
func (p *Play) fileTraceOf(call program.Caller, b *branch) stepid.FileTrace {
	return p.fileTraceWithout(nil, call, b)
}

// fileTraceWithout is like fileTraceOf, but ignores the reads of some unchanged files.
func (p *Play) fileTraceWithout(unchanged map[string]bool, call program.Caller, b *branch) stepid.FileTrace {
	type trace struct {
		pkg     packagefiles.Package
		reads   filetrace.Reads
		ignored string
	}
	return func(buildReads bool) bool {
		if call.InHrun() {
			return false
		}
		reads := filetrace.Named
		if buildReads {
			reads = filetrace.Possible
		}
		if buildReads && !slices.Equal(p.firstEnvironment(), os.Environ()) {
			reads = filetrace.WithEnvironment
		}
		file, line := call.Position()
		text := p.readSource(file)
		if len(text.own()) == 0 { // any step may have a file then; a function of After goes by the steps that it adds
			return buildReads && b == nil
		}
		ignored := p.unchangedReads(call.Package(), text, unchanged)
		key := trace{text.pkg, reads, fmt.Sprint(ignored)}
		calls := program.PerJob(p.Context(), key, func() map[filetrace.Call]bool { return filetrace.Calls(text.files, reads, ignored...) })
		return calls[filetrace.Call{File: text.name, Line: line, After: b != nil}]
	}
}

// firstEnvironment returns the environment as of the job's first call.
func (p *Play) firstEnvironment() []string {
	type environment struct{}
	return program.PerJob(p.Context(), environment{}, os.Environ)
}

func (p *Play) fileUseAt(call program.Caller, b *branch) stepid.FileUse {
	without := func(paths map[string]bool) stepid.FileTrace { return p.fileTraceWithout(paths, call, b) }
	return stepid.FileUse{InSource: without(nil), InSourceWithout: without}
}

// fileUseOf implements [stepid.Step.FileUse].
func (p *Play) fileUseOf(w Work) stepid.FileUse {
	use := p.fileUseAt(cmp.Or(w.inYAML, w.caller), w.branch)
	if w.branch == nil {
		use.Task, _ = w.target(inventory.Host{})
	}
	use.Wants = func(stages int) stepid.Version { return p.versionFor(w, stages) }
	return use
}
