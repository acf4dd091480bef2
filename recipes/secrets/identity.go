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
)

// IdentityVariable names the environment variable for [DefaultIdentity].
const IdentityVariable = "HRUN_AGE_IDENTITY"

// How age identities begin: one that age-keygen(1) has written, and one of a plugin.
const (
	identityPrefix = "AGE-SECRET-KEY-"
	pluginPrefix   = "AGE-PLUGIN-"
)

// DefaultIdentity returns what HRUN_AGE_IDENTITY says, or else the file
// hrun/age.key in the user's directory for configuration, which need not exist.
// It is empty if there is no such directory.
func DefaultIdentity() string {
	if given := os.Getenv(IdentityVariable); given != "" {
		return given
	}
	config, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(config, "hrun", "age.key")
}

// TakeIdentity returns the [DefaultIdentity]. If HRUN_AGE_IDENTITY holds an
// identity itself, it is removed from the environment: every program that this one
// starts would inherit the key to all secrets. The path of a file stays.
func TakeIdentity() string {
	identity := DefaultIdentity()
	if isIdentity(identity) {
		_ = os.Unsetenv(IdentityVariable) // fails only for names that cannot be set either
	}
	return identity
}

// isIdentity reports whether the text is an identity itself, or the content of a
// file with one, and not the path of such a file.
func isIdentity(text string) bool {
	return strings.Contains(text, identityPrefix) || strings.Contains(text, pluginPrefix) || strings.Contains(text, "-----BEGIN ")
}

// identityName says which identity is used, and is never the identity itself.
func (s *Store) identityName() string {
	if isIdentity(s.Identity) {
		return "the identity in " + IdentityVariable
	}
	return s.Identity
}

func (s *Store) identities() ([]age.Identity, error) {
	text, err := s.identityText()
	if err != nil {
		return nil, err
	}
	return s.Person.unlock(s.identityName(), text)
}

// Locked reports whether a person is needed to decrypt a secret: to type a
// passphrase, or for a plugin.
func (s *Store) Locked() bool {
	text, err := s.identityText()
	return err == nil && s.Person.locked(text)
}

func (s *Store) identityText() ([]byte, error) {
	if isIdentity(s.Identity) {
		return []byte(s.Identity), nil
	}
	return readIdentity(s.Identity)
}

func readIdentity(path string) ([]byte, error) {
	if path == "" {
		return nil, fmt.Errorf("%w: set %s to the path of an identity file", ErrNoIdentity, IdentityVariable)
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // not wrapped: it is not the secret that is missing
		return nil, fmt.Errorf("%w: %v; set %s, or create one with: hrun secret keygen", ErrNoIdentity, err, IdentityVariable)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoIdentity, err)
	}
	defer f.Close()
	if err := private(f); err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(f, longest))
}

// Keygen makes a new identity in the file, which must not exist, and returns
// its recipient.
func Keygen(path string) (recipient string, err error) {
	if path == "" || isIdentity(path) {
		return "", fmt.Errorf("%s does not name a file", IdentityVariable)
	}
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return "", err
	}
	if err := makeDir(filepath.Dir(path)); err != nil {
		return "", err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	recipient = identity.Recipient().String()
	_, err = fmt.Fprintf(f, "# public key: %s\n%s\n", recipient, identity)
	return recipient, errors.Join(err, handOver(f), f.Sync(), f.Close())
}
