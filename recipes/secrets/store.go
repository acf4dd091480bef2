// Package secrets stores the secrets of recipes as files next to the inventory,
// so that every run uses the same values. Once recipients are configured, the
// files are encrypted with age (https://age-encryption.org/v1).
package secrets

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Store keeps one file per secret in a directory: NAME.age if there are
// recipients, and otherwise NAME with the raw bytes, so an existing key can be
// copied in. The file "recipients" next to the directory lists the recipients.
//
// The directory is created with the first secret, with mode 0700; files have
// mode 0600. [Beside] an inventory, a .gitignore keeps unencrypted secrets out
// of git. A Store is safe for concurrent use. Processes can share a directory,
// which is locked with flock(2); the first to create a secret wins.
type Store struct {
	// Identity decrypts the secrets. It is the path of a file with age identities
	// or an OpenSSH private key, or the key itself. It is not read until an
	// encrypted secret is needed.
	Identity string

	// Person prompts for passphrases and on behalf of age plugins. If it is nil,
	// identities that need either cannot be used.
	Person *Person

	dir    string
	dryRun bool

	//lint:ignore U1000 package handover calls its unexported method
	hook

	mu    sync.Mutex
	made  map[string]sh.Secret // generated in a dry run
	known secret.Set           // every secret that it has returned
}

// hook has the secrets that a distributed run shares.
//
//lint:ignore U1000 it is embedded
type hook = handover.Hook

var _ recipes.Secrets = (*Store)(nil)

// New returns the store in dir, with the [DefaultIdentity]. In a dry run,
// missing secrets are generated in memory and not saved.
func New(dir string, dryRun bool) *Store {
	return &Store{Identity: DefaultIdentity(), dir: dir, dryRun: dryRun, made: map[string]sh.Secret{}}
}

// DryRun returns a store for the same directory and identity, in which missing secrets are
// generated in memory and not saved. What it returns is also in the [Store.Known] of s.
func (s *Store) DryRun() *Store {
	dry := &Store{Identity: s.Identity, Person: s.Person, dir: s.dir, dryRun: true, known: secret.Set{Outer: &s.known}, made: map[string]sh.Secret{}}
	handover.Attach(dry, handover.Of(s))
	return dry
}

// Beside returns the secrets directory for an inventory in dir.
func Beside(dir string) string { return filepath.Join(dir, ".hrun", "secrets") }

// Secret returns the named secret, generating size random bytes if it does not
// exist. An existing secret is returned regardless of its size. The error names
// the file, and may be a [*ModeError].
func (s *Store) Secret(name string, size int) (sh.Secret, error) {
	return s.ensure(name, size, random)
}

// Password is like [Store.Secret], but generates 32 letters and digits. A recipe calls
// [recipes.Play.Password], which works with any source.
func (s *Store) Password(name string) (sh.Secret, error) {
	return s.ensure(name, secret.PasswordLength, typable)
}

func (s *Store) ensure(name string, size int, generate func(size int) sh.Secret) (sh.Secret, error) {
	secret, err := s.Get(name)
	if !errors.Is(err, fs.ErrNotExist) {
		return secret, err
	}
	ledger := handover.Of(s)
	if err := ledger.MayCreate(name); err != nil {
		return sh.Secret{}, err
	}
	if secret, err = s.create(name, size, generate); err == nil {
		ledger.Note(name, secret.Reveal())
	}
	return secret, err
}

func (s *Store) create(name string, size int, generate func(size int) sh.Secret) (secret sh.Secret, err error) {
	if size <= 0 {
		return sh.Secret{}, fmt.Errorf("secret %s: invalid size of %d bytes", filepath.Join(s.dir, fileName(name)), size)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if made, ok := s.made[name]; ok {
		return made, nil
	}
	if s.dryRun {
		s.made[name] = generate(size)
		s.known.Add(s.made[name].Reveal())
		return s.made[name], nil
	}
	err = s.writing(func() error {
		secret, err = s.read(name) // another process may have created it by now
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		secret = generate(size)
		return s.write(name, secret)
	})
	if err != nil {
		return sh.Secret{}, fmt.Errorf("storing the secret %q: %w", name, err)
	}
	s.known.Add(secret.Reveal())
	return secret, nil
}

// Get returns the secret of that name. The error wraps [fs.ErrNotExist] if
// there is none.
func (s *Store) Get(name string) (secret sh.Secret, err error) {
	ledger := handover.Of(s)
	if given, ok := ledger.Given(name); ok {
		s.known.Add(given)
		return sh.NewSecret(given), nil
	}
	if secret, err = s.stored(name); err == nil {
		ledger.Note(name, secret.Reveal())
	}
	return secret, err
}

func (s *Store) stored(name string) (secret sh.Secret, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := checkName(name); err != nil {
		return secret, err
	}
	unlock, err := lock(s.dir, false)
	if errors.Is(err, fs.ErrNotExist) {
		return secret, &missingError{name, s.dir}
	}
	if err != nil {
		return secret, fmt.Errorf("reading a secret: %w", err)
	}
	defer unlock()
	if secret, err = s.read(name); err == nil {
		s.known.Add(secret.Reveal())
	}
	return secret, err
}

// Known returns every secret that the store has returned so far, plus Identity
// if it is a key rather than a path.
func (s *Store) Known() []sh.Secret {
	known := secret.Convert(s.known.All(), sh.NewSecret)
	if isIdentity(s.Identity) {
		known = append(known, sh.NewSecret(s.Identity))
	}
	return known
}

func random(size int) sh.Secret {
	value := make([]byte, size)
	_, _ = rand.Read(value) // never fails
	return sh.NewSecret(string(value))
}

// ModeError reports that other users can read or replace a secret or an
// identity.
type ModeError struct {
	Path string
	Mode fs.FileMode
}

func (e *ModeError) Error() string {
	if e.Mode.IsDir() {
		return fmt.Sprintf("the directory %s has mode %04o: other users can replace the secrets in it; run: chmod go-w %s",
			e.Path, e.Mode.Perm(), sh.Quote(e.Path))
	}
	return fmt.Sprintf("secret %s has mode %04o: other users can access it; replace it, or run: chmod 600 %s",
		e.Path, e.Mode.Perm(), sh.Quote(e.Path))
}

// guarded returns a [*ModeError] if any user can replace files in the
// directory. Group write access is allowed, because per-user groups are common.
func guarded(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("reading a secret: %w", err)
	}
	if info.Mode().Perm()&0o002 != 0 && info.Mode()&fs.ModeSticky == 0 {
		return &ModeError{dir, info.Mode()}
	}
	return nil
}

// private returns a [*ModeError] unless only the owner can access the file.
func private(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return fmt.Errorf("reading a secret: %w", err)
	}
	if info.Mode().Perm()&0o077 != 0 {
		return &ModeError{f.Name(), info.Mode()}
	}
	return nil
}
