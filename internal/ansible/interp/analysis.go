package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// Analysis goes through plays without running them, and stops at each task of one host, so that
// hrun explain can show its variables there. It follows the tasks that define variables, include others or
// add to groups. Where only a run decides whether they do, as in
//
//   - set_fact: {package: httpd}
//     when: ansible_os_family == "RedHat"
//
// it follows them all the same, and notes the condition as a doubt about the value. Certainty is opt-in: a
// task may fail, write files and define any variable, unless the analysis knows better.
//
// In each play, it evaluates the tasks for one host: its own, or else the first. What they define for
// the others is unknown, so that the work does not grow with the inventory.
type Analysis struct {
	*vars.Analysis

	// Gaps has the tasks that could not be followed, and that may define any variable.
	Gaps []string

	// Gather runs a play that only gathers the facts of the host, and returns them. If it is nil,
	// no host is contacted, and the facts are unknown.
	Gather func(play value.Node) (*jinja.Dict, error)

	run    *Run
	host   string
	filter program.Filter
	visit  func(Stop)

	tasks, includes int // how many it has followed

	log     []broadcast    // the changes to all hosts of a play, in order
	applied map[string]int // how much of the log is in the state of each host

	groupVars map[string]map[string]value.Layer // by pattern and group

	writes    localWrites
	facts     hostFacts
	mayBeDown map[string]bool // the hosts that may have failed in earlier plays
	repeating bool            // see [Analysis.repeat]

	mayHaveJoined map[string]bool // the hosts that may be in a further group, which can change their place in the inventory

	*analyzedPlay
}

// analyzedPlay is the state of an analysis within a play.
type analyzedPlay struct {
	w      *walker         // of the host that the tasks are evaluated for
	hosts  []string        // of the play, in its order
	member map[string]bool // has each host of the play

	localHosts []string // those that are the control node
	peers      peers
	late       []func() // see [Analysis.mayDefineLater]
	catcher    *catcher // the innermost; may be nil

	mayHaveRun map[string]bool // by the keys of roles
	reached    int             // how many tasks may have run

	endings      []*guard               // of the tasks that may have ended the play, a role or a block
	toldOthers   map[*project.Task]bool // the tasks whose definitions the other hosts have been given
	followed     map[*project.Task]bool // the includes that have been followed, each by its first task
	maybePublic  map[string]bool        // by directory: the roles that may or may not have become public
	requested    map[string]bool        // the names and topics that tasks may have notified
	requestedAny bool                   // some of those are not known
	notified     map[int]bool           // the handlers that may be due; false if only on other hosts
	roleNotRun   bool                   // no task of the innermost role is known to run
	roleTasks    roleTasks              // of that role, so far
	hostHasLeft  bool                   // the play has ended for the host of the walker
	hasLeftRole  bool                   // the same for the innermost role
	stops        int                    // how many there have been in this play
}

// guardedScope is a scope with what must hold to get there.
type guardedScope struct {
	sc       *scope
	guards   []*guard
	others   bool // only the other hosts may get there
	recurses bool // it stands for all deeper levels of a recursion

	loop  *loop                   // of the task, without its items; may be nil
	loops map[string]*vars.Setter // by name, for the variables of that loop and of those around it
}

// NewAnalysis makes the run an analysis for a host. It cannot run a play afterwards.
func (r *Run) NewAnalysis(host string, filter program.Filter) *Analysis {
	s := &Analysis{run: r, host: host, filter: filter, applied: map[string]int{}, groupVars: map[string]map[string]value.Layer{}}
	s.mayBeDown = map[string]bool{}
	s.mayHaveJoined = map[string]bool{}
	s.Analysis = r.vars.Analysis(s.catchUp)
	return s
}

// Walk calls visit for each task that the host comes to, even if it is skipped.
func (s *Analysis) Walk(plays []*project.Play, visit func(Stop)) error {
	s.visit = visit
	for _, tree := range plays {
		p, err := s.run.Play(tree)
		if err == nil || isUnknown(err) {
			err = s.play(p)
		}
		if err != nil && err != errEndHost {
			return err
		}
	}
	return nil
}

func (s *Analysis) gap(at value.Place, what string, err error) {
	if s.repeating { // it also follows what is skipped
		return
	}
	why := err.Error()
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		why = "it depends on " + unknown.Cause
	}
	text := fmt.Sprintf("%s: %s is left out: %s", at, what, strings.TrimPrefix(why, at.String()+": "))
	if !slices.Contains(s.Gaps, text) {
		s.Gaps = append(s.Gaps, text)
	}
}

