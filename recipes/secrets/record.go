package secrets

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Record appends a line to the file "issued" next to the store's directory, a
// log of what was signed with the store's keys, and when. The line must not
// contain a secret. Only the file's owner can read it.
func (s *Store) Record(line string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	path := filepath.Join(filepath.Dir(s.dir), "issued")
	if err := s.writing(func() error { return add(path, line+"\n") }); err != nil {
		return fmt.Errorf("recording it in %s: %w", path, err)
	}
	return nil
}

// add appends to a file, creating it if needed. It does not follow symlinks,
// because root may run it in an ordinary user's directory.
func add(path, text string) error {
	const how = os.O_WRONLY | os.O_APPEND | unix.O_NOFOLLOW
	f, err := os.OpenFile(path, how|os.O_CREATE|os.O_EXCL, 0o600)
	switch {
	case err == nil:
		err = handOver(f)
	case errors.Is(err, fs.ErrExist):
		f, err = os.OpenFile(path, how, 0)
	}
	if f == nil {
		return err
	}
	if err == nil {
		_, err = f.WriteString(text)
	}
	return errors.Join(err, f.Sync(), f.Close())
}
