package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/distributed"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

// share is a worker's part in a distributed run.
type share struct {
	peers     converge.Peers
	queues    []string
	digest    string // that the next play must have; empty after the first
	manifests map[string][]byte
	partial   bool // see [distributed.IsPartial]
	plays     int  // that have been about to run

	failsAtEnd bool // the journal says so; see [builder.failure]
}

// Serve is like [Engine.Apply] for one worker of a distributed run. The client has built the
// play with that digest. Events and the outcome go to the journal; the error says that they
// could not, or that scripts of an earlier worker may still be running.
func (e Engine) Serve(ctx context.Context, w *durable.Worker, digest string, inv *inventory.Inventory, build func(context.Context, recipes.Facts) (*recipes.Play, error)) error {
	w.Joined = true
	log, err := journal.Open(ctx, w, e.Audience)
	if err != nil {
		return err
	}
	defer log.Close()
	if log.Past.Ended {
		return nil
	}
	run, cancel := log.Guard(ctx)
	defer cancel(nil)
	queues := w.Request.Queues
	e.share = &share{queues: queues, digest: digest, manifests: w.Request.Manifests, peers: converge.Peers{
		Context: run, Abort: func(why error) { cancel(&abortedError{why}) }, Log: log, Queue: w.Queue, Several: len(queues) > 1,
		Inventory: inv, Lookup: inv.Host, QueueOf: func(h inventory.Host) (string, bool) { return QueueOf(h, queues) },
	}}
	e.Dialer, e.Reporter, e.Patient = withinQueues{e.Dialer, queues}, log, true
	r := e.start(run)
	summary, err := r.apply(run, func(known recipes.Facts) (*recipes.Play, error) { return build(ctx, known) })
	if other, ok := errors.AsType[*otherPlayError](err); ok && other.begun && w.Decline != nil && run.Err() == nil {
		r.events.Warn(warning.WorkerLost.Labelf("a worker cannot take over queue %s, because it builds a different play%s; the run waits for one that matches: %s",
			w.Queue, other.detail(), other.Hint()))
		r.close()
		defer w.Decline()
		return log.Commit(context.WithoutCancel(ctx))
	}
	cleanup, stop := log.Guard(context.WithoutCancel(ctx))
	defer stop(nil)
	orphans := r.stopOrphans(cleanup)
	r.close()
	ending := journal.Ending{Summary: &summary}
	if run.Err() != nil && errors.Is(err, run.Err()) { // before any host was contacted
		err, summary.Interrupted = nil, true
	}
	if aborted, ok := context.Cause(run).(*abortedError); ok {
		ending.Aborted = true
		if !fault.Is[*journal.LeftError](aborted.why) {
			err = errors.Join(aborted.why, err)
		}
	}
	ending.Aborted = ending.Aborted || fault.Is[*otherPlayError](err)
	ending.Err = log.Pack(errors.Join(err, orphans))
	return errors.Join(log.End(ending), orphans)
}

// Withdraw leaves a run that has begun to another worker, because this one cannot load the project. A
// run that has not begun is better ended at once.
func Withdraw(ctx context.Context, w *durable.Worker) error {
	log, err := journal.Open(ctx, w, fault.Command)
	if err != nil {
		return err
	}
	defer log.Close()
	if !log.Past.Begun || log.Past.Ended || ctx.Err() != nil {
		return nil
	}
	events := event.Emitter{Reporter: log}
	events.Warn(warning.WorkerLost.Labelf("a worker cannot take over queue %s, and the run waits for one that can: %s", w.Queue, w.Unfit))
	defer w.Decline()
	return log.Commit(ctx)
}

// abortedError is the cause of a run that cannot go on in step with the other workers.
type abortedError struct{ why error }

func (e *abortedError) Error() string { return e.why.Error() }

// agree returns an error unless the play can be distributed, and all workers have built it.
func (r *run) agree(play *recipes.Play) error {
	s := r.engine.share
	if s == nil {
		return nil
	}
	if err := distributed.Check(play, r.fleet.Selected, s.queues); err != nil {
		return err
	}
	digest, err := distributed.Digest(play, r.fleet.Selected)
	switch {
	case err != nil:
		return err
	case s.digest != "" && s.digest != digest:
		return &otherPlayError{s.peers.Queue, s.peers.Log.Past.Begun, distributed.Differences(play, s.manifests)}
	case len(s.peers.Log.Past.Workers) > 0:
		r.events.Warn(warning.WorkerLost.Labelf("the worker of queue %s was lost, and another has taken over", s.peers.Queue))
	}
	if s.digest != "" {
		s.partial = distributed.IsPartial(play)
	}
	s.digest = ""
	return r.fleet.Agree(digest)
}

