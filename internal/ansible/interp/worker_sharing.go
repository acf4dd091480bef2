package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// In a run on several workers, each has its own Run, Play and batch. But this must work even if db1 is
// on another worker:
//
//	- debug: {msg: "{{ hostvars.db1.port }}"}
//
// So a host publishes whatever it does that another host can observe, and the other workers repeat that.
// They get it before the next task, which is as early as a host can rely on it in one process.
//
// What a host publishes must not depend on which host of its worker is faster: after a takeover,
// the messages of some hosts come from the earlier worker, and those of the rest from the new one.

// The kinds of messages. Journals store these numbers.
const (
	sentGreeting  = iota + 1 // gives a worker without hosts a driver
	sentVariables            // of the sender, or of its delegate
	sentFailure              // see [local.fail]
	sentRescue               // see [local.failTogether]
	sentArrival              // at a task that runs once
	sentOutcome              // of a task that runs once
	sentEnd                  // of the batch or the play
	sentStart                // the sender has reached Options.StartAt
	sentPending              // see [local.setPending]
	sentAddition             // see [call.addInOrder]
	sentCommit               // of the additions of a call
	sentValue                // only to the next worker of the queue; see [walker.recorded]
	sentLeaving              // see [batch.leave]
	sentMarks                // of variables; see [markDefined]
	sentItems                // of a looped include; see [alignItems]
	sentHandlers             // of an include; see [handlerSummary]
)

// message starts a message of one of those kinds.
func (r *Run) message(kind int) *message.Encoder { return message.New(kind, r.vars) }

var _ program.Sharing = (*Play)(nil)

// Receive repeats what a host of another worker has done.
func (p *Play) Receive(d program.Driver, data []byte) error {
	r := p.run
	r.drive(cmp.Or(r.engine(), d))
	w := &walker{Play: p, driver: d, host: d.Host(), batch: p.batchOf(d)}
	kind, m := message.Open(data, r.vars)
	repeat := w.read(kind, m)
	if repeat == nil || m.HasMore() {
		m.Reject()
	}
	if m.Err() == nil {
		repeat()
	}
	return m.Err()
}

// read returns what a message from the walker's host does, or nil for an unknown kind.
func (w *walker) read(kind int, m *message.Decoder) func() {
	r := w.run
	b := w.batch
	switch kind {
	case sentGreeting:
		return func() {}
	case sentVariables:
		host := m.Text()
		changes := m.Changes()
		return func() { r.changeVarsOfAll([]string{host}, changes) }
	case sentMarks:
		names := m.Texts()
		marks := vars.Marks(m.Number())
		return func() {
			for _, name := range names {
				r.vars.Mark(name, marks)
			}
		}
	case sentFailure:
		return func() { local{}.fail(w) }
	case sentLeaving:
		doubt := m.Text()
		return func() { b.leave(w.host, doubt) }
	case sentRescue:
		key := m.Text()
		return func() { b.firstFailure(key, fmt.Errorf("the task has failed on %s", w.host)) }
	case sentArrival:
		key := m.Text()
		return func() { b.arrive(key, w.host) }
	case sentItems:
		key := m.Text()
		items := m.Texts()
		return func() { b.addItems(key, w.host, items) }
	case sentHandlers:
		summaries := decodeSummaries(m)
		return func() { b.rivals.include(w, summaries) }
	case sentOutcome:
		key := m.Text()
		o := decodeOutcome(m)
		given := m.Changes()
		return func() {
			once := b.arrive(key, w.host)
			once.outcome = o
			if len(given) > 0 {
				r.changeVarsOfAll(b.absent(once), given)
			}
		}
	case sentEnd:
		var play bool
		m.Flags(&play)
		return func() { b.end(play, nil) }
	case sentStart:
		return func() { local{}.start(w) }
	case sentPending:
		var local, hosts bool
		m.Flags(&local, &hosts)
		return func() {
			r.localPending.CompareAndSwap(false, local)
			r.hostsPending.CompareAndSwap(false, hosts)
		}
	case sentAddition:
		id := m.Text()
		a := &addition{by: w.host, host: m.Text(), groups: m.Texts(), group: m.Text()}
		a.variables, _ = m.Value().(*jinja.Dict)
		return func() { b.propose(id, a) }
	case sentCommit:
		id := m.Text()
		return func() { b.commit(id) }
	}
	return nil
}

// readsHostVars reports whether a host may read the variables of another.
func (r *Run) readsHostVars() bool {
	r.searched.Do(func() {
		files, err := r.files()
		r.crossReads = err != nil || files.HostVars || r.inventoryReadsHostVars()
	})
	return r.crossReads
}

