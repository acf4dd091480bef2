package credentials

import (
	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

// Used returns the secrets that recipes and variables have got, also straight from the store.
func (s *Secrets) Used() map[string][]byte { return s.ledger.All() }

// Freeze is [handover.Ledger.Freeze] for a client.
func (s *Secrets) Freeze() (thaw func()) { return s.ledger.Freeze() }

// Adopt makes the view that of a worker, with the secrets that [Secrets.Used] has returned on
// the client. It must not be in use yet. If recipes get a store as it is, Adopt returns the
// one that they get instead.
func (s *Secrets) Adopt(given map[string][]byte, store *secrets.Store) *secrets.Store {
	s.ledger, s.dryRun = handover.Adopt(given, !s.dryRun), true
	for _, value := range given {
		s.known.Add(string(value))
	}
	if store != nil {
		store = store.DryRun()
		handover.Attach(store, s.ledger)
	}
	return store
}
