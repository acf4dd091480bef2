package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// driver does the steps of one flow on one host. It implements [program.Driver].
//
// Only the flow's goroutine writes it, within the calls that the flow makes.
type driver struct {
	// Set before the flow starts:
	ctx   context.Context
	host  *Host
	flow  *item
	store markerStore
	work  []*item // the recipe's work that the flow is part of

	// Written as steps are done and reported:
	held   []held // the steps that the flow has not reported yet
	clock  taskClock
	result program.Result // of the whole flow
	listed bool           // a task has been reported with a result that a saved plan keeps
	acted  bool           // a step has changed the host, and so has recorded its handlers

	// Written by the lookahead, and when the flow reaches a step that it has foreseen:
	passed        []*item // the recipe's own tasks that the current lookahead has passed
	done          []*item // the steps that a chain has done before the flow reached them
	window        window  // limits the lookahead
	replies       replyHistory
	granted       *reservation // the last one that was granted; may be nil
	reserveWindow window       // limits the size of the next reservation
}

func (h *Host) addFlow(it *item) {
	h.pauses = true
	if !h.hasFlow() {
		h.probes = &probeIndex{host: h, ids: map[probeKey][]int{}}
	}
	if it.step.Name != "" {
		h.named[it.step.Name] = it
	}
	if m := h.mirror; m != nil {
		set(&m.flows, it.flowKey(), append(m.flows[it.flowKey()], it))
	}
	if it.lazy || it.step.Flow.First == nil || h.Elsewhere() {
		return
	}
	for _, s := range it.step.Flow.First(h.Name) {
		if first := it.child(s); h.probes.holder(first, 0) == nil {
			h.probes.hold(first)
		}
	}
}

// child returns an item for a step of a flow.
func (it *item) child(s *program.Step) *item {
	child := &item{step: s, scope: it.scope, task: s.Task, host: it.host, owner: it.host, quiet: s.Hidden || s.Bridged || s.Quiet}
	child.notify = slices.Concat(s.Notify, it.notify)
	child.dynamic = true
	child.ofFlow = it.step
	return child
}

// runFlow runs the flow to its end. It connects only if a step needs that.
func (h *Host) runFlow(ctx context.Context, it *item, work []*item) {
	if it.step.Flow.Roster == nil && h.recipeAccount == nil { // other work follows
		h.recipeAccount = new(h.inventory)
	}
	it.renewHandlers()
	d := &driver{
		ctx: ctx, host: h, flow: it, work: work,
		store: markerStore{ctx: ctx, host: h, startAccount: *cmp.Or(h.recipeAccount, &h.inventory), call: it.call()},
		clock: taskClock{since: time.Now(), scripts: h.scriptTime},
	}
	err := fault.Protect(d.run)
	d.reportRest(err != nil)
	if unreachable, ok := errors.AsType[*program.Unreachable](err); ok {
		err = unreachable.Err
	}
	if err != nil && ctx.Err() == nil && !fromEngine(err) && !h.Failed() {
		err = it.fail(err)
	}
	it.reported = true
	it.result = d.result
	it.differs = h.pending
	it.unknown = it.unknown && (!it.result.Changed || it.call() != nil)
	if it.result.Changed {
		it.noteNotified()
	}
	switch {
	case err == nil && ctx.Err() == nil || h.Failed():
	case ctx.Err() == nil && fault.Is[*fault.StoppedError](err):
		h.Outcome.HoldBack(err)
	case ctx.Err() == nil && fault.Is[*fault.TaskError](err):
		it.result.Err = err
		it.rescuable = isRescuable(err)
	default:
		h.Fail(ctx, it.stage, err)
	}
}

// fromEngine reports whether a flow has ended with an error that its driver gave it. Any other
// error is the flow's own, and has yet to be reported.
func fromEngine(err error) bool {
	return fault.Is[*fault.TaskError](err) || fault.Is[*fault.StoppedError](err) ||
		fault.Is[*fault.HostError](err) || fault.Is[*fault.LockedError](err)
}

// alone reports whether no other host works on the flow's batch.
func (d *driver) alone() bool { return len(d.Batch().Hosts) <= 1 }

