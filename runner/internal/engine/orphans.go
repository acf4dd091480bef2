package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// stopOrphans kills the scripts that earlier workers may have left running, if this one has
// ended before it came to their steps. The error names the hosts where that has failed. The
// context must outlast a canceled run.
func (r *run) stopOrphans(ctx context.Context) error {
	open := map[journal.Account]bool{}
	for _, past := range r.engine.share.peers.Log.Past.Hosts {
		for _, in := range past.Intents {
			open[in.Account] = true
		}
	}
	accounts := slices.SortedFunc(maps.Keys(open), func(a, b journal.Account) int { return cmp.Compare(a.Host, b.Host) })
	errs := make([]error, len(accounts))
	var g errgroup.Group
	g.SetLimit(r.engine.forks())
	for i, a := range accounts {
		g.Go(func() error {
			if err := r.evict(ctx, a); err != nil {
				errs[i] = fmt.Errorf("%s: scripts of the lost worker may still be running: %v", a.Host, fault.WithoutHost(err))
			}
			return nil
		})
	}
	_ = g.Wait() // errs has the failures
	return r.events.Mask.Error(errors.Join(errs...))
}

// evict takes the lock of an account, which kills the shells of earlier workers there.
func (r *run) evict(ctx context.Context, a journal.Account) error {
	in, known := r.engine.share.peers.Lookup(a.Host)
	switch h := r.fleet.Lookup(a.Host); {
	case h != nil && known: // a recipe may have added keys or a bastion, and a play may have left the listed login
		listed := in.Connection
		in = h.Login()
		c := &in.Connection
		c.Address, c.User, c.Port = listed.Address, listed.User, listed.Port
		c.Become.Password = cmp.Or(c.Become.Password, listed.Become.Password)
	case h != nil:
		in = h.Login()
	case !known && a.Machine == "":
		return errors.New("the host is not in the inventory")
	}
	in, err := a.Of(in)
	if err != nil {
		return err
	}
	s := r.sessions.Session(in)
	if a.Become.Enabled && a.Become.User != "" && a.State == "" { // its lock may be outside its home
		s = r.sessions.OneShot(in)
	}
	defer s.Close()
	s.SetLock(session.Lock{Take: true, Scope: a.Scope})
	if err = s.Connect(ctx, 1); err == nil {
		err = s.Do(ctx, session.Batch{}, func(session.Result) {})
	}
	if fault.Is[*fault.LockedError](err) { // by another run, so those shells are gone
		return nil
	}
	return err
}
