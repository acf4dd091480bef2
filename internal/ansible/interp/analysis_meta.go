package interp

import (
	"maps"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
)

// meta follows a call of that module.
func (s *Analysis) meta(t *project.Task, at guardedScope) error {
	what := metaAction(t)
	doubts, runs := s.judgeMeta(t, at)
	certain := runs && len(doubts) == 0
	switch what {
	case "flush_handlers":
		return s.flushEarly(at, runs, certain)
	case "end_host", "end_role":
		s.peers.mayLeave()
	}
	if !runs {
		return nil
	}
	switch what {
	case "clear_facts":
		s.clearFacts(certain)
	case "refresh_inventory":
		const cause = "the inventory at that time"
		s.mayDefine(t, at, vars.AsFact, cause)
		s.MayRegroup("all", cause)
	case "clear_host_errors": // a host returns that may have missed any task
		s.mayDefine(t, at, vars.AsSet, theRun)
	case "end_host", "end_play", "end_batch", "end_role":
		return s.end(t, at, doubts)
	}
	return nil
}

// judgeMeta is like [Analysis.judge]. For some actions, the first host decides.
func (s *Analysis) judgeMeta(t *project.Task, at guardedScope) (doubts []vars.Doubt, runs bool) {
	endsForAll := metaAction(t) == "end_play" || metaAction(t) == "end_batch"
	if !endsForAll && !s.w.runsOnce(t, at.sc, &keyword.Evaluator{}) {
		doubts, runs = s.judge(s.w, at, nil)
		return doubts, runs && !at.others
	}
	leaders, at := s.leaders(t, at)
	for _, host := range leaders {
		if doubts, runs := s.judge(s.as(host), at, nil); runs {
			return doubts, true
		}
	}
	return nil, false
}

// flushEarly follows flush_handlers. Runs and certain are for the host of the walker.
func (s *Analysis) flushEarly(at guardedScope, runs, certain bool) error {
	if at.sc.handler || !runs && !s.peers.several {
		return nil
	}
	at.others = !runs
	notified := maps.Clone(s.notified)
	err := s.flush(at)
	if !certain { // they may still be due
		s.notified = notified
	}
	return err
}

func (s *Analysis) clearFacts(certain bool) {
	s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State {
		if certain {
			return st.WithoutFacts()
		}
		return st.WithUnknownFacts(theRun)
	})
}

// end follows an action that ends a role or a play, and that may run.
func (s *Analysis) end(t *project.Task, at guardedScope, doubts []vars.Doubt) error {
	what := metaAction(t)
	ofRole := what == "end_role"
	switch {
	case len(doubts) > 0:
		g := doubtful(what+" is not reached", t.Place, doubts[0].Cause)
		g.endsRole = ofRole
		s.endings = extend(s.endings, g)
	case ofRole && at.sc.role() == nil:
	case ofRole && s.peers.several: // the others go on
		s.hasLeftRole = true
	case ofRole:
		return errEndRole
	case what == "end_host" && s.peers.several:
		s.hostHasLeft = true
	default:
		return errEndHost
	}
	return nil
}