func (r *Run) inventoryReadsHostVars() bool {
	type definition struct {
		name string
		at   value.Place
	}
	all := roster.Unwrap(r.options.Inventory.Roster(r.options.Localhost))
	seen := map[definition]bool{}
	for _, h := range append(r.options.Inventory.Hosts(), r.vars.Host("localhost")) {
		for name := range h.Vars {
			n, _ := all.Variable(&h, name)
			if d := (definition{name, n.Place}); n.Kind < value.List || !seen[d] { // a group's collection may be large
				if n.Kind >= value.List && n.Place.Line > 0 {
					seen[d] = true
				}
				if inputs.NamesHostVars(n) {
					return true
				}
			}
		}
	}
	return false
}

// checkVisible refuses to show a host whose variables are out of date, because nothing
// suggested that they would be read.
func (r *Run) checkVisible(host string) error {
	if !r.unpublished.Load() || r.isControlNode(host) || !r.engine().Elsewhere(host) {
		return nil
	}
	return fmt.Errorf("%s is on another worker, and workers share variables only if the project mentions hostvars; add that word to the playbook, for example in a comment", host)
}

// checkCreatable refuses to create a password, because each worker would choose its own.
func (r *Run) checkCreatable() error {
	if d := r.engine(); d == nil || !d.Shared() {
		return nil
	}
	return errors.New("each worker would generate a different password; put the file on all workers first, or use ansible-vault")
}

// encode writes what [onceTask.follow] reads of an outcome.
func (o *outcome) encode(m *message.Encoder) *message.Encoder {
	waits, _ := errors.AsType[jinja.Unknown](o.waits)
	failed := o.err != nil || o.fatal != nil
	return m.Flags(o.skipped, failed, o.waits != nil, unmet.Is(o.err) || unmet.Is(o.fatal)).Text(waits.Cause).Value(o.result).Changes(o.varChanges...)
}

func decodeOutcome(d *message.Decoder) *outcome {
	var failed, waits, isUnmet bool
	o := &outcome{}
	d.Flags(&o.skipped, &failed, &waits, &isUnmet)
	if cause := d.Text(); waits {
		o.waits = jinja.Unknown{Cause: cause}
	}
	if failed {
		o.err = errors.New("it has failed on another worker")
	}
	if isUnmet {
		o.err = unmet.Mark(o.err)
	}
	o.result, _ = d.Value().(jinja.Mapping)
	o.varChanges = d.Changes()
	return o
}

// taskKey identifies a task in a batch. Hosts may include different files at one position. The
// file's directory differs between workers, so that is left out.
func (w *walker) taskKey(t *project.Task, sc *scope) string {
	id := sc.sharedID()
	if w.inRecipe != nil && len(sc.steps) == 0 {
		id = fmt.Sprint(w.placeOf(sc))
	}
	if !w.driver.Shared() {
		return id + " " + t.Place.String()
	}
	return fmt.Sprintf("%s %s:%d", id, inputs.PortableName(t.Place.File, w.tree.Dir, sc.role()), t.Place.Line)
}

// addition is a call of add_host or group_by.
type addition struct {
	by        string      // the host that has called it
	host      string      // the host that is added, or that joins the group
	groups    []string    // of the host, or the parents of group
	group     string      // of group_by
	variables *jinja.Dict // nil for group_by

	changed bool
	err     error
}

func (a *addition) apply(to *vars.Run) {
	if a.variables != nil {
		a.changed, a.err = to.AddHost(a.host, a.groups, a.variables)
	} else {
		a.changed, a.err = to.GroupBy(a.host, a.group, a.groups)
	}
}

// addInOrder makes an addition on a worker. The order of additions decides that of groups, and so of
// the hosts of later plays. Workers, and those that take over from them, therefore collect them
// first, and make them in the order of the batch.
func (c *call) addInOrder(a *addition) (changed bool, err error) {
	a.by = c.host
	id := strings.Replace(c.id, c.scope.id(), idOf(c.scope.sharedPosition()), 1)
	c.batch.propose(id, a)
	c.publish(c.run.message(sentAddition).Text(id).Text(a.host).Texts(a.groups).Text(a.group).Value(a.variables))
	at := c.scope.below(-2, len(c.batch.Hosts), c.index) // after any throttle, and before the hosts that follow this one
	at.cleansUp = true
	if err := c.wait(at, true); err != nil {
		return false, fatalError{err}
	}
	c.batch.commit(id)
	c.publish(c.run.message(sentCommit).Text(id))
	return a.changed, a.err
}

