package interp

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// include follows include_tasks and include_role, first for the host of the walker and then for
// the others, which may include something else.
func (s *Analysis) include(t *project.Task, outer, at guardedScope) error {
	if t.Apply != nil {
		s.Label(t.Apply.Vars, vars.Setter{Level: "block vars"})
	}
	outer.loops = at.loops
	own := at.guards[len(outer.guards):]
	varies := t.Loop != nil || t.Target().IsTemplate()
	type pending struct {
		call   *call
		doubts []vars.Doubt
	}
	var calls []pending // as in a run, all conditions are evaluated before the first file is
	if !at.others {
		for c, doubts := range s.calls(s.w, t, at) {
			calls = append(calls, pending{c, doubts})
		}
	}
	for _, p := range calls {
		inner := outer.with(s.settle(own, p.doubts, outer)...)
		if varies {
			inner = inner.with(&guard{Guard: vars.Guard{Text: "that host includes the same", Place: t.Place}, host: s.w.host})
		}
		if hasUnknownItem(p.call, at) {
			if err := s.repeat(p.call, inner); err != nil {
				return err
			}
		}
		if err := s.follow(p.call, inner, len(p.doubts) > 0); err != nil {
			return err
		}
	}
	if len(s.hosts) == 1 || len(calls) > 0 && !slices.ContainsFunc(t.Args, value.Node.HasTemplate) {
		return nil
	}
	inner := outer.with(s.settle(own, nil, outer)...)
	inner.others = true
	if varies {
		inner = inner.with(doubtful("that host includes it", t.Place, theOtherHost))
	}
	return s.follow(s.call(s.w, t, at, at.anyItem(), nil), inner, true)
}

// settle returns the guards of the tasks in an include: its own conditions, which are not
// evaluated again, and what else is in doubt about it.
func (s *Analysis) settle(own []*guard, doubts []vars.Doubt, outer guardedScope) (all []*guard) {
	for _, g := range own {
		settled := &guard{Guard: g.Guard, when: g.when, host: s.w.host}
		if i := slices.IndexFunc(doubts, func(d vars.Doubt) bool { return d.Guard == &g.Guard }); i >= 0 {
			settled.cause = doubts[i].Cause
		}
		all = append(all, settled)
	}
	known := s.assumed(outer.with(own...))
	for _, d := range doubts {
		if !slices.Contains(known, d.Guard) {
			all = append(all, doubtful(d.Text, d.Place, d.Cause))
		}
	}
	return all
}

// hasUnknownItem reports whether a call stands for all items of its loop.
func hasUnknownItem(c *call, at guardedScope) bool {
	if at.loop == nil {
		return false
	}
	item, _ := c.locals.Lookup(at.loop.name)
	_, unknown := item.(jinja.Unknown)
	return unknown
}

// repeat accounts for any number of passes through what a call includes. It makes no stops, and takes no
// condition for false, since another pass may find it true.
func (s *Analysis) repeat(c *call, at guardedScope) error {
	if s.repeating {
		return nil
	}
	s.repeating = true
	defer func() { s.repeating = false }()
	return s.followOnce(c, at.with(doubtful("it is included more than once", c.task.Place, theRun)))
}

// follow goes through what a call includes. Where only a run ends a recursion, one level stands for all.
func (s *Analysis) follow(c *call, at guardedScope, inDoubt bool) error {
	if !slices.Contains(at.sc.followedIncludes, c.task.Place) {
		return s.followOnce(c, at)
	}
	_, err := c.knownArguments()
	if !inDoubt && err == nil {
		return s.followOnce(c, at)
	}
	if err != nil || at.others || s.repeating {
		return nil
	}
	err = s.repeat(c, at)
	if err != nil || at.recurses {
		return err
	}
	at.recurses = true
	return s.followOnce(c, at)
}

