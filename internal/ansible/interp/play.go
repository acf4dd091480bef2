package interp

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Play is a play during a run.
type Play struct {
	// Set by [Run.newPlay]. While a Go recipe is built, [Play.Read] adds its tasks to the tree.
	Name              string
	Serial            []string // the sizes of the batches, each a number or a percentage
	run               *Run
	tree              *project.Play
	number            int                          // among the plays of the run, from 1
	gather            *project.Task                // nil if the play gathers no facts
	free              bool                         // hosts do not wait for each other
	maxFailPercentage *float64                     // max_fail_percentage
	namesakes         map[string]int               // see [Play.countHandlers]
	prompted          func() ([]value.Node, error) // asks for vars_prompt once, for all hosts
	handlerInputs     func() handlerInputs         // walks the tree once, for all hosts

	// Written without a lock, before any host runs the play:
	params       []value.Node                  // see [Play.Role]
	single       *Invocation                   // nil unless it is from [Run.Invoke]
	recipe       *recipe                       // nil unless it is from [Run.Recipe]
	outlines     map[string][2][]*project.Task // see [Play.GoTasks]
	unlogged     map[string]bool               // see [unloggedVariables]; nil unless callbacks run
	selects      func(tags []string) bool      // see [Play.Adopt]; nil selects all tasks
	skipped      bool                          // the run leaves out the whole play
	expectsStart bool                          // see [Play.WarnUnlessStarted]
	notFound     error                         // see [Play.FailUnlessStarted]

	// Set by any host's [batch], and reset by [Play.matchAgain]:
	outdated atomic.Bool // the inventory has changed since the pattern was matched

	// Written under mu: the first four when hosts are matched or assigned, the others by the hosts at work.
	// Those also replace matched, in [Play.matchAgain].
	mu       sync.Mutex
	pattern  string
	matched  []string // see [members]
	hosts    []string // the hosts that the play has started with, in its order
	assigned []string // see [Play.Assign]
	batches  map[*program.Batch]*batch
	ended    bool // by end_play

	// Writers of hosts and assigned also hold this, since a template may need them while mu is held.
	hostsMu sync.Mutex
}

// Play adds a play to the run.
func (r *Run) Play(tree *project.Play) (*Play, error) { return r.newPlay(tree, true) }

// newPlay returns a play. Once hosts are at work, it must not be listed among those of the run.
func (r *Run) newPlay(tree *project.Play, listed bool) (*Play, error) {
	p := &Play{run: r, tree: tree, batches: map[*program.Batch]*batch{}}
	if listed {
		r.plays = append(r.plays, p)
	}
	p.number = len(r.plays)
	p.namesakes = map[string]int{}
	p.countHandlers(tree.Handlers)
	p.handlerInputs = sync.OnceValue(p.findHandlerInputs)
	p.prompted = sync.OnceValues(p.prompt)
	k := keyword.Evaluator{View: p.view()}
	p.Name = k.Title(tree.Name, tree.Place)
	if p.Name == "" && tree.Hosts != nil {
		p.Name = cmp.Or(tree.Hosts.Text, "play "+strconv.Itoa(p.number))
	}
	p.Serial = k.Strings(tree.Serial)
	switch strategy := project.ShortName(k.Text(tree.Strategy)); strategy {
	case "", "linear", "mitogen_linear":
	case "free", "host_pinned", "mitogen_free", "mitogen_host_pinned":
		p.free = true
	default:
		return nil, tree.Strategy.Place.Errorf("the strategy %s is not supported; use linear, free or host_pinned", strategy)
	}
	if k.Text(tree.MaxFailPercentage) != "" {
		p.maxFailPercentage = new(k.Number(tree.MaxFailPercentage, 0))
	}
	if k.Bool(tree.GatherFacts, true) {
		p.gather = gathering(tree)
	}
	p.observeRead()
	return p, k.Err
}

// view returns the variables that the play has without a host.
func (p *Play) view() *vars.View {
	w := &walker{Play: p, roles: roleSet{public: p.tree.Public}}
	sc := p.scope()
	_ = w.readVarsFiles(sc) // the name of one may need a host
	return w.variables(sc, nil)
}

// Hosts returns the play's hosts as the inventory is now, in the play's order.
func (p *Play) Hosts() ([]inventory.Host, error) {
	names, err := p.match()
	if err != nil {
		return nil, err
	}
	if p.expectsStart && selectsNone(p.run, names) {
		err = checkStarted(p)
		if err != nil {
			return nil, err
		}
	}
	p.mu.Lock()
	p.hostsMu.Lock()
	p.hosts = names
	p.hostsMu.Unlock()
	p.mu.Unlock()
	hosts := make([]inventory.Host, len(names))
	for i, name := range names {
		hosts[i] = p.firstLogin(name)
	}
	return hosts, nil
}

