package interp

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Some playbooks would mean something else on several workers:
//
//	- {command: ./drain, delegate_to: lb1}
//
// If lb1 is in another queue, this host's worker cannot reach it. Such a task is refused, and never run
// differently: before the run if that is known by then, and otherwise when a host gets to it.

// distribution says how far a run on workers is distributed.
type distribution struct {
	several bool // the run has more than one queue
	spans   bool // the hosts of the play are in more than one queue
}

// Adopt tells the play whether the run selects it, and which of its tasks.
func (p *Play) Adopt(filter program.Filter, selected bool) {
	p.selects = filter.Selects
	p.skipped = !selected
}

// Assign notes that a stage gives the play of [Play.Role] to a host.
func (p *Play) Assign(host string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hostsMu.Lock()
	defer p.hostsMu.Unlock()
	p.assigned = append(p.assigned, host)
}

// knownHosts returns those that the play has started with, and those assigned to it.
func (p *Play) knownHosts() []string {
	p.hostsMu.Lock()
	defer p.hostsMu.Unlock()
	return slices.Concat(p.hosts, p.assigned)
}

// Distributable returns all that would mean something else on workers, as far as that is known
// before the run. The rest fails when a host gets to it; see [call.refusal].
func (p *Play) Distributable(queue func(inventory.Host) string, several bool) error {
	p.run.several = several
	hosts := p.candidates()
	if p.skipped || len(hosts) == 0 {
		return nil
	}
	d := &placement{Play: p, hosts: hosts, distribution: distribution{several: several}}
	d.queue = func(host string) string { return queue(p.run.vars.Host(host)) }
	d.addsHosts = sync.OnceValue(func() bool { return p.run.mayAddHostsIn(p.number) })
	for _, host := range hosts {
		q := d.queue(host)
		d.queues = append(d.queues, q)
		if q != d.queues[0] {
			d.spans = true
		}
	}
	d.checkPlay()
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		if v.selected && v.task.Block == nil {
			d.add(p.refusal(v.task, v.scope, d.distribution))
			d.add(d.checkDelegates(v.task, v.scope))
		}
	})
	return errors.Join(d.faults...)
}

// candidates returns the selected hosts that may run the play.
func (p *Play) candidates() []string {
	hosts := p.knownHosts()
	if len(hosts) == 0 && p.HostsMayChange() {
		for _, h := range p.run.options.Inventory.Hosts() {
			hosts = append(hosts, h.Name)
		}
	}
	build := program.BuildOf(p.run.options.Context)
	return slices.DeleteFunc(hosts, func(host string) bool { return !build.Selects(host) })
}

// HostsMayChange reports whether an earlier play may decide which hosts this one gets.
func (p *Play) HostsMayChange() bool {
	return p.tree.Hosts != nil && p.number > 1 && (p.tree.Hosts.HasTemplate() || p.run.mayAddHostsIn(p.number-1))
}

// mayAddHostsIn reports whether one of the first n plays may add hosts or groups.
func (r *Run) mayAddHostsIn(n int) (may bool) {
	loader := r.quietLoader(nil)
	for _, p := range r.plays[:n] {
		p.forEachTask(loader, func(v foundTask) { may = may || v.opaque || p.run.actions[v.task.Module].addsHosts })
	}
	return may
}

// placement is a play whose hosts are divided among queues.
type placement struct {
	*Play
	distribution
	hosts, queues []string // in the same order
	queue         func(host string) string
	addsHosts     func() bool // this play or an earlier one may add hosts
	faults        []error
}

func (d *placement) add(err error) {
	if err != nil && !slices.ContainsFunc(d.faults, func(other error) bool { return other.Error() == err.Error() }) {
		d.faults = append(d.faults, err)
	}
}