func (s *Analysis) play(p *Play) error {
	at := guardedScope{sc: p.scope()}
	hosts, cause, doubt := s.hostsOf(p)
	if doubt != nil {
		at.guards = []*guard{doubt}
	}
	if len(hosts) == 0 {
		return nil
	}
	s.analyzedPlay = &analyzedPlay{
		hosts: hosts, member: map[string]bool{}, toldOthers: map[*project.Task]bool{}, followed: map[*project.Task]bool{},
		maybePublic: map[string]bool{}, notified: map[int]bool{}, requested: map[string]bool{}, mayHaveRun: map[string]bool{},
	}
	for _, host := range hosts {
		s.member[host] = true
		if isControlNode(s.run.vars.Host(host)) {
			s.localHosts = append(s.localHosts, host)
		}
	}
	d := idleDriver{unstartedRun{host: hosts[0], batch: &program.Batch{Hosts: hosts, Size: len(hosts)}, filter: s.filter}}
	s.w = &walker{Play: p, host: hosts[0], driver: d, others: isolated{}, batch: p.batchOf(d), filter: s.filter, roles: roleSet{public: p.tree.Public}}
	if s.member[s.host] {
		s.w.host = s.host
	}
	writes := s.writes
	writes.project = resolved(p.tree.Dir)
	s.setWrites(writes)
	s.meetPeers(cause)

	at = at.under(p.tree.When)
	err := s.begin(at)
	if err == nil && s.othersMayBeAhead() {
		ahead := at.with(doubtful("that host is further along", p.tree.Place, theOtherHost))
		ahead.others = true
		err = s.sections(ahead)
		for _, entry := range p.tree.VarsFiles { // the host reads them when it starts
			s.allowForRewrite(entry, at)
		}
	}
	if err == nil {
		err = s.sections(at)
	}
	s.allowForLateHosts()
	for _, host := range hosts {
		s.mayBeDown[host] = s.mayBeDown[host] || s.peers.failed
	}
	if err == nil && s.stops == 0 && s.w.host == s.host {
		s.stop(&project.Task{Keywords: project.Keywords{Place: p.tree.Place, Name: p.Name}}, at)
	}
	return err
}

// meetPeers notes what is known of the play's hosts at its start. Cause is what they depend on, or "".
func (s *Analysis) meetPeers(cause string) {
	w := s.w
	w.batch.lists()
	k := keyword.Evaluator{View: w.view()}
	order := k.Text(w.tree.Order)
	mayBeReordered := len(s.mayHaveJoined) > 0 // the lists of hosts ignore the play's order
	isShuffled := order == "shuffle" || mayBeReordered && !strings.HasSuffix(order, "sorted")
	s.peers = peers{several: len(s.hosts) > 1, lists: w.batch.hostLists, unordered: w.free || isShuffled, unlisted: cause != ""}
	s.UnknownHosts = cause
	if mayBeReordered && s.peers.several {
		s.UnknownHosts = cmp.Or(cause, "which groups the hosts have joined")
	}
	s.Changed()
	someMayBeDown := slices.ContainsFunc(s.hosts, func(host string) bool { return host != s.host && s.mayBeDown[host] })
	s.peers.optional = someMayBeDown && !s.member[s.host]
	if s.UnknownHosts != "" || isShuffled || someMayBeDown {
		s.peers.mayBeMissing()
	}
	if w.free {
		s.peers.mayFail()
	}
	if w.Serial != nil {
		s.peers.lists.batch = jinja.Unknown{Cause: "the batch"}
	}
}

// othersMayBeAhead reports whether other hosts may run tasks before the walker's host has started.
func (s *Analysis) othersMayBeAhead() bool {
	mayStartLater := s.w.Serial != nil && (s.hosts[0] != s.w.host || s.peers.unordered)
	return s.peers.several && (s.w.free || mayStartLater)
}

// sections goes through the tasks of the play and their handlers.
func (s *Analysis) sections(at guardedScope) error {
	tree := s.w.tree
	for _, tasks := range [][]*project.Task{tree.PreTasks, slices.Concat(tree.Roles, tree.Tasks), tree.PostTasks} {
		list := func() error { return s.list(tasks, at) }
		flush := func() error { return s.flush(at) }
		if tree.ForceHandlers != nil {
			if err := s.withCleanup(tree.Place, list, flush); err != nil {
				return err
			}
			continue
		}
		if err := list(); err != nil {
			return err
		}
		if err := flush(); err != nil {
			return err
		}
	}
	return nil
}

