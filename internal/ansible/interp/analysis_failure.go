package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Any task may fail, unless an analysis can show that it does not. That matters where a host goes on
// afterwards:
//
//	- block: [{command: ./upgrade}, {set_fact: {upgraded: true}}]
//	  always: [{debug: {var: upgraded}}]
//
// From the command on, the block's tasks have a guard, which the tasks in always cannot assume.

// catcher is a list of tasks after whose failure the host runs others.
type catcher struct {
	place  value.Place
	failed bool // one of its tasks so far may have failed
}

// catching walks the tasks of a catcher. It returns the guards that hold if none of them fails.
func (s *Analysis) catching(place value.Place, walk func() error) (succeeded []*guard, err error) {
	outer := s.catcher
	before := len(s.endings)
	s.catcher = &catcher{place: place}
	err = walk()
	s.catcher = outer

	added := s.endings[before:]
	s.endings = slices.Clip(s.endings[:before])
	for _, g := range added {
		if g.ofFailure {
			succeeded = append(succeeded, g)
		} else {
			s.endings = extend(s.endings, g)
		}
	}
	return succeeded, err
}

// withCleanup walks tasks, and then those that follow them even after a failure.
func (s *Analysis) withCleanup(place value.Place, walk, cleanup func() error) error {
	succeeded, err := s.catching(place, walk)
	if err == nil {
		err = cleanup()
	}
	if s.catcher != nil {
		s.endings = extend(s.endings, succeeded...)
		return err
	}
	for _, g := range succeeded { // a host that has failed gets no further
		g.Holds = true
	}
	return err
}

func (s *Analysis) block(t *project.Task, at guardedScope) error {
	if len(t.Block.Always) == 0 {
		return s.blockAndRescue(t, at)
	}
	return s.withCleanup(t.Place,
		func() error { return s.blockAndRescue(t, at) },
		func() error { return s.list(t.Block.Always, at) })
}

func (s *Analysis) blockAndRescue(t *project.Task, at guardedScope) error {
	if len(t.Block.Rescue) == 0 {
		return s.list(t.Block.Tasks, at)
	}
	_, err := s.catching(t.Place, func() error { return s.list(t.Block.Tasks, at) })
	if err != nil {
		return err
	}
	rescue := at.with(doubtful("a task of the block fails", t.Place, theRun))
	s.register([]string{"ansible_failed_task", "ansible_failed_result"}, "the failed task", t.Place, rescue)
	return s.list(t.Block.Rescue, rescue)
}

// mayFail accounts for a task that may fail on the host of the walker.
func (s *Analysis) mayFail() {
	s.peers.mayFail()
	if s.catcher == nil || s.catcher.failed {
		return
	}
	s.catcher.failed = true
	s.peers.mayBeMissing() // in always, the lists lack even the host itself
	g := doubtful("no earlier task of the block fails", s.catcher.place, theRun)
	g.ofFailure = true
	s.endings = extend(s.endings, g)
}

// allowForFailure accounts for the failure of a task. It returns the scope of what the task defines.
func (s *Analysis) allowForFailure(t *project.Task, at guardedScope) guardedScope {
	if s.isInternal(t) && isConstant(t, at) {
		return at
	}
	k := keyword.Evaluator{View: s.view(s.w, at, at.anyItem(), nil)}
	if !s.isInternal(t) || !s.w.runsOnce(t, at.sc, &k) { // or else all hosts fail together
		s.peers.mayFail()
	}
	keywords := &at.sc.keywords
	isCaught := s.catcher != nil && !s.catcher.failed
	if at.others || !isCaught && keywords.IgnoreErrors == nil && len(t.Until) == 0 {
		return at
	}
	failsWithOthers := keywords.AnyErrorsFatal != nil || keywords.RunOnce != nil
	if !failsWithOthers && s.succeeds(t, at) {
		return at
	}
	ignored := k.Bool(keywords.IgnoreErrors, false)
	if !ignored {
		s.mayFail()
	}
	if !ignored && k.Err == nil && len(t.Until) == 0 || s.run.actions[t.Module].includes {
		return at
	}
	return at.with(doubtful("the task succeeds at once", t.Place, theRun))
}

// isInternal reports whether a task can only fail by its templates, or by a file that is missing.
func (s *Analysis) isInternal(t *project.Task) bool {
	a := s.run.actions[t.Module]
	return (a.defines || a.includes || a.addsHosts || t.Module == "debug" || t.Module == "meta") && len(t.FailedWhen)+len(t.Until) == 0
}

// isConstant reports whether a task has neither a condition nor a template, and so is the same for all hosts.
func isConstant(t *project.Task, at guardedScope) bool {
	return len(at.sc.keywords.When) == 0 && t.Loop == nil && !slices.ContainsFunc(t.Args, value.Node.HasTemplate)
}

// succeeds reports whether a task is sure to succeed on the host of the walker, or to be skipped.
func (s *Analysis) succeeds(t *project.Task, at guardedScope) bool {
	reaching, _ := s.judge(s.w, guardedScope{sc: at.sc, guards: at.settled()}, nil)
	for c, doubts := range s.calls(s.w, t, at) {
		if len(doubts) > len(reaching) || !s.isInternal(t) { // a condition that is not known may be an error
			return false
		}
		if _, err := c.knownArguments(); err != nil {
			return false
		}
	}
	return true
}