// Pattern returns the pattern that [Play.Hosts] has matched, or "".
func (p *Play) Pattern() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pattern
}

// match evaluates the play's pattern, and returns the names of its hosts in the play's order.
func (p *Play) match() ([]string, error) {
	k := keyword.Evaluator{View: p.view()}
	pattern := strings.Join(k.Strings(p.tree.Hosts), ",")
	order := k.Text(p.tree.Order)
	if _, unknown := errors.AsType[jinja.Unknown](k.Err); unknown {
		p.run.warn(warning.PlaybookCheck.Labelf("%s: the hosts of this play are not checked: %v", p.tree.Place, k.Err))
		return nil, nil
	} else if k.Err != nil {
		return nil, k.Err
	}
	early := p.number > 1 && p.run.engine() == nil || p.run.hostsPending.Load() // an earlier play may add the hosts
	if p.run.options.Settings.PatternsMustMatch && !early {
		if _, unmatched, _ := p.run.vars.MatchQuietly(pattern); len(unmatched) > 0 {
			return nil, p.tree.Place.Errorf("the pattern %q matches no host, and host_pattern_mismatch is error", unmatched[0])
		}
	}
	p.run.muted.Store(early || p.run.options.Reviewed)
	names, err := p.run.vars.Match(pattern)
	p.run.muted.Store(false)
	if err != nil {
		return nil, p.tree.Place.Errorf("%w", err)
	}
	if len(names) == 0 && p.run.engine() != nil && !p.run.hostsPending.Load() {
		p.run.warn(warning.NoMatch.Labelf("%s: no host matches %q, so the play is skipped", p.tree.Place, pattern))
	}
	p.mu.Lock()
	p.pattern = pattern
	p.matched = names
	p.mu.Unlock()
	names = slices.Clone(names)
	switch order {
	case "", "inventory", "reverse_inventory":
	case "sorted", "reverse_sorted":
		slices.Sort(names)
	case "shuffle":
		p.shuffle(names)
	default:
		return nil, p.tree.Order.Place.Errorf("order must be inventory, reverse_inventory, sorted, reverse_sorted or shuffle")
	}
	if strings.HasPrefix(order, "reverse_") {
		slices.Reverse(names)
	}
	return names, nil
}

// whyNoHosts names the pattern that [Play.Hosts] has found nothing for.
func (p *Play) whyNoHosts() string {
	p.mu.Lock()
	pattern := p.pattern
	p.mu.Unlock()
	place := p.tree.Place
	if p.tree.Hosts != nil {
		place = p.tree.Hosts.Place
	}
	_, err := p.run.options.Inventory.Match(pattern) // for its suggestion
	if !errors.As(err, new(*inventory.NoMatchError)) {
		err = &inventory.NoMatchError{Pattern: pattern}
	}
	return place.Errorf("%w", err).Error()
}

// Flow returns the work of any of the play's hosts.
func (p *Play) Flow() program.Flow {
	filter := program.Filter{Tags: p.run.options.Settings.Tags, SkipTags: p.run.options.Settings.SkipTags}
	return program.Flow{Name: "play " + p.Name, Filter: filter, Run: p.start, First: p.first, Roster: p.hostsAtStart, Sharing: p, Source: p.run.source, WhyNoHosts: p.whyNoHosts}
}

// Role is like Flow, for a play that is part of the work of a Go recipe's stage. That chooses
// the hosts, and says when to stop. The parameters apply to all tasks.
func (p *Play) Role(params value.Node) program.Flow {
	p.params = []value.Node{params}
	f := p.Flow()
	f.Name = "role " + p.Name
	f.Roster = nil
	f.RoleMarkers = sync.OnceValue(func() program.RoleMarkers { return p.roleMarkers(p.handlerInputs().tasks) })
	return f
}

// FailUnlessStarted sets the error of the play's last batch if no host has reached [Options.StartAt] by its end.
func (p *Play) FailUnlessStarted(err error) {
	p.expectsStart = true
	p.notFound = err
}

// WarnUnlessStarted is like FailUnlessStarted, with a warning.
func (p *Play) WarnUnlessStarted() { p.expectsStart = true }

