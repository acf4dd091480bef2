package interp

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
)

// This file decides whether a step of a Go role is out of date; see gorole_files.go.

var errStaleFile = errors.New("the task is out of date: a local file has changed since the role read it; make the file before the role, or read it in Host.After")

var errVarying = errors.New("the task may be out of date: it differs in each build, so hrun cannot test whether it has a local file from before a change; " +
	"make the file before the role, or keep the random value with set_fact")

var errIncomplete = errors.New("after a local change, the role needs a fact that fails or a lookup with effects; make the file before the role")

var errOpaque = errors.New("it uses a local file that may have changed, and has a function or a lock, so hrun cannot compare it; make the file before the role")

// checkLocalFiles returns an error if the call belongs to a step that is out of date, or cannot be tested.
func checkLocalFiles(c *call) error {
	steps := watchedSteps(c.scope)
	if len(steps) == 0 || c.includes(c.task) || c.task.Module == "debug" || c.task.Module == "assert" {
		return nil
	}
	if c.ahead != nil {
		limitChain(c, steps)
		return nil
	}
	code, b := steps[0], steps[0].of.built
	b.role.gather(c)
	if strings.HasPrefix(metaAction(c.task), "end_") {
		err := b.role.own.checkMissed(c.walker)
		if err != nil {
			return err
		}
	}
	local := hasLocalConnection(c)
	if !local && !code.endsChain || b.role.awaited != nil || c.scope.handler { // otherwise another host may just have counted with this step
		b.role.noteCount(c.countLocalChanges())
	}
	use := fileUseOf(c.walker, c.task, c.scope)
	mayBeHere := local || sharesKernel(c.driver) || len(b.role.writers) == 0 // only a round trip shows the kernel
	if use.writes && (mayBeHere || use.fetches) {
		b.role.noteWriter(c.walker, c.task, code, trialView(c.walker, c.scope, c.locals))
	}
	if use.builds && local {
		b.role.builds.noteStart(code) // before the change, which another host may see first
	}
	if local || b.role.changes > 0 {
		usesMore := b.noteIndirectUses(c, code.Step)
		if usesMore {
			b.widen()
		}
	}
	b.role.own.compare(c.walker)
	b.role.gather(c)
	if b.hasEffects {
		b.compareDespiteEffects(c.walker, code)
	} else {
		b.compare(c.walker)
	}
	if awaited := b.role.awaited; awaited != nil { // another host may have counted for all
		awaited.of.built.noteRewrite(c.walker, awaited.Step, nil)
		awaited.of.built.noteMissed(awaited.Step)
	}
	sends := use.sends && (!local || c.scope.keywords.DelegateTo == nil)
	scripted := b.isOutdatedByScript(c.walker, code)
	err := errStaleFile
	if !scripted {
		err = checkStep(c.walker, steps, sends)
	}
	switch {
	case err == nil:
		b.warnOfOldContent(c.walker, code)
	case code.section == inBody, scripted && (!local || !b.writesBack(code)):
		return b.refuse(code, local, err)
	default:
		c.notice(warning.LocalFile.Labelf("%s: this step may use a local file as it was before the role changed it", b.sourceLine(code.Step)))
		if code.section == inAlways && use.writes && (!local || !b.writesBack(code)) {
			b.role.overdue = append(b.role.overdue, overdueStep{steps, sends, err})
		}
	}
	for _, s := range steps {
		if around := s.of.built; !around.hasEffects && (use.anyFile || !use.writes) { // there may be no new build after this step
			around.confirm(c.walker)
		}
	}
	return nil
}

// checkStep takes the result of [watchedSteps], and whether the step sends a whole file to a host.
func checkStep(w *walker, steps []*goStep, sends bool) error {
	code, b := steps[0], steps[0].of.built
	err := b.checkCurrent(w, code)
	if err != nil {
		return err
	}
	if doubt := doubtOf(steps); doubt != nil {
		return fmt.Errorf("the task may be out of date: %v", doubt)
	}
	for _, s := range steps {
		if around := s.of.built; around.untested && code.section != inRescue && (sends || around.work.HoldsFile(s.Step, nil)) {
			return fmt.Errorf("the task may be out of date: the role may have changed a local file, and cannot read its files again: %v; "+
				"clean up in its last step, or after the role", around.buildErr)
		}
	}
	return b.checkCaches(w, code)
}

// overdueStep has run in Always despite an error of [checkStep]. The role fails at its end, unless it restores the file.
type overdueStep struct {
	steps []*goStep
	sends bool
	err   error
}

// dropRestored follows a step that has written a local file.
func (r *builtRole) dropRestored(w *walker) {
	r.overdue = slices.DeleteFunc(r.overdue, func(o overdueStep) bool {
		b := o.steps[0].of.built
		b.compare(w)
		return b.buildErr == nil && checkStep(w, o.steps, o.sends) == nil
	})
}