func (d *driver) Host() string              { return d.host.Name }
func (d *driver) Batch() *program.Batch     { return d.host.member.batch }
func (d *driver) Selected(host string) bool { return d.host.fleet.Selected(host) }
func (d *driver) Limit() string             { return d.host.fleet.cfg.LimitText }
func (d *driver) Forks() int                { return d.host.fleet.cfg.Forks }
func (d *driver) Check() bool               { return d.host.fleet.cfg.Check }
func (d *driver) Pending() bool             { return d.host.pending }
func (d *driver) Filter() program.Filter    { return d.flow.step.Flow.Filter }
func (d *driver) Mask(text string) string   { return d.host.events.Mask.Certain().Text(text) }
func (d *driver) Shown(text string) string  { return d.host.events.Mask.Text(text) }
func (d *driver) NoteLiteral(name string)   { d.host.events.Mask.NoteLiteral(name) }
func (d *driver) Stop()                     { d.host.fleet.halted.Store(true) }
func (d *driver) Resume()                   { d.host.fleet.halted.Store(false) }
func (d *driver) Warn(warning string)       { d.host.events.Warn(warning) }
func (d *driver) Conceal(secret string)     { d.host.fleet.conceal(sh.NewSecret(secret)) }

func (d *driver) Printed(text string) string { return d.host.events.Mask.Strict().Text(text) }
func (d *driver) Infer(text string, k secret.Kind) {
	d.host.fleet.infer(secret.Entry{Text: text, Kind: k})
}

// Login implements [program.Driver]. A call of a single module stays in the recipe's account, unless its
// task asks for root or the login user. The interpreter expects a shell of those, and so does not switch to them.
func (d *driver) Login(in inventory.Host) {
	call := d.flow.call()
	become := d.store.startAccount.Connection.Become
	choosesAccount := call == nil || call.Frame != nil
	user := d.flow.step.User
	needsRoot := user == "root" && (!become.Enabled || become.User != "")
	needsLoginUser := user != "" && user != "root" && become.Enabled && !in.Connection.Become.Enabled &&
		user == cmp.Or(in.Connection.Container.User, in.Connection.User)
	if choosesAccount || needsRoot || needsLoginUser {
		d.host.redirect(in)
	}
}

func (d *driver) Expire() { d.host.fleet.expire() }

func (d *driver) Reviewed() bool { return d.host.fleet.reviewed() }

func (d *driver) TaskTimeout() time.Duration { return d.host.fleet.cfg.TaskTimeout }

func (d *driver) ClearFailures(host string, clears bool) { d.host.fleet.toClear.Store(host, clears) }

// Record stores nothing, because a run in one process is never taken over; see [recorder].
func (d *driver) Record(_ string, _ bool, compute func() []byte) ([]byte, bool, error) {
	return compute(), false, nil
}

func (d *driver) Sleep(pause time.Duration, title, why string) error {
	h := d.host
	d.held = nil
	defer func() { // any host may change meanwhile
		h.fleet.noteSleep()
		h.seen.touch()
	}()
	h.events.Progress(d.flow.stage, h.Name, title, why)
	defer h.events.Progress("", h.Name, "", "")
	return h.fleet.cfg.Timing.Sleep(d.ctx, pause)
}

func (d *driver) Wait(position []int) error {
	defer d.clock.exclude(time.Now())
	h := d.host
	if !d.alone() && position != nil {
		_ = h.member.pause(pause{why: inStep, position: position}) // only barriers fail
	} else {
		h.member.stop = h.stopped(0)
	}
	if err := d.ctx.Err(); err != nil {
		return err
	}
	return h.member.stop
}

func (d *driver) Reconnect(within time.Duration) error {
	h := d.host
	locked := h.Lock.held()
	h.Disconnect()
	h.conn.early = nil
	if within == 0 && !locked {
		return nil
	}
	defer func(policy recipes.Unreachable) {
		h.conn.policy = policy
		h.Outcome.unreached = false
	}(h.conn.policy)
	h.conn.policy = recipes.AwaitUnreachable(within)
	err := h.conn.retry(d.ctx, func() error { return h.observe(d.ctx, nil) })
	switch {
	case fault.Is[*fault.HostError](err) && within > 0:
		return &program.Failure{Err: fault.WithoutHost(err)}
	case accountRefused(err): // the next step that needs it fails
		return nil
	}
	return err
}
