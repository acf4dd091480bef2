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

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// IdentityVariable names the environment variable for [DefaultIdentity].
const IdentityVariable = "HRUN_AGE_IDENTITY"

// Prefixes of age identities: from age-keygen(1), and from a plugin.
const (
	identityPrefix = "AGE-SECRET-KEY-"
	pluginPrefix   = "AGE-PLUGIN-"
)

// DefaultIdentity returns the value of HRUN_AGE_IDENTITY, or else the path of
// hrun/age.key in the user's configuration directory. The file need not exist.
// It returns "" if there is no such directory.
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

// TakeIdentity returns the [DefaultIdentity]. If HRUN_AGE_IDENTITY holds the
// key itself rather than a path, it unsets the variable, so that child
// processes do not inherit the key to all secrets.
func TakeIdentity() string {
	identity := DefaultIdentity()
	if isIdentity(identity) {
		_ = os.Unsetenv(IdentityVariable) // fails only for names that cannot be set either
	}
	return identity
}

// isIdentity reports whether text is key material rather than a path.
func isIdentity(text string) bool {
	return strings.Contains(text, identityPrefix) || strings.Contains(text, pluginPrefix) || strings.Contains(text, "-----BEGIN ")
}

// identityName describes the identity for messages, without revealing it.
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

// Locked reports whether decrypting needs user interaction, for a passphrase or
// a plugin.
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
	text, err := io.ReadAll(io.LimitReader(f, longest))
	return input.Value(text), err // it may be encrypted, and so binary
}

// Keygen writes a new identity to path, which must not exist, and returns its
// recipient.
func Keygen(path string) (recipient string, err error) {
	if path == "" || isIdentity(path) {
		return "", fmt.Errorf("%s does not name a file", IdentityVariable)
	}
	//lint:ignore SA1019 age cannot mix post-quantum recipients with the keys that stores already have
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
