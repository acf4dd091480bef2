package session

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
)

func TestErrorSaysWhetherAnythingMayHaveRun(t *testing.T) {
	rule(t, "a shell that ends is lost, and stays broken until it is recovered", func(r *trial) {
		r.want(scripts("a", "crash", "b"), "run 0, "+crashed, "dial, 1 a, 1 crash")
		r.equal("exited, unsent", []bool{Exited(r.err), Unsent(r.err)}, []bool{true, false})
		r.want(scripts("b"), crashed, "")
		r.equal("the second error has the type of the first", Exited(r.err), false)
		r.Recover()
		r.want(scripts("b"), "run 0", "2 b")
	})
	rule(t, "a chain that was sent may have run", func(r *trial) {
		r.want(chain(probe(1, "crash")), crashed, "dial, 1 crash")
		r.equal("unsent", Unsent(r.err), false)
	})
	rule(t, "none is sent to a shell that has ended while idle", func(r *trial) {
		r.given(Batch{})
		r.fake.shells[0].exit(nil)
		synctest.Wait()
		r.equal("answered", r.Status().Answered, time.Time{})
		r.want(chain(probe(1, "a")), "lost: the connection has ended while it was idle", "")
		r.equal("unsent", Unsent(r.err), true)
	})
	rule(t, "a shell that never starts is lost only if an earlier one did", func(r *trial) {
		const unstarted = "the login shell ended without starting sh: out of memory"
		r.fake.exitsAt = "hello"
		r.want(Batch{}, "unreachable: "+unstarted, "dial")
		r.Recover()
		r.fake.exitsAt = ""
		r.given(Batch{})
		r.Release()
		r.fake.exitsAt = "hello"
		r.want(Batch{}, "lost: "+unstarted, "2 closed")
	})
	rule(t, "a refusal of sudo is no loss", func(r *trial) {
		r.given(Batch{})
		r.Release()
		r.equal("error", r.Connect(r.ctx, 1), nil)
		r.fake.shells[1].exit(errRefused)
		r.want(Batch{}, "unreachable: "+errRefused.Error(), "1 closed")
		r.equal("refused, exited", []bool{Refused(r.err), Exited(r.err)}, []bool{true, false})
	})
	rule(t, "a garbled answer ends the connection", func(r *trial) {
		r.send(scripts("garble"))
		r.equal("garbled", Garbled(r.err), true)
		r.wantLog("dial, 1 garble, hang up")
	})
	rule(t, "a panic of the caller leaves the shell broken", func(r *trial) {
		r.given(Batch{})
		_ = fault.Protect(func() error { return r.Do(r.ctx, scripts(""), func(Result) { panic("bug") }) })
		r.want(scripts("a"), "lost: an earlier batch was abandoned", "")
	})
	rule(t, "a canceled run sends nothing", func(r *trial) {
		r.cancel()
		r.want(scripts("a"), "context canceled", "dial")
	})
}
