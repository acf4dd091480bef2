package contracttest_test

import (
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
)

func cancel(f *fixture) {
	late := make(chan error, 1)
	f.serve("a", waits("one", late))
	s := spec(patient, "a")
	s.Limits.Bytes = 1
	run := f.start(s)
	f.next(run)
	f.must(run.Cancel(f.ctx))
	f.must(receive(f, late))
	f.expect(f.rest(run), "a:late a:end(context canceled)")
	if status := f.status(run); status != "Canceled" {
		f.Errorf("the workflow is %s", status)
	}
	f.must(run.Cancel(f.ctx))
	f.must(run.Wait(f.ctx))
}

// A run can be canceled when all of its workers are dead.
func abandon(f *fixture) {
	late := make(chan error, 1)
	only := f.serve("a", waits("one", late))
	run := f.start(spec(hasty, "a"))
	f.next(run)
	only.plug(false)
	f.must(run.Cancel(f.ctx))
	const why = "the run was canceled while queue a had no worker; scripts may still be running on its hosts"
	f.expect(f.rest(run), "a:end("+why+")")
	if err := run.Wait(f.ctx); err == nil || err.Error() != why {
		f.Errorf("got %v", err)
	}
	only.plug(true)
	receive(f, late)
}

// A successor that is canceled before it has joined the run stops no scripts.
func cancelTakeover(f *fixture) {
	late := make(chan error, 2)
	first := f.serve("a", waits("one", late))
	run := f.start(spec(patient, "a"))
	f.next(run)
	first.stop()
	f.serve("a", waits("two", late))
	f.next(run)
	f.must(run.Cancel(f.ctx))
	const why = "scripts may still be running in queue a, because the worker that took it over has failed: context canceled"
	if err := run.Wait(f.ctx); err == nil || err.Error() != why {
		f.Errorf("got %v", err)
	}
}

// Nothing can be running in a queue that has never had a worker.
func unclaimed(f *fixture) {
	f.serve("a", nil).plug(false)
	run := f.start(spec(patient, "a"))
	f.must(run.Cancel(f.ctx))
	f.expect(f.rest(run), "a:end(the run was canceled while queue a had no worker)")
	f.must(run.Wait(f.ctx))
}

func terminate(f *fixture) {
	late := make(chan error, 1)
	f.serve("a", waits("one", late))
	run := f.start(spec(patient, "a"))
	f.next(run)
	f.must(f.client.TerminateWorkflow(f.ctx, run.ID, "", "by an administrator"))
	if err := receive(f, late); err != journal.ErrEnded {
		f.Errorf("the session got %v", err)
	}
	f.expect(f.rest(run), "a:end(the workflow of run "+run.ID+" was terminated)")
}