// followOnce goes through what a call includes or, if that is not known, through each file that it may.
func (s *Analysis) followOnce(c *call, at guardedScope) error {
	t := c.task
	given, err := c.knownArguments()
	c = afterWrites(c, localWrites{named: s.writes.named})
	c.outer = new(*at.sc)
	c.outer.followedIncludes = extend(at.sc.followedIncludes, t.Place)
	differs := at.others && slices.ContainsFunc(t.Args, value.Node.HasTemplate)
	if t.Module == "include_tasks" && (isUnknown(err) || differs) {
		names := newNameMatcher(c, !at.others)
		if files := names.files("tasks", t.Target()); len(files) > 0 {
			if !at.others && names.mayBeElsewhere(t.Target(), err) {
				s.mayDoAnything(t, at, causeOf(err))
			}
			return s.followEach(c, at, given, files, causeOf(err))
		}
	}
	if differs {
		s.mayDoAnything(t, at, theOtherHost)
	}
	if err == nil {
		err = c.perform(given)
	}
	if err == nil {
		return s.enter(c, at)
	}
	if !at.others {
		s.gap(t.Place, t.Module, err)
	}
	s.mayFail()
	switch {
	case t.Module == project.GoRole:
		s.mayDoAnything(t, at, "the Go role "+fullName(at.sc.role()))
	case isUnknown(err):
		at.others = at.others && t.Loop != nil // what runs once there also sets variables on the hosts that skip it
		s.mayDoAnything(t, at, causeOf(err))
		s.mayAddAnyHost(t, causeOf(err))
	case s.writes.anywhere != "": // it may be there in a run
		s.mayDoAnything(t, at, s.writes.anywhere)
	}
	return nil
}

// followEach goes through the files of which a call includes one. Cause is what that depends on.
func (s *Analysis) followEach(c *call, at guardedScope, given *jinja.Dict, files []string, cause string) error {
	t := c.task
	given.Delete(project.FreeForm)
	for _, path := range files {
		given.Set("file", path)
		err := c.perform(given)
		if isUnknown(err) {
			s.mayDoAnything(t, at, causeOf(err))
		}
		if err != nil { // or else it is not a list of tasks
			continue
		}
		inner := at
		if !at.others {
			inner = at.with(doubtful("the file is "+filepath.Base(path), t.Place, cause))
		}
		if err := s.enter(c, inner); err != nil {
			return err
		}
	}
	return nil
}

// mayDoAnything accounts for an include whose tasks are not known.
func (s *Analysis) mayDoAnything(t *project.Task, at guardedScope, cause string) {
	s.mayFail()
	s.mayDefine(t, at, vars.AsSet, cause)
	s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State { return st.WithUnknownFacts(cause) })
	s.facts.outdated = true
	s.requestedAny = true
	for i := range s.w.handlers {
		s.notified[i] = s.notified[i] || !at.others
	}
	if at.others {
		return
	}
	s.endings = extend(s.endings, doubtful("the included tasks do not end the play", t.Place, cause))
	if len(s.localHosts) > 0 {
		writes := s.writes
		writes.anywhere = cause
		s.setWrites(writes)
	}
}

// allowFor accounts for the variables of a Go role, which only its code knows. It ignores other roles.
func (s *Analysis) allowFor(r *project.Role) {
	if r.Go {
		setter := &vars.Setter{Level: "role vars", Place: value.Place{File: r.Dir}}
		s.broadcast("", setter, anyName(vars.AsIncluded, "the Go role "+fullName(r)))
	}
}

// enter goes through the tasks that a call has included.
func (s *Analysis) enter(c *call, at guardedScope) error {
	w := s.w
	public := w.roles.public
	included := w.roles.included
	handlers := w.handlers
	if at.others {
		w.handlers = slices.Clone(handlers)
		defer func() {
			w.roles.public = public
			w.roles.included = included
			w.handlers = handlers
		}()
	}
	w.onInclude = func(tasks []*project.Task, sc *scope) error {
		if len(tasks) == 0 || at.others && s.followed[tasks[0]] {
			return nil
		}
		s.followed[tasks[0]] = true
		if added := w.roles.public[len(public):]; len(added) > 0 && !at.others {
			doubts, _ := s.judge(w, at, nil)
			for _, r := range added {
				if !slices.ContainsFunc(public, func(other *project.Role) bool { return other.Dir == r.Dir && !s.maybePublic[r.Dir] }) {
					s.maybePublic[r.Dir] = false
					s.labelRole(r, doubts)
					s.maybePublic[r.Dir] = len(doubts) > 0
				}
			}
		}
		at.sc = sc
		return s.list(tasks, at)
	}
	w.handlers.announce(w, c.inclusion)
	if !at.others {
		s.notifyLate(len(handlers))
	}
	return c.followUp(w)
}

// fileArgument returns the name of the file that a task reads, as it is written.
func fileArgument(t *project.Task) (file value.Node) {
	for _, args := range t.Args {
		for _, e := range args.Pairs {
			if e.Key == "file" || e.Key == project.FreeForm {
				file = e.Value
			}
		}
	}
	return file
}
