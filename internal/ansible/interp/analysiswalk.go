package interp

import (
	"maps"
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
	outer.others = outer.others || s.hostHasLeft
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

// role is like [walker.role]. One that only may have run is analyzed again.
func (s *Analysis) role(t *project.Task, at guardedScope) error {
	w := s.w
	if slices.Contains(w.roles.finished, t.Role.Key) && !t.Role.Repeats {
		return nil
	}
	s.labelRole(t.Role, nil)
	before := w.executed
	endings := len(s.endings)
	s.roleNotRun = true
	err := s.list(t.Block.Tasks, at)
	if w.executed > before {
		w.roles.finished = extend(w.roles.finished, t.Role.Key)
	}
	s.endings = append(s.endings[:endings:endings], slices.DeleteFunc(slices.Clone(s.endings[endings:]), func(g *guard) bool { return g.endsRole })...)
	if err == errEndRole {
		return nil
	}
	return err
}

// block assumes that no task fails, unless there is a rescue for that.
func (s *Analysis) block(t *project.Task, at guardedScope) error {
	body := at
	mayFail := false
	for _, inner := range t.Block.Tasks {
		if err := s.node(inner, body); err != nil {
			return err
		}
		if len(t.Block.Rescue) > 0 && !mayFail && inner.Module != "set_fact" && inner.Module != "debug" {
			body = at.with(doubtful("no earlier task of the block fails", t.Place, theRun))
			mayFail = true
		}
	}
	if len(t.Block.Rescue) > 0 {
		rescue := at.with(doubtful("a task of the block fails", t.Place, theRun))
		s.register([]string{"ansible_failed_task", "ansible_failed_result"}, "the failed task", t.Place, rescue)
		if err := s.list(t.Block.Rescue, rescue); err != nil {
			return err
		}
	}
	return s.list(t.Block.Always, at)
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
	switch a := s.run.actions[t.Module]; {
	case t.Module == "meta":
		err = s.meta(t, at)
	case t.Module == "validate_argument_spec":
		analyzeOptions(s.call(w, t, at, at.anyItem(), s.assumed(at)))
	case a.includes:
		err = s.include(t, outer, at)
	case a.addsHosts:
		s.regroup(t, at)
	case a.defines || s.run.gathersFacts(t):
		s.define(t, at)
	}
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
	if w.host == s.host {
		s.stop(t, at)
	}
	if !s.roleNotRun && len(at.sc.keywords.Notify) == 0 {
		return
	}
	locals := at.anyItem()
	doubts, runs := s.judge(w, at, locals)
	if runs && len(doubts) == 0 {
		w.executed = w.executed + 1
		s.roleNotRun = false
	}
	if c := s.call(w, t, at, locals, nil); runs {
		for _, i := range newNotifier(c, &keyword.Evaluator{View: c.view}).handlers {
			s.notified[i] = true
		}
	}
}

// flush goes through the handlers that may have been notified.
func (s *Analysis) flush(at guardedScope) error {
	for i := 0; i < len(s.w.handlers); i++ {
		if h := s.w.handlers[i]; s.notified[i] {
			inner := guardedScope{sc: h.scope, guards: at.settled()}.with(doubtful("the handler is notified", h.task.Place, theRun))
			if err := s.node(h.task, inner.under(h.scope.keywords.When)); err != nil {
				return err
			}
			delete(s.notified, i)
		}
	}
	return nil
}

func (s *Analysis) meta(t *project.Task, at guardedScope) error {
	doubts, runs := s.judge(s.w, at, nil)
	if !runs || at.others {
		return nil
	}
	switch what := metaAction(t); what {
	case "flush_handlers":
		if at.sc.handler {
			break
		}
		notified := maps.Clone(s.notified)
		err := s.flush(at)
		if len(doubts) > 0 { // they may still be due
			s.notified = notified
		}
		return err
	case "clear_facts":
		if len(doubts) == 0 {
			s.broadcast("", &vars.Setter{}, vars.State.WithoutFacts)
		}
	case "end_host", "end_play", "end_batch", "end_role":
		switch ofRole := what == "end_role"; {
		case len(doubts) > 0:
			g := doubtful(what+" is not reached", t.Place, doubts[0].Cause)
			g.endsRole = ofRole
			s.endings = extend(s.endings, g)
		case ofRole && at.sc.role() != nil:
			return errEndRole
		case what == "end_host" && len(s.hosts) > 1: // the others go on
			s.hostHasLeft = true
		case !ofRole:
			return errEndHost
		}
	}
	return nil
}
