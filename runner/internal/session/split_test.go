package session

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
)

func TestBatchIsSplitByUser(t *testing.T) {
	own, bob, carol := probe(1, "sleep 3s"), probe(2, "sleep 2s").as("bob"), probe(3, "sleep 1s").as("carol")
	rule(t, "probes run together, in one round trip", func(r *trial) {
		r.want(probes(own, bob, carol, probe(4, "").as("bob")), "probe 1, probe 2, probe 4, probe 3", "dial, 1 sleep 3s, sudo bob, 2 sleep 2s, sudo carol, 3 sleep 1s")
		r.wantElapsed(3)
		r.given(probes(bob, carol))
		r.equal("round trips", r.Status().Trips, 2)
	})
	rule(t, "but not before the lock is taken", func(r *trial) {
		r.SetLock(Lock{Take: true})
		r.want(probes(bob, carol), "probe 2, probe 3", "dial, 1 lock, sudo bob, 2 lock, 2 sleep 2s, sudo carol, 3 lock, 3 sleep 1s")
		r.equal("round trips", r.Status().Trips, 3)
		r.given(probes(bob, carol))
		r.wantElapsed(3 + 2)
		r.wantSent(4, "_end '", 0)
	})
	rule(t, "nor if one of them waits for something", func(r *trial) {
		awaiting := bob.as("bob")
		awaiting.Step.Probing.Awaits = true
		r.given(probes(awaiting, own))
		r.wantElapsed(5)
	})
	rule(t, "no user gets a shell just to probe ahead", func(r *trial) {
		r.equal("results", r.send(probes(own.ahead(), bob, carol.ahead(), probe(4, "").as("bob").ahead())), "probe 1, probe 2, probe 4")
	})
	rule(t, "scripts keep their order and their numbers", func(r *trial) {
		b := scripts("a", "b", "c", "d")
		b.Scripts[1].Login, b.Scripts[2].Login = login("bob"), login("bob")
		r.want(b, "run 0, run 1, run 2, run 3", "dial, 1 a, sudo bob, 2 b, 2 c, 1 d")
	})
	rule(t, "a timeout is reported, unless a loss outranks it", func(r *trial) {
		r.send(limited(probes(own, probe(2, "sleep 1h").as("bob"))))
		r.equal("timeout", r.err, ErrTimedOut)
		r.send(limited(probes(probe(2, "sleep 1h").as("bob"), probe(3, "crash").as("carol"))))
		r.equal("both", show(r.err), crashed)
		r.equal("the session's own shell is broken too", r.send(Batch{}), crashed)
	})
	rule(t, "other users follow the session to a new connection", func(r *trial) {
		r.given(chain(probe(5, "usermod").as("")))
		r.fake.shellErrors = []error{errDown}
		r.send(probes(probe(1, "").as(""), bob))
		r.Recover()
		r.equal("results", r.send(probes(bob)), "probe 2")
	})
}

func TestChainOfAnotherUserLeavesItsStateWithTheSession(t *testing.T) {
	edit := probe(1, "edit").as("bob")
	rule(t, "the lock comes first", func(r *trial) {
		r.SetLock(Lock{Take: true})
		r.want(chain(edit), "apply 1, stale 1", "dial, 1 lock, sudo bob, 2 lock, 2 edit")
		r.given(chain(edit))
		r.equal("round trips", r.Status().Trips, 3)
	})
	rule(t, "so do the pending handlers", func(r *trial) {
		r.want(notifying(chain(edit)), "apply 1, stale 1", "dial, 1 notify, sudo bob, 2 edit")
	})
	rule(t, "without them, nothing is changed", func(r *trial) {
		r.fake.diskFull = 2
		r.want(notifying(chain(edit)), "unreachable: "+strings.Trim(failure(Notification.String(), program.Unrecorded), "()"), "dial, 1 notify, 2 notify, 2 watch")
		r.want(scripts("a"), "run 0", "2 a")
	})
	rule(t, "only that user's later tasks are probed", func(r *trial) {
		b := chain(edit)
		b.Then = []Probe{probe(2, "own"), probe(3, "same").as("bob"), probe(4, "other").as("carol")}
		r.want(b, "apply 1, stale 1, probe 3", "dial, sudo bob, 2 watch, 2 edit, 2 fresh, 2 same")
	})
}

func TestChangesAreRecordedInTheSessionsOwnAccount(t *testing.T) {
	recorded := func(p Probe) Batch {
		b := chain(p, probe(9, "").as(p.login().Become.User))
		b.Record = &recordscript.Chain{Run: hostrecord.Run{ID: "run"}}
		b.Chain[0].Record = recordscript.NewWriter(false).Entry("1", hostrecord.Change{Task: "title-of-task"}, recordscript.Work{}, nil)
		return b
	}
	rule(t, "its shell gets the functions once", func(r *trial) {
		r.given(recorded(probe(1, "a").as("")))
		r.given(recorded(probe(1, "a").as("")))
		r.wantSent(1, recordscript.Functions(), 1)
		r.wantSent(1, "title-of-task", 2)
		r.wantSent(1, "_m 'start record'", 2)
	})
	rule(t, "it names the changes of another user in the same round trip", func(r *trial) {
		r.given(Batch{})
		b := recorded(probe(1, "a").as("bob"))
		r.want(b, "apply 1, apply 9, stale 2", "sudo bob, 2 watch, 2 a")
		b.Chain[0].Record = nil
		r.given(b)
		r.wantSent(1, "title-of-task", 1)
		r.wantSent(1, "_m done", 2)
		r.wantSent(2, "_rec_", 0)
		r.equal("round trips", r.Status().Trips, 3)
	})
}