func (b *batch) propose(id string, a *addition) {
	b.adding.Lock()
	defer b.adding.Unlock()
	if b.additions == nil {
		b.additions = map[string][]*addition{}
	}
	b.additions[id] = append(b.additions[id], a)
}

// commit makes the additions of a call, unless another host has.
func (b *batch) commit(id string) {
	b.adding.Lock()
	defer b.adding.Unlock()
	all := b.additions[id]
	delete(b.additions, id)
	slices.SortStableFunc(all, func(x, y *addition) int { return b.rank[x.by] - b.rank[y.by] })
	for _, a := range all {
		b.add(a)
	}
}

// published is [others] for one host in a run with other workers. [walker.read] repeats its messages there.
type published struct {
	local
	exposed   bool           // other workers get the host's variables
	edits     []vars.Edit    // the changes to those variables that are not sent yet
	announced []*atomic.Bool // the flags of [published.setPending] that have been sent
}

func (w *walker) publish(m *message.Encoder) { w.driver.Publish(m.Bytes()) }

// join introduces a host to the other workers.
func (w *walker) join() *published {
	r := w.run
	read := r.readsHostVars()
	if !read {
		r.unpublished.Store(true)
	}
	if w.batch.rank[w.host] == 0 {
		w.publish(r.message(sentGreeting))
	}
	return &published{exposed: read || r.isControlNode(w.host)} // every worker delegates to it
}

// publishEdits sends the changes to the host's variables since the last call. A task often
// registers its result several times.
func (p *published) publishEdits(w *walker) {
	if len(p.edits) > 0 {
		w.publish(w.run.message(sentVariables).Text(w.host).Edits(p.edits))
		p.edits = nil
	}
}

func (p *published) wait(w *walker, sc *scope, must bool) error {
	p.publishEdits(w)
	return p.local.wait(w, sc, must)
}

func (p *published) set(w *walker, host string, e varChange) {
	p.local.set(w, host, e)
	if host != w.host {
		w.publish(w.run.message(sentVariables).Text(host).Changes(e))
	} else if p.exposed {
		p.edits = vars.Record(p.edits, e)
	}
}

// revert withdraws the edits of the task, which are sent only after it. Its result is registered again.
func (p *published) revert(w *walker, undo varChange) {
	p.local.revert(w, undo)
	p.edits = nil
}

func (p *published) arrive(w *walker, key string) *onceTask {
	once := p.local.arrive(w, key)
	w.publish(w.run.message(sentArrival).Text(key))
	return once
}

func (p *published) lead(w *walker, once *onceTask, changes []varChange) {
	p.local.lead(w, once, changes)
	if w.batch.spans || len(changes) > 0 {
		m := w.run.message(sentOutcome).Text(once.key)
		w.publish(once.outcome.encode(m).Changes(changes...))
	}
}

func (p *published) mergeItems(w *walker, key string, sc *scope, own []string) ([]string, error) {
	if w.batch.spans {
		w.publish(w.run.message(sentItems).Text(key).Texts(own))
	}
	return p.local.mergeItems(w, key, sc, own)
}

func (p *published) loadHandlers(w *walker, in *inclusion, summaries []handlerSummary) {
	p.local.loadHandlers(w, in, summaries)
	if w.batch.spans && len(summaries) > 0 {
		m := w.run.message(sentHandlers)
		for _, s := range summaries {
			s.encode(m)
		}
		w.publish(m)
	}
}

func (p *published) fail(w *walker) {
	p.local.fail(w)
	w.publish(w.run.message(sentFailure))
}

func (p *published) failTogether(w *walker, key string, sc *scope, o *outcome) {
	failed := o.err != nil
	p.local.failTogether(w, key, sc, o)
	if failed && w.batch.spans {
		w.publish(w.run.message(sentRescue).Text(key))
	}
}

func (p *published) start(w *walker) {
	p.local.start(w)
	w.publish(w.run.message(sentStart))
}

func (p *published) leave(w *walker, doubt string) {
	p.local.leave(w, doubt)
	w.publish(w.run.message(sentLeaving).Text(doubt))
}

func (p *published) end(w *walker, play bool) {
	p.local.end(w, play)
	w.publish(w.run.message(sentEnd).Flags(play))
}

func (p *published) setPending(w *walker, flag *atomic.Bool) {
	p.local.setPending(w, flag)
	if r := w.run; !slices.Contains(p.announced, flag) {
		p.announced = append(p.announced, flag)
		w.publish(r.message(sentPending).Flags(flag == &r.localPending, flag == &r.hostsPending))
	}
}
