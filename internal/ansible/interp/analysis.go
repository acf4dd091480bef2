package interp

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// Analysis goes through plays without running them, and stops at each task of one host. It follows
// the tasks that define variables, include others or add to groups. Where only a run decides
// whether they do, it follows them all the same, and notes the doubt.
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

	tasks, includes int // that it has followed

	log     []broadcast
	applied map[string]int // how much of the log is in the state of each host

	groupVars map[string]map[string]value.Layer // by pattern and group

	*analyzedPlay
}

// analyzedPlay is the state of an analysis within a play.
type analyzedPlay struct {
	w      *walker
	hosts  []string
	member map[string]bool

	endings     []*guard               // of the tasks that may have ended the play or a role
	toldOthers  map[*project.Task]bool // the other hosts have its effects
	followed    map[*project.Task]bool // by the first task of an include: it was followed for them
	maybePublic map[string]bool        // by directory: the roles that may have become public
	notified    map[int]bool           // handlers
	roleNotRun  bool                   // no task of the innermost role is known to run
	hostHasLeft bool                   // the play has ended for the host of the walker
	stops       int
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
	s.w = &walker{Play: p, host: hosts[0], driver: d, others: isolated{}, ahead: &lookahead{}, batch: p.batchOf(d), filter: s.filter, public: p.tree.Public}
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
	k := keywords{view: p.view()}
	pattern := strings.Join(k.strings(p.tree.Hosts), ",")
	hosts, err := p.match()
	if err != nil {
		s.gap(p.tree.Place, "the play", err)
		return nil, nil
	}
	cause := causeOf(k.err)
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
	w, tree := s.w, s.w.tree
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
	w.addHandlers(tree.Handlers, at.sc)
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
	k := keywords{view: s.view(s.w, guardedScope{sc: sc}, nil, nil)}
	return sc.handler || s.filter.Selects(k.tags(sc)) || k.err != nil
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
	if slices.Contains(w.finished, t.Role.Key) && !t.Role.Repeats {
		return nil
	}
	s.labelRole(t.Role, nil)
	before, endings := w.executed, len(s.endings)
	s.roleNotRun = true
	err := s.list(t.Block.Tasks, at)
	if w.executed > before {
		w.finished = extend(w.finished, t.Role.Key)
	}
	s.endings = append(s.endings[:endings:endings], slices.DeleteFunc(slices.Clone(s.endings[endings:]), func(g *guard) bool { return g.endsRole })...)
	if err == errEndRole {
		return nil
	}
	return err
}

// block assumes that no task fails, unless there is a rescue for that.
func (s *Analysis) block(t *project.Task, at guardedScope) error {
	body, mayFail := at, false
	for _, inner := range t.Block.Tasks {
		if err := s.node(inner, body); err != nil {
			return err
		}
		if len(t.Block.Rescue) > 0 && !mayFail && inner.Module != "set_fact" && inner.Module != "debug" {
			body, mayFail = at.with(doubtful("no earlier task of the block fails", t.Place, theRun)), true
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
		w.executed, s.roleNotRun = w.executed+1, false
	}
	if c := s.call(w, t, at, locals, nil); runs {
		handlers, _ := c.handlersToNotify(&keywords{view: c.view})
		for _, i := range handlers {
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
			g.endsRole, s.endings = ofRole, extend(s.endings, g)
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
