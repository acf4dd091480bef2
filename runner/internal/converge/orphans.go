package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/journal"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// StopOrphans kills the scripts that earlier workers may have left running, if this one has
// ended before it came to their steps. The error names the hosts where that has failed. No host
// may be at work, and the context must outlast a canceled run.
func (f *Fleet) StopOrphans(ctx context.Context) error {
	var accounts []journal.Account
	seen := map[journal.Account]bool{}
	for name, past := range f.peers.past {
		for _, in := range past.intents {
			if in.Account.Host = cmp.Or(in.Account.Host, name); !seen[in.Account] {
				seen[in.Account], accounts = true, append(accounts, in.Account)
			}
		}
	}
	slices.SortFunc(accounts, func(a, b journal.Account) int { return cmp.Compare(a.Host, b.Host) })
	errs := make([]error, len(accounts))
	f.parallel(Forks, len(accounts), func(i int) {
		if err := f.stopOrphansIn(ctx, accounts[i]); err != nil {
			errs[i] = fmt.Errorf("%s: scripts of the lost worker may still be running: %v", accounts[i].Host, fault.WithoutHost(err))
		}
	})
	return f.cfg.Events.Mask.Error(errors.Join(errs...))
}

// stopOrphansIn takes the account's lock, which kills the shells of earlier workers.
func (f *Fleet) stopOrphansIn(ctx context.Context, a journal.Account) error {
	in, known := f.peers.Lookup(a.Host)
	if h := f.Lookup(a.Host); h != nil {
		in = h.inventory
	} else if !known {
		return errors.New("the host is not in the inventory")
	}
	c := &in.Connection
	a.Become.Password = c.Become.Password
	c.Address, c.Port, c.User, c.State, c.Become = a.Address, a.Port, a.User, a.State, a.Become
	s := f.cfg.Open(in)
	defer s.Close()
	s.SetLock(session.Lock{Take: true, Scope: c.Scope})
	err := s.Connect(ctx, 1)
	if err == nil {
		err = s.Do(ctx, session.Batch{}, func(session.Result) {})
	}
	if fault.Is[*fault.LockedError](err) { // by another run, so those shells are gone
		return nil
	}
	return err
}

func accountOf(in inventory.Host) journal.Account {
	c := in.Connection
	c.Become.Password = ""
	return journal.Account{Host: in.Name, Address: c.Address, Port: c.Port, User: c.User, State: c.State, Become: c.Become}
}
