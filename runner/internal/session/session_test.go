package session

import (
	"context"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSessionKeepsOneConnectionAndOneShell(t *testing.T) {
	rule(t, "until it is released or closed", func(r *trial) {
		r.want(scripts("a"), "run 0", "dial, 1 a")
		r.Recover()
		r.want(scripts("b"), "run 0", "1 b")
		r.Release()
		r.want(scripts("c"), "run 0", "1 closed, 2 c")
		r.Close()
		r.wantLog("2 closed, hang up")
		r.equal("a batch without a shell", show(r.Do(r.ctx, Batch{}, nil)), gone)
	})
	rule(t, "a connection that gives no shell is replaced", func(r *trial) {
		r.given(Batch{})
		r.Release()
		r.fake.shellErrors = []error{errHangs}
		r.want(scripts("a"), "run 0", "1 closed, hang up, dial, 2 a")
		r.wantElapsed(5)
	})
	rule(t, "a pinned shell is not replaced", func(r *trial) {
		r.given(Batch{})
		r.Pin(true)
		r.want(scripts("crash"), crashed, "1 crash")
		r.Recover()
		r.want(scripts("a"), "lost: "+errPinned.Error(), "")
		r.Pin(false)
		r.want(scripts("a"), "run 0", "2 a")
	})
}

func TestOnlyAHostThatHasRespondedIsDialedAgain(t *testing.T) {
	lose := func(r *trial, why error) {
		r.given(Batch{})
		r.Release()
		r.fake.shellErrors, r.fake.dialErrors, r.fake.log = []error{why}, []error{errDown, errDown}, nil
	}
	rule(t, "a new host gets one attempt, with the time that its route needs", func(r *trial) {
		r.fake.dialErrors, r.fake.route = []error{errHangs}, 2*time.Second
		r.equal("error", show(r.Connect(r.ctx, 3)), "unreachable: no answer within 7s")
		r.wantLog("dial")
	})
	rule(t, "a lost one is dialed every two seconds", func(r *trial) {
		lose(r, errDown)
		r.equal("error", r.Connect(r.ctx, 5), nil)
		r.wantLog("hang up, dial, dial, dial")
		r.wantElapsed(4)
	})
	rule(t, "up to the number of attempts", func(r *trial) {
		lose(r, errDown)
		r.cfg.Timing.MaxPause = time.Second
		r.equal("error", show(r.Connect(r.ctx, 2)), gone+": no route")
		r.wantElapsed(1)
	})
	rule(t, "not if the run is canceled", func(r *trial) {
		lose(r, errDown)
		r.cancel()
		r.equal("error", show(r.Connect(r.ctx, 3)), gone+": no route")
		r.wantLog("hang up, dial")
	})
	rule(t, "not after sudo has refused", func(r *trial) {
		lose(r, errRefused)
		r.equal("refused", Refused(r.Connect(r.ctx, 3)), true)
		r.wantLog("")
	})
	rule(t, "closing forgets that it has responded", func(r *trial) {
		lose(r, errDown)
		r.Close()
		r.equal("error", show(r.Connect(r.ctx, 3)), "unreachable: no route")
	})
}

func TestDialingPreparesTheLogin(t *testing.T) {
	rule(t, "its password is masked from then on", func(r *trial) {
		r.host.Connection.Password = "swordfish"
		r.given(Batch{})
		r.equal("password", r.cfg.Events.Mask.Text("swordfish"), sh.Masked)
	})
	rule(t, "it gets the lock's scope, and reports new host keys", func(r *trial) {
		r.SetLock(Lock{Scope: "lab"})
		r.fake.onDial = func(ctx context.Context, in inventory.Host) error {
			r.equal("scope", in.Connection.Scope, "lab")
			transport.TellNewHostKey(ctx, transport.NewHostKey{Host: "bastion", Name: "name", Type: "type", Fingerprint: "print", File: "file"})
			return nil
		}
		r.given(Batch{})
		r.equal("events", len(r.events), 3)
		r.equal("host", r.events[1].Host, "bastion")
		r.equal("key", r.events[1].HostKey, &report.HostKey{Name: "name", Type: "type", Fingerprint: "print", File: "file"})
	})
}

func TestStatusFollowsTheShell(t *testing.T) {
	rule(t, "from its start to its end", func(r *trial) {
		take := Lock{Take: true}
		r.SetLock(take)
		r.equal("error", r.Connect(r.ctx, 1), nil)
		r.equal("connected", r.Status(), Status{Open: true, Lock: take})
		r.Release()
		r.equal("never used", r.Status(), Status{})
		r.given(scripts("sleep 1s"))
		r.SetLock(Lock{})
		r.equal("used", r.Status(), Status{Open: true, Lock: take, Locked: true, LockID: "boot1 8:1", BootID: "boot1", Trips: 1, Answered: time.Now(), Latest: true})
		r.send(scripts("garble"))
		r.equal("broken", r.Status(), Status{Open: true, Lock: take, LockID: "boot1 8:1", BootID: "boot1", Trips: 2})
		r.Recover()
		r.given(Batch{})
		r.equal("replaced", r.Status(), Status{Open: true, LockID: "boot1 8:1", BootID: "boot1", Responded: true, Trips: 3, Answered: time.Now(), Latest: true})
		r.Close()
		r.equal("closed", r.Status(), Status{LockID: "boot1 8:1", Trips: 3})
	})
}