// showToClient records a play that is about to run, unless the client's request has covered all of it.
func (b *builder) showToClient(play *recipes.Play) {
	s := b.run.engine.share
	if s == nil || !s.partial {
		return
	}
	shown := journal.Build{Number: s.plays, HasFacts: s.peers.Queue == s.queues[0], Facts: recipes.Facts{}}
	s.plays++
	for host, facts := range b.facts {
		if shown.HasFacts {
			shown.Facts[host] = maps.Clone(facts)
		}
	}
	b.collected.Isolate(func() {
		shown.Digest, _ = distributed.DigestWithGuesses(play, b.run.fleet.Selected) // [run.agree] has reported an error
	})
	s.peers.Log.Built(shown)
}

// warnOfUnsharedFiles follows a stage that may have made files on this worker. No build shows what a function that
// runs later reads on another one.
func (c *comparison) warnOfUnsharedFiles() {
	s := c.run.engine.share
	makesFiles := func(l converge.LocalChange) bool { return l.Auxiliary && !l.Delegated && l.MayWrite() }
	if s == nil || !s.peers.Several || !slices.ContainsFunc(c.changes, makesFiles) || !program.OutlineOf(c.last.Context()).ReadsFiles() {
		return
	}
	for i := c.at + 1; i < len(c.last.Stages); i++ {
		for _, step := range stepsOf(c.last, i) {
			h := c.run.fleet.Lookup(step.Host)
			if step.Late && !step.BuiltIn && h != nil && h.Elsewhere() {
				c.run.events.Warn(warning.LocalFile.Labelf("stage %s has run only on the worker of queue %s, so if %s reads its files, other queues get their old ones; "+
					"make the files before the run, and give them to all workers", c.done[c.at].Name, s.peers.Queue, step.Line))
				return
			}
		}
	}
}

// otherPlayError says that a worker has built a different play from the client.
type otherPlayError struct {
	queue string
	begun bool     // an earlier worker of the queue has taken part in the run
	files []string // how they differ; may be empty
}

// detail returns the first differences in parentheses, after a space.
func (e *otherPlayError) detail() string {
	const most = 3
	switch n := len(e.files); {
	case n == 0:
		return ""
	case n > most:
		return fmt.Sprintf(" (%s, and %d more)", strings.Join(e.files[:most], ", "), n-most)
	}
	return " (" + strings.Join(e.files, ", ") + ")"
}

func (e *otherPlayError) Error() string {
	if e.begun {
		return "the run cannot be resumed, because the worker that takes over queue " + e.queue + " builds a different play from the client's" + e.detail() + ": run it again"
	}
	return "the worker of queue " + e.queue + " refuses the run, because it builds a different play" + e.detail() + "; nothing was changed"
}

func (*otherPlayError) Hint() string {
	return "give the worker the same program, inventory, playbooks and files as the client; a Go recipe must also sort the keys of a map, and not use the time or a random value"
}

// withinQueues refuses hosts that have joined the run with a queue that has no worker in it.
type withinQueues struct {
	transport.Dialer
	queues []string
}

func (d withinQueues) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	switch queue, err := distributed.Queue(h); {
	case err != nil:
		return nil, err
	case queue != "" && !slices.Contains(d.queues, queue) && !isLocalhost(h):
		return nil, fmt.Errorf("it is in task queue %s, which had no host when the run started", queue)
	}
	return d.Dialer.Dial(ctx, h)
}

func (d withinQueues) Route(ctx context.Context, h inventory.Host) transport.Route {
	return transport.RouteOf(ctx, d.Dialer, h)
}

// QueueOf returns the one of a run's queues that does a host's work, and whether the host is a
// control node. The first queue has those, and the hosts that it will fail for lack of their queue.
func QueueOf(h inventory.Host, queues []string) (queue string, controlNode bool) {
	queue, err := distributed.Queue(h)
	localhost := isLocalhost(h)
	if !slices.Contains(queues, queue) {
		return queues[0], (queue == "" || localhost) && err == nil
	}
	return queue, localhost
}

// isLocalhost reports whether the host is the worker itself, although it may inherit a queue
// from the group all.
func isLocalhost(h inventory.Host) bool {
	return roster.IsLocal(h.Name) && h.Connection.Kind == inventory.Local
}
