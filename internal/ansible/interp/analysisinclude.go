package interp

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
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
		if err := s.follow(p.call, inner, len(p.doubts) > 0); err != nil {
			return err
		}
	}
	if len(s.hosts) == 1 || len(calls) > 0 && !t.Target().IsTemplate() {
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

// follow goes through what a call includes or, if that is not known, through each file that it may.
func (s *Analysis) follow(c *call, at guardedScope, inDoubt bool) error {
	t := c.task
	given, err := c.knownArguments()
	if (inDoubt || err != nil) && slices.Contains(at.sc.followedIncludes, t.Place) { // nothing would end the recursion
		return nil
	}
	c.outer = new(*at.sc)
	c.outer.followedIncludes = extend(at.sc.followedIncludes, t.Place)
	var files []string
	if t.Module == "include_tasks" && (isUnknown(err) || at.others && t.Target().IsTemplate()) {
		files = newNameMatcher(c, !at.others).files("tasks", t.Target())
	}
	if len(files) == 0 {
		if err == nil {
			err = c.perform(given)
		}
		if err == nil {
			return s.enter(c, at)
		}
		if !at.others {
			s.gap(t.Place, t.Module, err)
		}
		if t.Module == project.GoRole {
			s.allowFor(at.sc.role())
		}
		return nil
	}
	given.Delete(project.FreeForm)
	for _, path := range files {
		given.Set("file", path)
		if c.perform(given) != nil { // it is not a list of tasks
			continue
		}
		inner := at
		if !at.others {
			inner = at.with(doubtful("the file is "+filepath.Base(path), t.Place, causeOf(err)))
		}
		if err := s.enter(c, inner); err != nil {
			return err
		}
	}
	return nil
}

// allowFor accounts for the variables of a Go role, which only its code knows. It ignores other roles.
func (s *Analysis) allowFor(r *project.Role) {
	if r.Go {
		s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State { return st.WithUnknownNames("the Go role " + fullName(r)) })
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