// hostsOf returns the hosts of a play, and what else they depend on, or "". If the analysis's own may or
// may not be among them, it is included, and there is a guard. The others that may have joined are included too.
func (s *Analysis) hostsOf(p *Play) (hosts []string, cause string, doubt *guard) {
	k := keyword.Evaluator{View: p.view()}
	pattern := strings.Join(k.Strings(p.tree.Hosts), ",")
	hosts, err := p.match()
	if err != nil {
		s.gap(p.tree.Place, "the play", err)
		return nil, "", nil
	}
	cause = causeOf(k.Err)
	for _, group := range strings.FieldsFunc(pattern, func(c rune) bool { return strings.ContainsRune(",:&![] ", c) }) {
		if group != s.host {
			cause = cmp.Or(cause, s.Regrouping(group))
		}
	}
	isListed := slices.Contains(hosts, s.host)
	if cause != "" {
		hosts = s.withPossibleMembers(hosts)
	}
	if cause == "" || isListed && !strings.ContainsAny(pattern, "![") { // groups only grow
		return hosts, cause, nil
	}
	if !isListed {
		hosts = append(hosts, s.host)
	}
	return hosts, cause, doubtful("the host is in the play", p.tree.Place, cause)
}

// begin does what precedes the tasks of a play.
func (s *Analysis) begin(at guardedScope) error {
	w := s.w
	tree := s.w.tree
	s.Label(tree.Vars, vars.Setter{Level: "play vars"})
	for _, r := range tree.Public {
		s.labelRole(r, nil)
		s.allowFor(r)
	}
	answers := value.Node{Kind: value.Mapping}
	for _, q := range tree.Prompts {
		answers.Pairs = append(answers.Pairs, value.Pair(q.Place, q.Name, vars.Written(jinja.Unknown{Cause: "the answer to a prompt"})))
	}
	w.answers = []value.Node{answers}
	s.Label(&answers, vars.Setter{Level: "vars_prompt"})
	w.handlers.add(w, tree.Handlers, at.sc)
	if w.gather != nil && s.selects(at.sc.enter(&w.gather.Keywords)) {
		if err := s.gatherFacts(at); err != nil {
			return err
		}
	}
	w.files = nil
	for _, entry := range tree.VarsFiles {
		s.varsFile(entry, at)
	}
	return nil
}

// gatherFacts follows the task with which a play starts.
func (s *Analysis) gatherFacts(at guardedScope) error {
	s.peers.mayFail()
	smart := s.run.options.Settings.SmartGathering
	isCached := func(st vars.State) bool { return smart && st.Gathered() }
	gathers := !isCached(s.run.vars.State(s.w.host))
	s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State {
		if isCached(st) {
			return st
		}
		return st.WithUnknownFacts(theFacts)
	})
	if !gathers || s.Gather == nil {
		return nil
	}
	s.w.state = s.run.vars.State(s.w.host)
	_ = s.w.readVarsFiles(at.sc) // they may say how to log in; the name of one may need the facts
	at.sc = at.sc.enter(&s.w.gather.Keywords)
	return s.useHostFacts(s.w.gather, at)
}

func (s *Analysis) selects(sc *scope) bool {
	k := keyword.Evaluator{View: s.view(s.w, guardedScope{sc: sc}, nil, nil)}
	return sc.handler || s.filter.Selects(k.Tags(sc.keywords.Tags)) || k.Err != nil
}

// labelRole names the setter of a role's variables.
func (s *Analysis) labelRole(role *project.Role, doubts []vars.Doubt) {
	withDependencies(role, func(r *project.Role) {
		if dir := resolved(r.Dir); !slices.Contains(s.writes.roles, dir) {
			writes := s.writes
			writes.roles = extend(writes.roles, dir)
			s.setWrites(writes)
		}
		if !s.maybePublic[r.Dir] {
			s.Label(r.Defaults, vars.Setter{Level: "role defaults", Doubts: doubts})
			s.Label(r.Vars, vars.Setter{Level: "role vars", Doubts: doubts})
		}
	})
	s.Label(role.Params, vars.Setter{Level: "role parameters"})
}

// unstartedRun is the status of a run that has not started.
type unstartedRun struct {
	host   string
	batch  *program.Batch
	filter program.Filter
}

func (b unstartedRun) Host() string                         { return b.host }
func (b unstartedRun) Batch() *program.Batch                { return b.batch }
func (b unstartedRun) Filter() program.Filter               { return b.filter }
func (unstartedRun) Selected(string) bool                   { return true }
func (unstartedRun) Limit() string                          { return "" }
func (unstartedRun) Forks() int                             { return 0 }
func (unstartedRun) TaskTimeout() time.Duration             { return 0 }
func (unstartedRun) Check() bool                            { return false }
func (unstartedRun) Pending() bool                          { return false }
func (unstartedRun) Earlier() string                        { return "" }
func (unstartedRun) ProvisionalCause() string               { return "" }
func (unstartedRun) AlteredLocally(effects.Resource) string { return "" }
func (unstartedRun) Reviewed() bool                         { return false }
func (unstartedRun) Shared() bool                           { return false }
func (unstartedRun) Elsewhere(string) bool                  { return false }
func (unstartedRun) Shown(text string) string               { return text }
func (unstartedRun) Mask(text string) string                { return text }
func (unstartedRun) Printed(text string) string             { return text }
func (unstartedRun) NoteLiteral(string)                     {}
