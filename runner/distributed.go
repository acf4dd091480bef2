package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/distributed"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/engine/kept"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/report"
)

// A context from package durable makes a job the client or a worker of a distributed run.

// distribute hands a run to workers, and follows it. A worker refuses any loss that the user has not agreed to.
func (j *Job) distribute(ctx context.Context, pass jobPass, review reviewed, out report.Reporter) (Result, error) {
	defer j.cleanups.Run()
	req, err := j.describe(ctx, pass.check, review)
	req.Preview = pass.beforeConsent
	var run durable.Run
	if err == nil {
		run, err = durable.ClientOf(ctx).Start(ctx, req)
	}
	j.warnOfNewCAs()
	if errors.Is(err, durable.ErrDetached) && distributed.IsPartial(j.play) && !j.request.accepts("", warning.WorkerUnverified) {
		j.request.warn(errors.New(warning.WorkerUnverified.Label("the work that follows a fact or a result is not verified, since that needs a client which follows the run")))
	}
	if err != nil {
		return Result{Check: pass.check}, j.request.abort(err)
	}
	if j.request.accepts("", warning.WorkerDiffers) && j.request.accepts("", warning.WorkerUnverified) {
		return follow(ctx, run, req, j.request.warnings, nil, out)
	}
	compare := func(events report.Reporter) journal.Comparer { return j.comparison(ctx, req.Queues, events) }
	return follow(ctx, run, req, j.request.warnings, compare, out)
}

// comparison builds the plays of workers. That leaves the job, its recipes and its secrets as they are.
func (j *Job) comparison(ctx context.Context, queues []string, out report.Reporter) *distributed.Comparison {
	q := j.request
	events := &event.Emitter{Reporter: out, Accepted: q.accepts, Refused: q.refuses}
	events.Mask.FollowSet(&q.mask.Set)
	build := func(known recipes.Facts) (*recipes.Play, error) {
		play, err := j.buildOnce(ctx, known)
		if err != nil {
			return nil, splitError(err)[0]
		}
		return play, nil
	}
	isolate := func(calls func()) {
		play, facts := j.play, j.facts
		defer func() { j.play, j.facts = play, facts }()
		thaw := q.secrets.Freeze()
		defer thaw()
		var guard kept.Guard
		guard.Watch(program.OutlineOf(play.Context()).Recipes)
		guard.Isolate(calls)
	}
	return &distributed.Comparison{Build: build, Isolate: isolate, Selected: j.Includes, Queues: queues, Events: events}
}

// describe returns the request for the job's play, or why that cannot be distributed.
func (j *Job) describe(ctx context.Context, check bool, review reviewed) (req durable.Request, err error) {
	if j.request.options.UndoOnLockout > 0 {
		return req, errDistributedLockout
	}
	err = event.RefusalOf(j.play.Warnings, j.request.refuses) // a worker could only fail at the end
	if err != nil {
		return req, err
	}
	req.Queues, err = distributed.Queues(j.play, j.Includes)
	if err != nil {
		return req, err
	}
	if err := distributed.Check(j.play, j.Includes, req.Queues); err != nil {
		return req, err
	}
	digest, err := distributed.Digest(j.play, j.Includes)
	if err != nil {
		return req, err
	}
	req.Manifests, err = distributed.Manifests(j.play)
	if err != nil {
		return req, err
	}
	asked := journal.Request{Check: check, Digest: digest, Secrets: j.request.usedSecrets(), Consented: review.losses, Idle: review.idle}
	if record := j.request.hostRecord(ctx); record != nil {
		asked.HostRecord = &record.Run
		asked.Checkout = record.Checkout
	}
	req.Data, err = asked.Marshal()
	return req, err
}

// applyDistributed is [Job.Apply] for a client. It can only ask about the losses that show
// before any fact is known.
func (j *Job) applyDistributed(ctx context.Context, out report.Reporter) (Result, error) {
	if j.losses(j.hasHosts) == nil {
		return j.distribute(ctx, jobPass{}, reviewed{}, out)
	}
	preview := jobPass{check: true, beforeConsent: true, build: j.build}
	review, result, err := j.review(ctx, out, func() checked { return j.precheckAs(ctx, preview, out) })
	if errors.Is(err, durable.ErrDetached) {
		return result, j.request.abort(errors.New("detached before the question about destructive changes, so nothing is applied"))
	}
	if err != nil {
		return result, err
	}
	return j.distribute(ctx, jobPass{}, review, out)
}

// Another worker could not take over the logins that keep a host from undoing the run.
var errDistributedLockout = errors.New("a distributed run cannot undo itself after a lockout: apply it with hrun")

var errDistributedPlan = errors.New("a saved plan cannot be applied by workers: apply it with hrun, or apply its recipes instead")

// follow reports a run that has been started, and returns its outcome. Compare may be nil.
func follow(ctx context.Context, run durable.Run, req durable.Request, warnings []string, compare func(report.Reporter) journal.Comparer, out report.Reporter) (Result, error) {
	asked, err := journal.ParseRequest(req.Data)
	if err != nil {
		return Result{}, newRunError(err)
	}
	warnings = slices.Clone(warnings)
	events := report.Func(func(e report.Event) {
		if e.Kind == report.Warning {
			warnings = append(warnings, e.Warning)
		}
		out.Report(e)
	})
	var plays journal.Comparer
	if compare != nil {
		plays = compare(events)
	}
	summary, err := journal.Follow(ctx, run, req.Queues, asked.Check, plays, events)
	return newResult(summary, warnings, err), newRunError(err)
}

// joinAsWorker prepares the request for building the client's play.
func (q *request) joinAsWorker(w *durable.Worker) error {
	asked, err := journal.ParseRequest(w.Request.Data)
	if err != nil {
		return q.abort(err)
	}
	q.adoptSecrets(asked.Secrets)
	return nil
}

// serve does a worker's share of the run that the client has asked for, whether that is a
// check or not. Its outcome goes to the client.
func (j *Job) serve(ctx context.Context, w *durable.Worker) error {
	defer j.cleanups.Run()
	asked, err := journal.ParseRequest(w.Request.Data)
	if err != nil {
		return newRunError(err)
	}
	inv := j.request.inventory(ctx)
	own := slices.DeleteFunc(j.knownLogins(inv), func(name string) bool {
		h, _ := inv.Host(name)
		queue, _ := engine.QueueOf(h, w.Request.Queues)
		return queue != w.Queue
	})
	if err := j.request.prepareLogins(ctx, inv, own); err != nil {
		return err
	}
	pass := jobPass{build: j.build}
	if !asked.Check {
		pass = j.withConsent(ctx, reviewed{losses: asked.Consented, idle: asked.Idle}, pass)
	}
	e := j.request.engine(ctx, asked.Check, j.request.options.Approve, nil)
	e.Consent = pass.consent
	if e.HostRecord != nil && asked.HostRecord != nil {
		e.HostRecord.Run = *asked.HostRecord
		e.HostRecord.Checkout = asked.Checkout
	}
	e.Leftovers = j.leftovers(ctx, e.HostRecord)
	e.DriftOnly = asked.Check && j.losses(j.hasHosts) == nil // otherwise the client may ask for consent
	return newRunError(e.Serve(ctx, w, asked.Digest, inv, pass.build))
}
