package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// peers is what an analysis knows of the hosts of a play besides its own. That one is sure to be there,
// or else nobody would ask for its variables.
type peers struct {
	several bool       // the play has more than one host, so it goes on without one that fails
	lists   *hostLists // the play's, which become unknown

	failed    bool // some may have failed in this play
	missing   bool // some may have failed, in any play, or have left this one
	unordered bool // any may be the first
	optional  bool // the run may go on although none of them gets to a task
	unlisted  bool // there may be more than are known
}

func (p *peers) mayFail() {
	p.failed = p.several
	p.mayLeave()
}

func (p *peers) mayLeave() {
	if p.several {
		p.mayBeMissing()
	}
}

func (p *peers) mayBeMissing() {
	p.missing = true
	p.lists.healthy = jinja.Unknown{Cause: theOtherHosts}
	p.lists.batch = p.lists.healthy
}

// onHost returns the doubts about what a task does on some host. What holds for the analysis's own host
// says nothing about another.
func (s *Analysis) onHost(host string, t *project.Task, doubts []vars.Doubt) []vars.Doubt {
	mayBeInAnotherBatch := s.w.Serial != nil && s.peers.several
	keepsPace := !s.peers.missing && !mayBeInAnotherBatch
	if host == s.host || keepsPace && len(doubts) == 0 {
		return doubts
	}
	return extend(doubts, vars.Doubt{Guard: &vars.Guard{Text: "the task runs on that host", Place: t.Place}, Cause: theOtherHost})
}

// leaders returns a host for each outcome of a task that runs once for all. The scope has a guard
// unless the outcome is certain.
func (s *Analysis) leaders(t *project.Task, at guardedScope) ([]string, guardedScope) {
	candidates := s.mayLead(at)
	if s.w.Serial != nil && s.run.actions[t.Module].addsHosts { // the leaders of later batches change the same inventory
		candidates = s.hosts
	}
	sure := !at.others && !s.peers.optional && (!s.peers.unlisted || isConstant(t, at))
	if sure && slices.Equal(candidates, []string{s.w.host}) {
		return candidates, at
	}
	var hosts []string
	hasLeader := map[string]bool{} // by outcome
	for _, host := range candidates {
		calls, known := s.describeCalls(host, t, at)
		sure = sure && known
		if hasLeader[calls] {
			continue
		}
		// A host that skips the include around the task cannot stand for the others.
		_, arrives := s.judge(s.as(host), guardedScope{sc: at.sc, guards: at.settled()}, nil)
		hasLeader[calls] = arrives
		if arrives {
			hosts = append(hosts, host)
		}
	}
	switch {
	case !sure || len(hasLeader) > 1:
		return hosts, at.with(doubtful("the host that runs it for all does so", t.Place, theOtherHosts))
	case slices.Contains(candidates, s.w.host):
		return []string{s.w.host}, at
	}
	return hosts, at
}

// mayLead returns the hosts of which one is the first to reach a task.
func (s *Analysis) mayLead(at guardedScope) []string {
	allArrive := !at.others && len(at.settled())+len(s.endings) == 0
	switch {
	case !allArrive || s.peers.unordered || s.peers.unlisted:
		return s.hosts
	case !s.peers.missing && s.w.Serial == nil:
		return s.hosts[:1]
	case s.member[s.host]:
		return s.hosts[:slices.Index(s.hosts, s.host)+1]
	}
	return s.hosts
}

// describeCalls returns a text that is equal for the hosts on which a task does the same, once they
// have reached it. Known says that nothing in it is left to a run.
func (s *Analysis) describeCalls(host string, t *project.Task, at guardedScope) (text string, known bool) {
	settled := at.settled()
	at.guards = slices.DeleteFunc(slices.Clone(at.guards), func(g *guard) bool { return slices.Contains(settled, g) })
	var all strings.Builder
	if t.Module == "group_by" { // only that host joins the group
		all.WriteString(host)
	}
	known = true
	for c, doubts := range s.calls(s.as(host), t, at) {
		given, err := c.knownArguments()
		arguments, unprintable := jinja.String(given)
		k := keyword.Evaluator{View: c.view}
		fmt.Fprintf(&all, "%q %q;", arguments, k.Text(at.sc.keywords.DelegateTo))
		known = known && err == nil && unprintable == nil && k.Err == nil && len(doubts) == len(s.endings)
	}
	return all.String(), known
}

// share gives the hosts of the play what a task has defined once for all. A host that has failed gets nothing.
func (s *Analysis) share(t *project.Task, own vars.Setter, change varChange) {
	if s.member[s.host] {
		s.apply(s.host, &own, change)
	}
	others := own
	if s.peers.missing {
		others.Doubts = s.onHost("", t, own.Doubts)
	}
	s.broadcast(s.host, &others, change)
}

// mayDefineLater accounts for a call that delegates its facts, in a play whose hosts do not keep pace.
// Another host may make it after the delegate has finished.
func (s *Analysis) mayDefineLater(c *call, at guardedScope, setter vars.Setter) {
	setter.View = nil
	setter.Loop = nil
	setter.Doubts = []vars.Doubt{{Guard: &vars.Guard{Text: "another host runs the task later", Place: c.task.Place}, Cause: theOtherHosts}}
	for _, d := range s.definitions(c, at, false) {
		late := setter
		late.Written = d.written
		s.late = append(s.late, func() { s.apply(d.host, &late, d.change) })
	}
}

// allowForLateHosts applies what [Analysis.mayDefineLater] has noted.
func (s *Analysis) allowForLateHosts() {
	for _, define := range s.late {
		define()
	}
}
