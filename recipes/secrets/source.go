package secrets

import (
	"context"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Source is where runs get their secrets: a [Store], or the client of a vault. Its
// methods must be safe for concurrent use, and return when the context ends.
type Source interface {
	// Read returns the secret of that name. The error wraps [fs.ErrNotExist] if
	// there is none.
	Read(ctx context.Context, name string) (sh.Secret, error)

	// Create stores size random bytes under the name, unless the secret exists by
	// now, and returns what is stored. Check mode never calls it.
	Create(ctx context.Context, name string, size int) (sh.Secret, error)
}

var _ Source = (*Store)(nil)

// Read is [Store.Get] with a context, which ends the wait for another process.
func (s *Store) Read(ctx context.Context, name string) (sh.Secret, error) {
	if err := awaitLock(ctx, s.dir, unix.LOCK_SH); err != nil {
		return sh.Secret{}, err
	}
	if handover.Bypassed(ctx) {
		return s.stored(name)
	}
	return s.Get(name)
}

// Create is [Store.Secret] with a context, which ends the wait for another process.
func (s *Store) Create(ctx context.Context, name string, size int) (sh.Secret, error) {
	if err := awaitLock(ctx, s.dir, unix.LOCK_EX); err != nil {
		return sh.Secret{}, err
	}
	return s.Secret(name, size)
}
