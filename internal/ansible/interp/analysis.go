package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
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
// it follows them all the same, and notes the condition as a doubt about the value. It contacts no host.
//
// In each play, it evaluates the tasks for one host: its own, or else the first. What they define for
// the others is unknown, so that the work does not grow with the inventory.
type Analysis struct {
	*vars.Analysis

	// Gaps has the tasks that could not be followed, and that may define any variable.
	Gaps []string

	run    *Run
	host   string
	filter program.Filter
	visit  func(Stop)

	tasks, includes int // how many it has followed

	log     []broadcast    // the changes to all hosts of a play, in order
	applied map[string]int // how much of the log is in the state of each host

	groupVars map[string]map[string]value.Layer // by pattern and group

	*analyzedPlay
}

// analyzedPlay is the state of an analysis within a play.
type analyzedPlay struct {
	w      *walker         // of the host that the tasks are evaluated for
	hosts  []string        // of the play, in its order
	member map[string]bool // has each host of the play

	endings     []*guard               // of the tasks that may have ended the play or a role
	toldOthers  map[*project.Task]bool // the tasks whose definitions the other hosts have been given
	followed    map[*project.Task]bool // the includes that have been followed, each by its first task
	maybePublic map[string]bool        // by directory: the roles that may or may not have become public
	notified    map[int]bool           // the handlers that may be due
	roleNotRun  bool                   // no task of the innermost role is known to run
	hostHasLeft bool                   // the play has ended for the host of the walker
	stops       int                    // how many there have been in this play
}

// guardedScope is a scope with what must hold to get there.
type guardedScope struct {
	sc     *scope
	guards []*guard
	others bool // only the other hosts may get there

	loop  *loop                   // of the task, without its items; may be nil
	loops map[string]*vars.Setter // by name, for the variables of that loop and of those around it
}

// NewAnalysis makes the run an analysis for a host. It cannot run a play afterwards.
func (r *Run) NewAnalysis(host string, filter program.Filter) *Analysis {
	s := &Analysis{run: r, host: host, filter: filter, applied: map[string]int{}, groupVars: map[string]map[string]value.Layer{}}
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
	hosts, doubt := s.hostsOf(p)
	if doubt != nil {
		at.guards = []*guard{doubt}
	}
	if len(hosts) == 0 {
		return nil
	}
	s.analyzedPlay = &analyzedPlay{
		hosts: hosts, member: map[string]bool{}, toldOthers: map[*project.Task]bool{}, followed: map[*project.Task]bool{},
		maybePublic: map[string]bool{}, notified: map[int]bool{},
	}
	for _, host := range hosts {
		s.member[host] = true
	}
	d := idleDriver{unstartedRun{host: hosts[0], batch: &program.Batch{Hosts: hosts, Size: len(hosts)}, filter: s.filter}}
	s.w = &walker{Play: p, host: hosts[0], driver: d, others: isolated{}, ahead: &lookahead{}, batch: p.batchOf(d), filter: s.filter, roles: roleSet{public: p.tree.Public}}
	if s.member[s.host] {
		s.w.host = s.host
	}
	s.w.batch.lists()
	if p.Serial != nil {
		s.w.batch.hostLists.batch = jinja.Unknown{Cause: "the batch"}
	}
	at = at.under(p.tree.When)
	s.begin(at)
	for _, tasks := range [][]*project.Task{p.tree.PreTasks, slices.Concat(p.tree.Roles, p.tree.Tasks), p.tree.PostTasks} {
		if err := s.list(tasks, at); err != nil {
			return err
		}
		if err := s.flush(at); err != nil {
			return err
		}
	}
	if s.stops == 0 && s.w.host == s.host {
		s.stop(&project.Task{Keywords: project.Keywords{Place: p.tree.Place, Name: p.Name}}, at)
	}
	return nil
}

// hostsOf returns the hosts of a play. If the analysis's own may or may not be among them, it is
// included, and there is a guard.
func (s *Analysis) hostsOf(p *Play) ([]string, *guard) {
	k := keyword.Evaluator{View: p.view()}
	pattern := strings.Join(k.Strings(p.tree.Hosts), ",")
	hosts, err := p.match()
	if err != nil {
		s.gap(p.tree.Place, "the play", err)
		return nil, nil
	}
	cause := causeOf(k.Err)
	for _, group := range strings.FieldsFunc(pattern, func(c rune) bool { return strings.ContainsRune(",:&![] ", c) }) {
		if group != s.host && (group != "all" || !slices.Contains(hosts, s.host)) {
			cause = cmp.Or(cause, s.Regrouping(group))
		}
	}
	if cause == "" {
		return hosts, nil
	}
	if !slices.Contains(hosts, s.host) {
		hosts = append(hosts, s.host)
	}
	return hosts, doubtful("the host is in the play", p.tree.Place, cause)
}

// begin does what precedes the tasks of a play.
func (s *Analysis) begin(at guardedScope) {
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
	w.handlers.add(w.Play, tree.Handlers, at.sc)
	if w.gather != nil && s.selects(at.sc.enter(&w.gather.Keywords)) {
		smart := s.run.options.Settings.SmartGathering
		s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State {
			if smart && st.Gathered() { // from the cache
				return st
			}
			return st.WithUnknownFacts(theFacts)
		})
	}
	for _, entry := range tree.VarsFiles {
		s.varsFile(entry, at)
	}
}

func (s *Analysis) selects(sc *scope) bool {
	k := keyword.Evaluator{View: s.view(s.w, guardedScope{sc: sc}, nil, nil)}
	return sc.handler || s.filter.Selects(k.Tags(sc.keywords.Tags)) || k.Err != nil
}

// labelRole names the setter of a role's variables.
func (s *Analysis) labelRole(role *project.Role, doubts []vars.Doubt) {
	withDependencies(role, func(r *project.Role) {
		if !s.maybePublic[r.Dir] {
			s.Label(r.Defaults, vars.Setter{Level: "role defaults", Doubts: doubts})
			s.Label(r.Vars, vars.Setter{Level: "role vars", Doubts: doubts})
		}
	})
	s.Label(role.Params, vars.Setter{Level: "role parameters"})
}