// limitChain is for a lookahead. A chain on this machine would change files before its steps are compared.
func limitChain(c *call, steps []*goStep) {
	if !c.isCertain() {
		return
	}
	steps[0].endsChain = steps[0].endsChain || runsOnThisMachine(c)
	if steps[0].endsChain || sharesKernel(c.driver) {
		c.endChain()
	}
}

// doubtOf returns the reason why no new build can show whether a step is current, or nil.
// It takes the result of [watchedSteps].
func doubtOf(steps []*goStep) error {
	s, b := steps[0].Step, steps[0].of.built
	if b.role.changes == 0 {
		return nil
	}
	if work := b.role.incomplete; work != nil && (b.branch != nil || !b.isIn(stepListOf(work), s)) {
		return errIncomplete
	}
	for _, other := range b.role.all() {
		encloses := slices.ContainsFunc(steps, func(around *goStep) bool { return around.of.built == other })
		setsVariables := b.branch != nil && other.branch != nil && !other.branch.step.Branch.Source.Pure
		if other.answers.Doubt != nil && (encloses || setsVariables) {
			return other.answers.Doubt
		}
	}
	isOpaque := s.NoteProbe != nil
	if isOpaque && (b.holdsFile() || b.work.HoldsFile(s, b.role.files.Unchanged())) {
		return errOpaque
	}
	if b.hasEffects && b.hidesChange(s) {
		return fmt.Errorf("the function of After at %s uses a local file that may have changed, and adds other steps in each call; "+
			"make the file before the role, or remove the side effects of the role's functions", b.branch.step.Caller.Short())
	}
	return nil
}

// writesBack reports whether a typed step on this machine gives a file the content that the role has read from it.
func (b *builtSteps) writesBack(s *goStep) bool {
	old := writeback.Of(s.Task)
	return slices.ContainsFunc(b.counterparts(s.Step).steps, func(step *program.Step) bool {
		now := writeback.Of(step.Task)
		return now != old && now.Path == old.Path && now.IsCurrent()
	})
}

// refuse completes the error of a step. If that would have restored a local file, it saves the content.
func (b *builtSteps) refuse(s *goStep, local bool, err error) error {
	old := writeback.Of(s.Task)
	if !local || old.IsEmpty() || !b.writesBack(s) {
		return err
	}
	saved := old.Save()
	return fmt.Errorf("%w; %s; to restore it, write it back in Always", err, saved)
}

// isOutdatedByScript reports whether a step is a typed task, and a script has changed anything of its line.
func (b *builtSteps) isOutdatedByScript(w *walker, s *goStep) bool {
	if len(b.suspect) == 0 || s.Kind != program.Task {
		return false
	}
	own := b.values(stepList{b.work, []*program.Step{s.Step}})
	return len(b.staleAmong(w, b.scripted.FromLinesOf(own))) > 0
}

// checkCurrent returns an error if a step differs in a new build, and by more than what the role counts.
func (b *builtSteps) checkCurrent(w *walker, s *goStep) error {
	var differs bool
	switch {
	case b.hasEffects && s.section == inRescue:
		return nil
	case b.hasEffects:
		differs = b.differsByFile(w, s.Step)
	case len(b.suspect) > 0:
		differs = b.exceedCounts(b.staleAmong(w, b.values(b.counterparts(s.Step))))
	}
	if differs {
		return errStaleFile
	}
	return b.checkVarying(w, s.Step)
}

// exceedCounts reports whether some new values differ by more than what the role counts.
func (b *builtSteps) exceedCounts(stale stepid.Values) bool {
	if len(stale) == 0 {
		return false
	}
	words := stale.NewWords(b.values(b.stepList))
	for word := range words {
		if !b.role.counts[word] {
			return true
		}
	}
	return len(words) == 0
}

// staleAmong spends time on a confirmation only if one of the values is suspect.
func (b *builtSteps) staleAmong(w *walker, v stepid.Values) stepid.Values {
	if len(v.Within(b.suspect)) > 0 {
		b.confirm(w)
	}
	return v.Within(b.stale)
}

// checkBranch returns an error if a branch that has just been taken would have other typed tasks in a
// new build of its role. B may be nil.
func (b *builtSteps) checkBranch(c *call) error {
	if b == nil || b.role.changes == 0 || b.role.scripts == 0 && b.hasEffects && !b.holdsFile() {
		return nil
	}
	b.compare(c.walker)
	b.noteMissed(nil)
	if b.role.scripts == 0 {
		return nil
	}
	typed := b.latest.only(isTypedTask)
	if len(b.staleAmong(c.walker, b.values(typed))) > 0 {
		return errStaleFile
	}
	return nil
}

func isTypedTask(s *program.Step) bool { return s.Kind == program.Task }
