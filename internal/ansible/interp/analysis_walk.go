package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/value"
)

func (s *Analysis) list(tasks []*project.Task, at guardedScope) error {
	for _, t := range tasks {
		if err := s.node(t, at); err != nil {
			return err
		}
	}
	return nil
}

// maxFollowed limits an analysis, since includes can multiply, and cost more than other tasks.
const maxFollowed = 20_000

func (s *Analysis) node(t *project.Task, outer guardedScope) error {
	if s.run.actions[t.Module].includes {
		s.includes++
	}
	if s.includes > maxFollowed {
		return t.Place.Errorf("the playbook exceeds the limit of %d includes that can be followed", maxFollowed)
	}
	s.tasks++
	if s.tasks > project.MaxTasks {
		return t.Place.Errorf("the playbook has more than %d tasks, with its includes", project.MaxTasks)
	}
	if ctx := s.run.options.Context; ctx != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	outer.others = outer.others || s.hostHasLeft || s.hasLeftRole
	outer.loop = nil
	at := outer.under(t.When)
	at.sc = outer.sc.enterBlock(t)
	switch {
	case t.Block == nil:
		return s.task(t, outer, at)
	case t.Role != nil:
		s.Label(t.Vars, vars.Setter{Level: "import vars"})
		return s.role(t, at)
	case t.Block.Imported:
		s.Label(t.Vars, vars.Setter{Level: "import vars"})
	default:
		s.Label(t.Vars, vars.Setter{Level: "block vars"})
	}
	return s.block(t, at)
}

// roleTasks says which kinds of tasks a role has. One that runs once counts only for its leader, so
// another host may run it again for all, unless some task runs on every host.
type roleTasks struct{ once, everywhere bool }

// role is like [walker.role]. One that only may have run is analyzed again, with a guard.
func (s *Analysis) role(t *project.Task, at guardedScope) error {
	w := s.w
	if slices.Contains(w.roles.finished, t.Role.Key) && !t.Role.Repeats {
		return s.list(onlyRoles(t.Block.Tasks), at)
	}
	if s.mayHaveRun[t.Role.Key] && !t.Role.Repeats {
		at = at.with(doubtful("the role has not run before", t.Place, theRun))
	}
	s.labelRole(t.Role, nil)
	outerNotRun := s.roleNotRun
	reached := s.reached
	hasLeftRole := s.hasLeftRole
	endings := len(s.endings)
	outerTasks := s.roleTasks
	s.roleTasks = roleTasks{}
	s.roleNotRun = true
	err := s.list(t.Block.Tasks, at)
	s.hasLeftRole = hasLeftRole
	if s.reached > reached || s.roleTasks.once {
		s.mayHaveRun[t.Role.Key] = true
	}
	if !s.roleNotRun && (!s.roleTasks.once || s.roleTasks.everywhere) {
		w.roles.finished = extend(w.roles.finished, t.Role.Key)
	}
	s.roleNotRun = outerNotRun
	s.roleTasks = outerTasks
	s.endings = append(s.endings[:endings:endings], slices.DeleteFunc(slices.Clone(s.endings[endings:]), func(g *guard) bool { return g.endsRole })...)
	if err == errEndRole {
		return nil
	}
	return err
}

