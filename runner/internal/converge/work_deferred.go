package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A deferred task is built from what other hosts print when the run reaches it. For example, a node joins a
// cluster with the token that the first node prints.
//
// Invariant: the task is built from answers that the host's earlier work can no longer change, and their secrets are
// masked before anything is reported. In a check, it waits if a planned change may supply a missing answer.

// resolveAll builds the tasks of consecutive deferred items, which come next among all. Unless it returns an
// error, at least the first is then resolved or reported.
func resolveAll(ctx context.Context, h *Host, items, all []*item) error {
	answers := ask(ctx, h, items)
	if err := ctx.Err(); err != nil {
		return err
	}
	for _, it := range items {
		it.queries++
	}
	for i, it := range items {
		err := fault.Protect(func() error { return it.resolve(answers[i]) }) // its answers may be too early
		if err == nil {
			continue
		}
		dropped, probeErr := dropEarlyAnswers(ctx, h, items[:i+1], all)
		if dropped || probeErr != nil {
			return probeErr
		}
		if it.beforeDrain != nil && countAnswers(answers[i]) < it.answered {
			it.useEarlierTask(err)
			continue
		}
		if err := h.converge(ctx, items[:i]); err != nil { // they come first, and may be the fix
			return err
		}
		p := plan{item: it, err: err}.waitIfFixable()
		if !p.waiting() {
			return it.fail(err)
		}
		it.postpone(p.err)
	}
	_, err := dropEarlyAnswers(ctx, h, items, all)
	return err
}

// dropEarlyAnswers takes items that have asked their hosts together. If one has asked a machine that an
// earlier one may change, it defers them again from there on.
func dropEarlyAnswers(ctx context.Context, h *Host, items, all []*item) (dropped bool, err error) {
	items = slices.DeleteFunc(slices.Clone(items), func(it *item) bool { return it.reported })
	if len(items) < 2 {
		return false, nil
	}
	w := h.remaining(all)
	_, err = h.observeAhead(ctx, w.chain, w.beyond) // the next step would make this round trip
	changesOwn, changesAny := err != nil, err != nil
	for i, it := range items {
		if i > 0 && (changesAny || changesOwn && it.asksOwnMachine()) {
			for _, later := range items[i:] {
				later.deferAgain()
			}
			return true, err
		}
		if it.seen == nil || it.task == nil {
			changesAny = true
		} else if p := it.plan(); !p.settled() {
			changesOwn = true
			changesAny = effect.Altering(it.effects(p.from), p.harmless()) == effect.Network
		}
	}
	return false, err
}

// asksAlone reports whether the item has asked so often that it now waits for its turn. Otherwise a long
// series of changes would take a quadratic number of queries.
func (it *item) asksAlone() bool { return it.queries >= 2 }

func (it *item) asksOwnMachine() bool {
	return slices.ContainsFunc(it.step.Query.From, func(from inventory.Host) bool {
		return from.Name == it.host.Name || machineOf(from) == it.host.machine()
	})
}

// deferAgain drops the task that a deferred item has built.
func (it *item) deferAgain() {
	it.task = nil
	it.invalidate()
}

// countAnswers returns on how many hosts a source has succeeded and printed something.
func countAnswers(answers []program.Answer) (n int) {
	for _, a := range answers {
		if a.Err == nil && strings.TrimSpace(a.Printed) != "" {
			n++
		}
	}
	return n
}

// useEarlierTask restores the task from before the drain, which may have stopped the service that the task asks.
func (it *item) useEarlierTask(failure error) {
	it.host.events.Warn(warning.EarlyAnswer.Labelf("%s: %s uses the answers from before the rolling update, since one is missing now: %v",
		it.host.Name, it.step.Title, failure))
	it.task = it.beforeDrain
	it.revision++
	it.invalidate()
}

// resolve builds a deferred task from the answers.
func (it *item) resolve(answers []program.Answer) error {
	q := it.step.Query
	mask := &it.host.events.Mask
	for _, a := range answers { // the answers are incomplete until all hosts exist
		if absent, ok := errors.AsType[*fault.NotCreatedError](a.Err); ok && !absent.Failed {
			return a.Err
		}
	}
	task, secrets, err := q.Resolve(answers)
	it.host.fleet.conceal(secrets...)
	if err != nil {
		return err
	}
	mask.AddTask(task)
	if inferrer, is := task.(program.Inferrer); is {
		mask.Infer(inferrer.InferredSecrets()...)
	}
	it.task = task
	it.answered = countAnswers(answers)
	it.changingSource = firstChanging(it.host, q.From)
	it.revision++
	it.invalidate()
	return nil
}

// takeShortcut replaces a deferred task by its Unless, if that is in sync.
func (it *item) takeShortcut(ctx context.Context) error {
	unless := it.shortcut()
	if unless == nil {
		return nil
	}
	if err := it.host.observe(ctx, []*item{it}); err != nil || it.seen.Err != nil {
		return err
	}
	if c, err := unless.Plan(it.seen.Stdout); err == nil && c.Empty() {
		it.task = unless
		it.changingSource = ""
	}
	return nil
}