func (d *placement) checkPlay() {
	o := d.run.options
	t := d.tree
	if o.Step {
		d.add(t.Place.Errorf("--step cannot be used on workers, which have no terminal; use --start-at-task or --tags"))
	}
	if o.Settings.FactCache.Enabled && !o.FlushCache {
		d.add(t.Place.Errorf("the fact cache cannot be used on workers, because each has its own; set ANSIBLE_CACHE_PLUGIN=memory for the client and all workers"))
	}
	if err := d.run.checkLateVarsPlugins(true); err != nil {
		d.add(err)
	}
	for _, q := range t.Prompts {
		if _, given, _ := d.run.vars.View("", vars.State{}, vars.Scope{}).Var(q.Name); !given {
			d.add(q.Place.Errorf("vars_prompt cannot ask for %s on workers, which have no terminal; set it with -e", q.Name))
		}
	}
	for i, n := range []*value.Node{t.Hosts, t.Order, t.Serial, t.MaxFailPercentage} {
		name := [...]string{"hosts", "order", "serial", "max_fail_percentage"}[i]
		w := d.previewWalker("")
		k := keyword.Evaluator{View: w.variables(d.scope(), nil)}
		if v := k.Value(n); !w.ahead.certain {
			d.add(n.Place.Errorf("%s depends on a random value, the clock or a lookup, so workers may disagree on it; pass the value with -e", name))
		} else if name == "order" && v == "shuffle" {
			d.add(n.Place.Errorf("order: shuffle cannot be used on workers, because each would choose its own order; use inventory or sorted"))
		}
	}
	if d.spans && d.free && t.MaxFailPercentage != nil {
		d.add(errFree(t.MaxFailPercentage.Place, "max_fail_percentage"))
	}
}

// previewWalker returns a walker that evaluates templates without effects. It is no longer certain
// after one whose value may differ the next time.
func (p *Play) previewWalker(host string) *walker {
	w := (&walker{Play: p, host: host, roles: roleSet{public: p.tree.Public}}).fork(nil)
	_ = w.readVarsFiles(p.scope()) // the play reports what is wrong with them
	w.ahead.certain = true
	return w
}

func errFree(at value.Place, what string) error {
	return at.Errorf("%s needs the linear strategy if the hosts are in several queues, because workers meet only between its tasks; use strategy: linear", what)
}

// refusal returns why a task cannot run on workers, whatever its host.
func (p *Play) refusal(t *project.Task, sc *scope, s distribution) error {
	action := ""
	if t.Module == "meta" {
		action = metaAction(t)
	}
	fatal := sc.keywords.AnyErrorsFatal
	once := sc.keywords.RunOnce
	switch {
	case t.Module == "pause" && !hasArgument(t, "seconds", "minutes"):
		return errPause(t.Place)
	case s.several && action == "clear_host_errors":
		return t.Place.Errorf("clear_host_errors cannot be used with several queues; use a block with rescue, or ignore_errors")
	case s.several && action == "refresh_inventory":
		return t.Place.Errorf("refresh_inventory cannot be used with several queues, because workers may read different inventories; use add_host, or start a second run")
	case s.spans && t.Module == project.GoRole && once != nil && !keyword.IsFalse([]value.Node{*once}):
		return once.Place.Errorf("run_once cannot be used on a Go role if the hosts are in several queues, because other workers cannot " +
			"know which tasks its code chooses; give the role a play for one host")
	case s.spans && p.free && (action == "end_play" || action == "end_batch"):
		return errFree(t.Place, action)
	case s.spans && p.free && fatal != nil && !keyword.IsFalse([]value.Node{*fatal}):
		return errFree(fatal.Place, "any_errors_fatal")
	}
	return nil
}

func errPause(at value.Place) error {
	return at.Errorf("pause cannot wait for input on workers, which have no terminal; give it seconds or minutes, or split the playbook into two runs")
}

// hasArgument reports whether a task has one of the arguments, or a template of all that may.
func hasArgument(t *project.Task, names ...string) bool {
	return slices.ContainsFunc(t.Args, func(args value.Node) bool {
		return args.IsTemplate() || slices.ContainsFunc(args.Pairs, func(e value.Entry) bool { return slices.Contains(names, e.Key) })
	})
}

// checkDelegates returns why a task's delegate may be out of reach for one of the hosts.
func (d *placement) checkDelegates(t *project.Task, sc *scope) error {
	to := sc.keywords.DelegateTo
	if to == nil || t.Module == "meta" || !d.connects(t) && !d.delegatesFacts(sc) {
		return nil
	}
	hosts := d.hosts
	if runsOnceForSure(sc) && len(d.Play.hosts) > 0 && len(d.Serial) == 0 && !d.free {
		hosts = hosts[:1] // another one runs it only if this one fails
	}
	for i, host := range hosts {
		names := []string{to.Text}
		if to.HasTemplate() {
			var known bool
			names, known = d.previewWalker(host).delegates(t, sc)
			if !known && !d.several {
				continue
			} else if !known {
				return to.Place.Errorf("the delegate of %s is not known before the run, and may be in another queue; "+
					"name it in an inventory variable, or move the task to a play for that host", host)
			}
		}
		for _, name := range names {
			if name == "" || name == host {
				continue
			}
			_, listed := d.run.options.Inventory.Host(name)
			apart := d.queue(name) != d.queues[i] && (listed || !d.addsHosts()) // add_host may give it any queue
			if err := d.delegationRefusal(t, sc, d.distribution, host, name, apart); err != nil {
				return err
			}
		}
	}
	return nil
}

