package secrets

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/secret/handover"
)

// lock takes a shared lock on the directory, or an exclusive one for writing.
func lock(dir string, forWriting bool) (unlock func(), err error) {
	d, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	how := unix.LOCK_SH
	if forWriting {
		how = unix.LOCK_EX
	}
	for {
		err = unix.Flock(int(d.Fd()), how)
		if !errors.Is(err, unix.EINTR) {
			break
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", dir, err), d.Close())
	}
	return func() { _ = d.Close() }, nil // closing releases the lock
}

// awaitLock returns once the directory's lock is free, or with the cause of the context.
// It polls, because nothing interrupts flock(2).
func awaitLock(ctx context.Context, dir string, how int) error {
	d, err := os.Open(dir)
	if err != nil {
		return context.Cause(ctx) // lock reports what is wrong with the directory
	}
	defer d.Close()
	for ctx.Err() == nil && errors.Is(unix.Flock(int(d.Fd()), how|unix.LOCK_NB), unix.EWOULDBLOCK) {
		time.Sleep(10 * time.Millisecond)
	}
	return context.Cause(ctx)
}

// writing creates the directory if needed, and runs f under its exclusive lock.
func (s *Store) writing(f func() error) error {
	if err := handover.Of(s).MayWrite(); err != nil {
		return err
	}
	if err := makeDir(s.dir); err != nil {
		return err
	}
	unlock, err := lock(s.dir, true)
	if err != nil {
		return err
	}
	defer unlock()
	if err := errors.Join(sweep(s.dir), sweep(filepath.Dir(s.dir)), s.ignore()); err != nil {
		return err
	}
	return f()
}
