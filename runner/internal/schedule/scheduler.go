// Package schedule decides which host does which part of its work when: stages,
// batches, rolling updates, the order of locks, and when too many hosts have failed.
// It knows nothing of tasks, scripts or connections.
package schedule

import (
	"context"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Scheduler runs the stages of one run. Fleet is required; runner.Options documents
// the other fields.
type Scheduler struct {
	Fleet    *converge.Fleet
	Serial   recipes.Batches
	MaxFail  recipes.Size
	LockWait time.Duration

	// Incomplete says that the play may get more stages than Run is given. Those may go by what the run has read
	// from any host, so no host gives up its lock.
	Incomplete bool

	// Locked, if not nil, is called once Run has the locks for its stages, unless the run has stopped. Waited says
	// that another run has had one. If it returns false, Run withdraws all stages, whose hosts keep their locks.
	Locked func(ctx context.Context, waited bool) bool

	// Starting, if not nil, is called before each stage unless the run has stopped.
	Starting func(*recipes.Stage)

	// Proceed, if not nil, is called after each stage unless the run has stopped. If it returns false,
	// Run withdraws the stages that are left, whose hosts keep their locks.
	Proceed func(context.Context, *recipes.Stage) bool

	err          error    // why the hosts of a stage could not be told
	stopped      bool     // no host starts any more work
	stopping     bool     // a read-only stage has failed: stop at the next stage that is not one
	lockedBy     string   // the host whose lock the run did not get, if that stopped it
	counted      sync.Map // the hosts whose failure some stage has counted
	failedStages []string // stages that failed on all their hosts without stopping the run, until a warning says so

	kept  map[*converge.Host]bool // whose locks an incomplete play has needed
	names map[string]int          // how many stages have each

	last *stage        // that has started; may be nil
	undo automaticUndo // for tests; nil means Fleet

	transaction transaction
}

// Run runs the stages in order. It may be called again for the later ones, whose hosts
// keep their locks until then.
func (s *Scheduler) Run(ctx context.Context, now, later []*recipes.Stage) {
	stages := make([]*stage, len(now))
	for i, spec := range now {
		stages[i] = newStage(s, spec)
	}
	waited := s.lock(ctx, stages)
	proceed := s.Locked == nil || s.stopped || ctx.Err() != nil || s.Locked(ctx, waited)
	if !proceed {
		withdraw(stages)
		return
	}
	for _, st := range stages {
		st.countEarlierFailures()
	}
	for i, st := range stages {
		joined := st.addLateHosts()
		moved := st.preferUnfinished(ctx)
		if joined || moved {
			s.lock(ctx, stages[i:])
		}
		if !s.Fleet.ConfirmsEachBatch() {
			st.confirmedLater = s.requiredBy(stages[i+1:], later)
		}
		if s.Starting != nil && !s.stopped && ctx.Err() == nil {
			s.Starting(st.spec)
		}
		s.runStage(ctx, st)
		if len(st.creates) > 0 && !s.stopped {
			s.lock(ctx, stages[i+1:])
		}
		required := s.requiredBy(stages[i+1:], later)
		st.disarm(ctx, filter(s.Fleet.Hosts(), func(h *converge.Host) bool { return !required[h] || h.Failed() }))
		if len(stages[i+1:])+len(later) > 0 { // otherwise the run is about to disconnect
			s.unlock(ctx, required)
		}
		proceed = s.Proceed == nil || s.stopped || ctx.Err() != nil || s.Proceed(ctx, st.spec)
		if !proceed {
			withdraw(stages[i+1:])
			return
		}
	}
}

func (s *Scheduler) runStage(ctx context.Context, st *stage) {
	s.last = st
	if !st.spec.ReadOnly() {
		s.stopped = s.stopped || s.stopping
		for _, h := range s.Fleet.Hosts() {
			h.Outcome.EnforceFindings()
		}
	}
	s.Fleet.Barrier()
	s.warnOfFailedStages(st)
	if !s.stopped && !s.Fleet.Check() && ctx.Err() == nil {
		s.transaction.enter(st)
	}
	st.run(ctx)
	if st.spec.ReadOnly() {
		s.stopping = s.stopping || st.stopped()
	} else {
		s.stopped = st.stopped()
	}
	s.transaction.leave(ctx, s.stopped)
}

// Stop holds back all stages that have not started, as if too many hosts had failed. It is for
// [Scheduler.Locked] and [Scheduler.Proceed].
func (s *Scheduler) Stop() { s.stopped = true }

// Err returns why the run has stopped, unless a host's failure is the cause.
func (s *Scheduler) Err() error { return s.err }