// delegates returns a task's delegate for each item, and whether that is certain.
func (w *walker) delegates(t *project.Task, sc *scope) (names []string, known bool) {
	k := keyword.Evaluator{View: w.variables(sc, nil)}
	if name := k.Text(sc.keywords.DelegateTo); t.Loop == nil {
		return []string{name}, k.Err == nil && w.ahead.certain
	}
	k.Err = nil
	l := &loop{name: cmp.Or(k.Text(t.Loop.Var), "item"), index: k.Text(t.Loop.IndexVar)}
	certain := w.ahead.certain
	items, err := itemsOf(t, k.View)
	l.items = items
	if err != nil || !w.ahead.certain { // the delegate need not depend on them
		l.items = []any{jinja.Unknown{}}
		w.ahead.certain = certain
	}
	for i := range l.items {
		k.View = w.variables(sc, l.locals(i))
		names = append(names, k.Text(sc.keywords.DelegateTo))
	}
	return names, k.Err == nil && w.ahead.certain
}

// connects reports whether a task may need a connection.
func (p *Play) connects(t *project.Task) bool { return p.run.actions[t.Module].run == nil }

// delegatesFacts reports whether several hosts may set the facts of a delegate at once.
func (p *Play) delegatesFacts(sc *scope) bool {
	facts := sc.keywords.DelegateFacts
	return (p.free || !runsOnceForSure(sc)) && facts != nil && !keyword.IsFalse([]value.Node{*facts})
}

// runsOnceForSure reports whether run_once is true, and not a template.
func runsOnceForSure(sc *scope) (once bool) {
	if n := sc.keywords.RunOnce; n != nil {
		once, _ = value.ParseBool(n.Text)
	}
	return once
}

// delegationRefusal returns why a host cannot delegate a task to another. Apart says that they
// are in different queues. The control node is each host's own worker.
func (p *Play) delegationRefusal(t *project.Task, sc *scope, s distribution, host, delegate string, apart bool) error {
	local := p.run.isControlNode(delegate)
	switch {
	case apart && !local && p.connects(t):
		return sc.keywords.DelegateTo.Place.Errorf("%s cannot delegate to %s, which is in another queue; give both the same %s, or move the task to a play for %[2]s",
			host, delegate, durable.QueueVariable)
	case s.spans && (apart || local) && p.delegatesFacts(sc):
		return sc.keywords.DelegateFacts.Place.Errorf("with delegate_facts, hosts of several queues would set the facts of %s at once; add run_once: true, under the linear strategy", delegate)
	}
	return nil
}

// isControlNode reports whether a host stands for whichever worker uses it.
func (r *Run) isControlNode(name string) bool {
	h := r.vars.Host(name)
	_, placed := h.Vars[durable.QueueVariable]
	return h.Connection.Kind == inventory.Local && (!placed || roster.IsLocal(name))
}

// onWorker reports whether a durable engine runs the host, even as its only worker.
func (w *walker) onWorker() bool { return w.driver != nil && (w.run.worker || w.driver.Shared()) }

// refusal is [Play.Distributable] for a call that the run has reached.
// It also refuses one that needs a setting that hrun lacks.
func (c *call) refusal() error {
	if err := checkSettings(c); err != nil || !c.onWorker() {
		return err
	}
	s := distribution{several: c.driver.Shared(), spans: c.batch.spans}
	err := c.Play.refusal(c.task, c.scope, s)
	to := c.scope.delegate
	delegates := to != "" && to != c.host && c.task.Module != "meta"
	if err == nil && s.several && delegates {
		err = c.delegationRefusal(c.task, c.scope, s, c.host, to, c.driver.Elsewhere(to))
	}
	if err != nil {
		return invalidError{err}
	}
	return nil
}
