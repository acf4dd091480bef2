package converge

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A flow may work in several accounts of a host, and each has its own shell, lock and state directory:
//
//	- copy: {src: app.conf, dest: /etc/app.conf}   # as root
//	  become: true
//	- command: app reload                          # as the login user
//
// Invariant: an observation is only used in the account that made it, so a switch drops them all. A
// recipe's own tasks always run in the recipe's account, whichever one a flow before them has left.

// BeginStage has the hosts of a recipe's stage connect as it expects. No host may be at work.
func (f *Fleet) BeginStage(name string, hosts []*recipes.Host) {
	f.staged = make(map[string]bool, len(hosts))
	for _, in := range hosts {
		if h := f.Lookup(in.Name); h != nil {
			f.staged[in.Name] = true
			play := program.PlayOf(in)
			f.filtered = f.filtered || play != nil && play.Filtered()
			h.restoreLogin(in.Host)
			h.recallResults(name)
		}
	}
}

// inOtherAccount reports whether a flow has left the host in another account than the recipe's.
func (h *Host) inOtherAccount() bool {
	return h.recipeAccount != nil && !sameAccount(*h.recipeAccount, h.inventory)
}

// restoreAccount returns to the recipe's account. Consecutive tasks in YAML do without that, since it
// costs round trips.
func (h *Host) restoreAccount() {
	if h.recipeAccount != nil {
		h.redirect(*h.recipeAccount)
		h.recipeAccount = nil
	}
}

// choosesAccount reports whether the item, which may be nil, can start in any account.
func (it *item) choosesAccount() bool {
	return it != nil && it.call() != nil && it.call().Frame != nil && it.when == nil
}

// restoreLogin has the host connect as a recipe expects, whatever flows have asked for, and whether
// or not an earlier stage has become another user.
func (h *Host) restoreLogin(in inventory.Host) {
	clear(h.handlers.copied.lists)
	if !h.hasFlow() && !h.differsInBecome(in) {
		return
	}
	former := *cmp.Or(h.recipeAccount, &h.inventory)
	h.redirect(in)
	if !sameAccount(former, h.inventory) {
		h.leaveAccount(former)
	}
}

// differsInBecome reports whether [recipes.Host.Become] is all that sets the host's account apart from in.
func (h *Host) differsInBecome(in inventory.Host) bool {
	in.Connection.Become.Enabled = !in.Connection.Become.Enabled
	return sameAccount(in, h.inventory)
}

// redirect has the host connect in another way from now on, if that is what in says.
func (h *Host) redirect(in inventory.Host) {
	in.Connection.Scope = h.inventory.Connection.Scope
	if sameAccount(in, h.inventory) {
		return
	}
	h.seen.reset(h.items)
	h.Lock.setWait(h.switchWait())
	h.inventory = in
	h.conn.early = nil
	h.session.Redirect(in)
	if protection := protectionOf(h); protection != nil {
		protection.Use(in)
	}
}

// switchWait is how long the host waits for the lock of its next account. The holder of that may be waiting
// for a lock of this run. So the full wait applies in only one direction: from the login user of a single host.
func (h *Host) switchWait() time.Duration {
	if h.fleet.size() > 1 || h.inventory.Connection.Become.Enabled {
		return LockGrace
	}
	return max(LockGrace, h.fleet.cfg.LockWait)
}

// prime makes the first round trip in an account, which takes its lock and lists its markers.
func (h *Host) prime(ctx context.Context, wanted ...*item) error {
	if h.seen.primed {
		return nil
	}
	defer h.Lock.setWait(LockGrace)
	return h.observe(ctx, wanted)
}

func sameAccount(a, b inventory.Host) bool { return reflect.DeepEqual(a.Connection, b.Connection) }

func hasAccount(all []inventory.Host, in inventory.Host) bool {
	return slices.ContainsFunc(all, func(other inventory.Host) bool { return sameAccount(in, other) })
}

// preview returns a read-only script that runs as the item's own scripts do.
func (it *item) preview(body sh.Script, timeout time.Duration) session.Script {
	return session.Script{Purpose: session.Preview, Body: body, User: it.step.User, Login: it.step.Login, Timeout: timeout}
}

// connectsAs returns the host as it connects for the item's scripts.
func (it *item) connectsAs() inventory.Host {
	in := it.host.inventory
	if login := it.step.Login; login != nil && login.Become.Enabled {
		in.Connection.Become = login.Become
		in.Connection.State = ""
	}
	return in
}