// firstChanging returns the name of a source that has planned changes, or "".
func firstChanging(h *Host, sources []inventory.Host) string {
	for _, in := range sources {
		src := h.fleet.Lookup(in.Name)
		changing := src != nil && src.atBarrier.changing
		if src == h { // no other goroutine works on it, so its present state can be read
			changing = h.Outcome.changing()
		}
		if changing {
			return in.Name
		}
	}
	return ""
}

var (
	errNotSelected  = errors.New("it is outside the limit, and unreachable")
	errFailedBefore = errors.New("it failed earlier")
)

// hostQuery is what deferred tasks need from one host.
type hostQuery struct {
	host     string
	excluded bool                // by the run's limit
	scripts  []session.Script    // not answered yet
	answers  [][]*program.Answer // by script: tasks with the same source share it
	redials  int
}

// ask runs the sources of deferred items, in one round trip per host and on all hosts
// at once. It returns the answers by item; errors are answers, too.
func ask(ctx context.Context, h *Host, items []*item) [][]program.Answer {
	answers := make([][]program.Answer, len(items))
	queries := map[string]*hostQuery{}
	var names []string
	for i, it := range items {
		query := it.step.Query
		answers[i] = make([]program.Answer, len(query.From))
		for j, in := range query.From {
			if queries[in.Name] == nil {
				h.fleet.Host(in)
				queries[in.Name] = &hostQuery{host: in.Name, excluded: !h.fleet.Selected(in.Name), redials: 1}
				names = append(names, in.Name)
			}
			q := queries[in.Name]
			q.add(queryScript(query.Source, it.timeout()), &answers[i][j])
			if len(query.From) == 1 { // a task with several sources expects some to be down
				q.redials = redials
			}
		}
	}
	h.fleet.Announce(names)
	h.events.Progress(items[0].stage, h.Name, "asking hosts", strings.Join(names, ", "))
	defer h.events.Progress("", h.Name, "", "")
	h.fleet.parallel(Forks, len(names), func(i int) { queries[names[i]].run(ctx, h.fleet, h) })
	return answers
}

func queryScript(source sh.Script, timeout time.Duration) session.Script {
	return session.Script{Purpose: session.Query, Body: source, Timeout: timeout}
}

// run delivers all answers. The asker is nil if it is a host of another worker.
func (q *hostQuery) run(ctx context.Context, f *Fleet, asker *Host) {
	err := q.send(ctx, f.Lookup(q.host), asker)
	for len(q.scripts) > 0 {
		q.answer("", err)
	}
}

func (q *hostQuery) add(s session.Script, to *program.Answer) {
	i := slices.IndexFunc(q.scripts, func(o session.Script) bool { return o.Body == s.Body && o.Timeout == s.Timeout })
	if i < 0 {
		i = len(q.scripts)
		q.scripts = append(q.scripts, s)
		q.answers = append(q.answers, nil)
	}
	q.answers[i] = append(q.answers[i], to)
}

// answer delivers the result of the first script, and removes that script.
func (q *hostQuery) answer(output string, err error) {
	a := program.Answer{Printed: output, Unasked: errors.Is(err, errNotSelected) || err == errFailedBefore}
	if err != nil {
		a.Err = fmt.Errorf("asking %s: %w", q.host, err)
	}
	q.deliver(a)
}

func (q *hostQuery) deliver(a program.Answer) {
	a.Host = q.host
	a.Excluded = q.excluded
	for _, to := range q.answers[0] {
		*to = a
	}
	q.scripts = q.scripts[1:]
	q.answers = q.answers[1:]
}

// send runs the scripts between two batches of the host's own work. After a timeout it
// continues with a new shell. The error applies to all scripts that are left.
func (q *hostQuery) send(ctx context.Context, src, asker *Host) (err error) {
	defer fault.Recover(&err)
	switch {
	case src == nil:
		return errors.New("it is not in the inventory, so its own worker cannot find it")
	case src != asker && src.atBarrier.failed:
		return errFailedBefore
	case src.Outcome.absent != nil:
		return src.Outcome.absent
	case src.Elsewhere() && asker != nil:
		return q.forward(ctx, src)
	}
	for first := true; len(q.scripts) > 0 && ctx.Err() == nil; first = false {
		if src != asker {
			src.conn.recoverIfIdle()
		} else if !first {
			src.session.Recover()
		}
		if err := src.conn.connect(ctx, q.redials); err != nil {
			if !src.fleet.Selected(q.host) {
				return fmt.Errorf("%w: %w", errNotSelected, fault.WithoutHost(err))
			}
			return fault.WithoutHost(err)
		}
		results, err := src.run(ctx, q.scripts...)
		for _, r := range results {
			if r.TimedOut() {
				r.Stdout = ""
			}
			q.answer(r.Stdout, r.Err)
		}
		if err != nil {
			return fault.WithoutHost(err)
		}
	}
	return ctx.Err()
}