func (s *Analysis) task(t *project.Task, outer, at guardedScope) (err error) {
	w := s.w
	if !s.selects(at.sc) {
		return nil
	}
	setter := vars.Setter{Level: "task vars", Hidden: at.sc.keywords.NoLog != nil && s.call(w, t, at, nil, nil).hasNoLog()}
	if w.includes(t) {
		setter.Level = "include parameters"
	}
	s.Label(t.Vars, setter)
	at = s.looping(t, at)
	if !at.others {
		s.arrive(t, at)
	}
	s.notify(t, at)
	succeeded := s.allowForFailure(t, at)
	switch a := s.run.actions[t.Module]; {
	case t.Module == "meta":
		err = s.meta(t, at)
	case t.Module == "validate_argument_spec":
		analyzeOptions(s.call(w, t, at, at.anyItem(), s.assumed(at)))
	case a.includes:
		err = s.include(t, outer, at)
	case a.addsHosts:
		s.regroup(t, succeeded)
	case a.defines || s.run.gathersFacts(t) || t.Module == "hostname" || s.mayReturnAnyFact(t, at):
		s.define(t, succeeded)
		if w.free {
			s.allowForLateHosts()
		}
	}
	if slices.Contains(s.run.modules[t.Module].Facts, "*") {
		err = s.useHostFacts(t, at)
	}
	s.allowForWrites(t, at)
	if t.Register != nil {
		names := []string{t.Register.Text}
		if t.Register.Kind == value.Mapping {
			names = nil
			for _, e := range t.Register.Pairs {
				names = append(names, e.Key)
			}
		}
		s.register(names, "the result of the task at "+t.Place.String(), t.Register.Place, at)
	}
	return err
}

// arrive accounts for a task that the host of the walker comes to.
func (s *Analysis) arrive(t *project.Task, at guardedScope) {
	w := s.w
	if w.host == s.host && !s.repeating {
		s.stop(t, at)
	}
	switch {
	case s.peers.several && (mayBeTrue(at.sc.keywords.RunOnce) && !w.free || s.run.actions[t.Module].once):
		s.roleTasks.once = true
	case len(at.guards)+len(at.sc.keywords.When) == 0 && t.Loop == nil:
		s.roleTasks.everywhere = true
	}
	if !s.roleNotRun {
		return
	}
	for _, doubts := range s.calls(w, t, at) {
		s.reached++
		if len(doubts) == 0 {
			s.roleNotRun = false
		}
	}
}

// notify notes the handlers that a task may notify, on any host.
func (s *Analysis) notify(t *project.Task, at guardedScope) {
	names := at.sc.keywords.Notify
	if len(names) == 0 {
		return
	}
	_, runs := s.judge(s.w, at, at.anyItem())
	runs = runs && !at.others
	if !runs && !s.peers.several {
		return
	}
	c := s.call(s.w, t, at, at.anyItem(), nil)
	k := keyword.Evaluator{View: c.view}
	handlers := newNotifier(c, &k).handlers
	for _, n := range names {
		for _, name := range k.Strings(&n) {
			s.requested[name] = true
		}
	}
	mayDiffer := s.peers.several && slices.ContainsFunc(names, value.Node.HasTemplate)
	s.requestedAny = s.requestedAny || k.Err != nil || mayDiffer
	for i := range s.w.handlers {
		if k.Err != nil || slices.Contains(handlers, i) {
			s.notified[i] = s.notified[i] || runs
		} else if _, due := s.notified[i]; mayDiffer && !due {
			s.notified[i] = false
		}
	}
}

// notifyLate notes the handlers from an index on that an earlier task may have notified.
func (s *Analysis) notifyLate(from int) {
	for i := from; i < len(s.w.handlers); i++ {
		due := s.requestedAny
		for name := range s.requested {
			found, _ := s.w.handlers[i:i+1].find(s.w, name)
			due = due || len(found) > 0
		}
		if due {
			s.notified[i] = true
		}
	}
}

// flush goes through the handlers that may have been notified.
func (s *Analysis) flush(at guardedScope) error {
	for n := 0; n < len(s.w.handlers); n++ {
		i := s.w.handlers.inOrder()[n]
		h := s.w.handlers[i]
		own, due := s.notified[i]
		if !due {
			continue
		}
		inner := guardedScope{sc: h.scope, guards: at.settled(), others: at.others || !own}
		inner = inner.with(doubtful("the handler is notified", h.task.Place, theRun))
		if err := s.node(h.task, inner.under(h.scope.keywords.When)); err != nil {
			return err
		}
		delete(s.notified, i)
	}
	return nil
}
