package session

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestRunsTakeTurns(t *testing.T) {
	patient := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.SetLock(Lock{Take: true, Patience: time.Minute, Brief: true})
			test(r)
		})
	}
	waitsAfter := func(r *trial, waited time.Duration, holder string) bool {
		return r.waitsForTurn(r.ctx, &wire.LockedError{Holder: "alice; alice", Runs: []string{holder}}, time.Now().Add(-waited))
	}
	patient("new shells try until the lock is free", func(r *trial) {
		r.fake.locks = []reply{heldBy("other")}
		r.want(scripts("a"), "run 0", "dial, 1 lock, 1 closed, 2 lock, 2 a")
		r.wantSent(1, "lock-wanted-", 1)
		r.wantWarnings()
	})
	patient("a long wait names the holder, and ends at its limit", func(r *trial) {
		r.equal("just before the limit", waitsAfter(r, 58*time.Second, "other"), true)
		r.equal("the last try", r.shellOptions().LockWait, 2*time.Second)
		r.wantWarnings("web: waiting for the lock, which is held by alice")
		r.equal("at the limit", waitsAfter(r, time.Minute, "other"), false)
	})
	patient("an interrupt ends it", func(r *trial) {
		r.cancel()
		r.equal("waits", waitsAfter(r, 0, "other"), false)
	})
	patient("of two runs that wait for each other, the one with the smaller name goes on", func(r *trial) {
		r.manager.holdings.read = time.Now()
		r.manager.holdings.runs = []string{"a-waiting", "z-waiting"}
		for holder, shares := range map[string]bool{"a-waiting": false, "z-waiting": true, "z-working": false} {
			r.equal("waits", waitsAfter(r, 0, holder), true)
			o := r.shellOptions()
			r.equal("shares with "+holder, slices.Contains(o.Within, holder), shares)
			r.equal("its note", strings.Join(o.Blocked, ","), r.manager.id+",a-waiting,z-waiting")
		}
	})
	patient("a lock that was given back is taken again", func(r *trial) {
		r.given(scripts("a"))
		r.Yield()
		r.want(scripts("b"), "run 0", "1 lock, 1 b")
	})
	patient("one that is not brief is kept", func(r *trial) {
		r.SetLock(Lock{Take: true, Patience: time.Minute})
		r.given(scripts("a"))
		r.Yield()
		r.want(scripts("b"), "run 0", "1 b")
	})
}
