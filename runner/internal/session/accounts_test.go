package session

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
)

func TestAccountsOfOneLoginKeepTheirShellsAndLocks(t *testing.T) {
	// Each rule starts as root, with shell 2, after a batch as the login user.
	asRoot := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.SetLock(Lock{Take: true})
			r.fake.locks = []reply{{stdout: "of-user"}, {stdout: "of-root"}}
			r.given(Batch{})
			root := web("root")
			root.Connection.State = "/root/state"
			r.Redirect(root)
			r.want(Batch{}, "", "dial, sudo root, 2 lock")
			test(r)
		})
	}
	asRoot("the session returns to an earlier shell", func(r *trial) {
		r.Redirect(web(""))
		r.equal("lock, latest", []any{r.Status().LockID, r.Status().Latest}, []any{"boot1 of-user", false})
		r.want(scripts("a"), "run 0", "1 a")
		r.equal("round trips", r.Status().Trips, 3)
		r.Release()
		r.wantLog("2 closed, hang up, 1 closed")
		r.equal("round trips after the release", r.Status().Trips, 3)
	})
	for name, lock := range map[string]Lock{"no lock": {}, "another scope": {Take: true, Scope: "lab"}} {
		asRoot("unless it now needs "+name, func(r *trial) {
			r.SetLock(lock)
			r.Redirect(web(""))
			r.wantLog("1 closed")
		})
	}
	asRoot("or that shell is broken", func(r *trial) {
		r.send(scripts("crash"))
		r.Redirect(r.host)
		r.equal("open", r.Status().Open, false)
	})
	asRoot("another login closes them all", func(r *trial) {
		moved := web("")
		moved.Connection.Port = 2222
		r.Redirect(moved)
		r.wantLog("1 closed, hang up, 2 closed, hang up")
		r.equal("round trips", r.Status().Trips, 2)
	})
	asRoot("a script may run in an earlier account", func(r *trial) {
		r.equal("error", r.RunAs(r.ctx, web(""), Script{Body: command("exit 3")}), &fault.ScriptError{What: "script", Status: 3})
		r.wantLog("1 exit 3")
	})
	asRoot("it gets a second shell if the first breaks", func(r *trial) {
		r.equal("error", show(r.RunAs(r.ctx, web(""), Script{Body: command("crash")})), crashed)
		r.wantLog("1 crash, 3 lock, 3 crash")
	})
	asRoot("but not after a refusal", func(r *trial) {
		r.fake.hangsAt = "hello"
		time.AfterFunc(time.Second, func() { r.fake.update(func() { r.fake.shells[2].exit(errRefused) }) })
		r.equal("refused", Refused(r.RunAs(r.ctx, web("bob"), Script{})), true)
		r.wantLog("dial, sudo bob, hang up")
	})
	asRoot("an account that is closed is opened just for it", func(r *trial) {
		r.fake.dialErrors = []error{errDown}
		r.equal("error", show(r.RunAs(r.ctx, web("bob"), Script{})), "unreachable: no route")
		r.equal("error", r.RunAs(r.ctx, web("bob"), Script{Body: command("a")}), nil)
		r.wantLog("dial, dial, sudo bob, 3 a, 3 closed, hang up")
	})
}

func TestExtraShellSharesTheLoginAndTheLock(t *testing.T) {
	rule(t, "and uploads without SFTP", func(r *trial) {
		r.SetLock(Lock{Take: true})
		r.given(Batch{})
		defer r.Session.Close()
		r.Session = r.ExtraShells()()
		r.equal("lock", r.Status().LockID, "boot1 8:1")
		r.want(r.uploading("text", probe(1, "a")), "apply 1, stale 1", "3 receive, 2 lock, 2 a")
	})
}
