package secrets

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"filippo.io/age"

	"github.com/hrun-dev/hrun/internal/localos/atomicfile"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// longest is the maximum size of a secret. It is far larger than any key, and
// prevents reading a huge file into memory by mistake.
const longest = 1 << 20

// read returns the secret from its plain or encrypted file. Both exist, with
// the same value, if encryption was interrupted. The caller holds the directory
// lock.
func (s *Store) read(name string) (sh.Secret, error) {
	plain, sealed := s.paths(name)
	value, err := readBounded(sealed, 2*longest)
	if errors.Is(err, fs.ErrNotExist) {
		secret, err := readPlain(plain)
		if errors.Is(err, fs.ErrNotExist) {
			err = &missingError{name, s.dir}
		}
		return secret, err
	}
	if err != nil {
		return sh.Secret{}, fmt.Errorf("reading a secret: %w", err)
	}
	secret, err := s.decrypt(value)
	if err != nil {
		return sh.Secret{}, fmt.Errorf("secret %s: %w", sealed, err)
	}
	twin, err := readPlain(plain)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return secret, nil
	case err != nil:
		return sh.Secret{}, err
	case twin.Reveal() != secret.Reveal():
		return sh.Secret{}, fmt.Errorf("secret %q has different values in %s and %s: remove the wrong one", name, plain, sealed)
	}
	return secret, nil
}

// missingError reports that a secret does not exist.
type missingError struct{ name, dir string }

func (e *missingError) Error() string {
	return fmt.Sprintf("there is no secret %q in %s; add it with \"hrun secret set\"", e.name, e.dir)
}

// Is reports whether target is [fs.ErrNotExist].
func (e *missingError) Is(target error) bool { return target == fs.ErrNotExist }

func readPlain(path string) (sh.Secret, error) {
	f, err := os.Open(path)
	if err != nil {
		return sh.Secret{}, fmt.Errorf("reading a secret: %w", err)
	}
	defer f.Close()
	if err := errors.Join(private(f), guarded(filepath.Dir(path))); err != nil {
		return sh.Secret{}, err
	}
	value, err := io.ReadAll(io.LimitReader(f, longest+1))
	if err != nil {
		return sh.Secret{}, fmt.Errorf("reading a secret: %w", err)
	}
	if err := checkSize(len(value)); err != nil {
		return sh.Secret{}, fmt.Errorf("secret %s: %w", path, err)
	}
	return sh.NewSecret(string(value)), nil
}

func readBounded(path string, most int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, most))
}

func checkSize(size int) error {
	if size == 0 || size > longest {
		return fmt.Errorf("the value has %d bytes; it must have 1 to %d", size, longest)
	}
	return nil
}

// write stores the secret atomically, encrypted if there are recipients. The
// caller holds the directory's write lock.
func (s *Store) write(name string, secret sh.Secret) error {
	if err := checkSize(secret.Len()); err != nil {
		return err
	}
	plain, sealed := s.paths(name)
	recipients, err := s.recipients()
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Lstat(sealed); err == nil {
			return fmt.Errorf("%s is encrypted: %w", sealed, ErrNoRecipient)
		}
		return replace(plain, []byte(secret.Reveal()))
	}
	if err != nil {
		return err
	}
	// Encrypt the old value and remove its plain file first, so that an
	// interruption never leaves two files with different values.
	old, err := readBounded(plain, longest)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	default:
		if err := seal(sealed, sh.NewSecret(string(old)), recipients); err != nil {
			return err
		}
		if err := errors.Join(os.Remove(plain), syncDir(s.dir)); err != nil {
			return err
		}
	}
	return seal(sealed, secret, recipients)
}

// seal writes the encrypted secret to the file.
func seal(path string, secret sh.Secret, to []age.Recipient) error {
	body, err := encrypt(secret, to)
	if err != nil {
		return err
	}
	return replace(path, body)
}

// unfinished is the name prefix of temporary files.
const unfinished = ".hrun-new-"

// sweep removes the temporary files of a killed process, which may hold an
// unencrypted secret. The caller holds the write lock.
func sweep(dir string) error {
	files, err := os.ReadDir(dir)
	for _, file := range files {
		if strings.HasPrefix(file.Name(), unfinished) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, file.Name())))
		}
	}
	return err
}

// replace writes the file atomically.
func replace(path string, value []byte) error {
	err := atomicfile.WriteFunc(path, atomicfile.Options{Prefix: unfinished, Sync: true}, func(f *os.File) error {
		_, err := f.Write(value)
		return errors.Join(err, handOver(f))
	})
	if err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