// endUnstarted ends the play for a host that has not reached [Options.StartAt]. A Go role may have that
// task only for other hosts, so it waits for them.
func endUnstarted(w *walker) error {
	hosts := w.candidates()
	if len(hosts) > 0 && !slices.Contains(w.batch.Hosts, hosts[len(hosts)-1]) {
		return nil // a later batch decides
	}
	err := w.wait(w.scope().below(len(sectionNames)*2+2), true)
	if err != nil {
		return err
	}
	return checkStarted(w.Play)
}

// selectsNone reports whether a run that is under way will skip a play with these hosts.
func selectsNone(r *Run, hosts []string) bool {
	d := r.engine()
	return d != nil && !r.hostsPending.Load() && !slices.ContainsFunc(hosts, d.Selected)
}

// checkStarted fails or warns if no host has reached [Options.StartAt].
func checkStarted(p *Play) error {
	p.run.mu.Lock()
	started := p.run.startedIn != 0
	p.run.mu.Unlock()
	if started {
		return nil
	}
	if p.notFound == nil {
		p.run.warn(warning.NoMatch.Labelf("no selected task is named %q, so none has run; a run cannot start inside a dynamic include", p.run.options.StartAt))
	}
	return p.notFound
}

// start runs the play on one host.
func (p *Play) start(ctx context.Context, d program.Driver) error {
	return p.walk(ctx, d, func(w *walker) error { return w.play(p.scope()) })
}

// walk gives work a walker for the driver's host.
func (p *Play) walk(ctx context.Context, d program.Driver, work func(*walker) error) error {
	w := &walker{Play: p, ctx: ctx, driver: d, others: local{}, host: d.Host(), batch: p.batchOf(d), filter: d.Filter(), roles: roleSet{public: p.tree.Public}}
	p.run.drive(d)
	p.run.with(w.host, func(h *hostState) {
		w.started = p.run.options.StartAt == "" || p.run.startedIn != 0 && p.run.startedIn < p.number
	})
	w.source = p.run.source() // before any include is read
	w.state = p.run.vars.State(w.host)
	if d.Check() {
		w.check = &check{}
	}
	if d.Shared() {
		workers := w.join()
		w.others = workers
		defer workers.publishEdits(w)
	}
	describerOf(w).startPlay()
	w.watchEmbeddedFiles()
	err := work(w)
	if err == nil && !w.started && p.expectsStart {
		err = endUnstarted(w)
	}
	describerOf(w).endPlay(err)
	if err == errEndHost {
		reportUnreached(w)
		err = nil
	}
	if w.started && p.run.options.StartAt != "" {
		w.others.start(w)
	}
	if err != nil {
		noteUnmet(w, err)
		w.countFailure(err)
	}
	if f, ok := err.(*failure); ok {
		return f.err
	}
	return err
}

// play runs the whole play on the walker's host: its prompts, facts and files, and then its tasks.
func (w *walker) play(sc *scope) error {
	prompted, err := w.prompted()
	if err != nil {
		return err
	}
	w.answers = prompted
	w.startShell(sc)
	w.handlers.add(w, w.tree.Handlers, sc)
	w.run.vars.CacheFacts(w.host) // even a play without facts flushes the cache
	if err := w.readVarsFiles(sc); err != nil && !w.gathers() {
		return err
	}
	if w.gathers() {
		if err := w.task(w.gather, sc.below(0)); err != nil {
			return err
		}
		if err := w.readVarsFiles(sc); err != nil {
			return err
		}
	}
	err = w.sections(sc, 0)
	if f, failed := err.(*failure); failed && !f.ended && w.forcesHandlers(sc) {
		forced := sc.below(len(sectionNames)*2 + 1)
		forced.cleansUp = true
		_ = w.flush(forced, false) // a handler that fails is reported, and stays pending
	}
	return err
}

var sectionNames = [...]string{"pre_tasks", "tasks", "post_tasks"}

// sections runs the play's lists of tasks from the i-th on. Handlers follow each.
func (w *walker) sections(sc *scope, i int) error {
	lists := [len(sectionNames)][]*project.Task{w.tree.PreTasks, slices.Concat(w.tree.Roles, w.tree.Tasks), w.tree.PostTasks}
	flush := func(w *walker) error { return w.flush(sc.below(2*i+2), i == len(lists)-1) }
	defer w.pushContinuation(func(a *walker) error { return a.sections(sc, i+1) })()
	for ; i < len(lists); i++ {
		done := w.pushContinuation(flush)
		err := w.list(lists[i], sc.below(2*i+1), 0)
		done()
		if err != nil {
			return err
		}
		if err := flush(w); err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) forcesHandlers(sc *scope) bool {
	k := keyword.Evaluator{View: w.variables(sc, nil)}
	return k.Bool(w.tree.ForceHandlers, w.run.options.ForceHandlers)
}
