package secrets

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
)

// encrypted is the file extension of encrypted secrets.
const encrypted = ".age"

// checkName rejects names that could collide with another secret or with the
// store's own files.
func checkName(name string) error {
	if name == "" || name[0] == '.' || strings.HasSuffix(name, encrypted) {
		return fmt.Errorf("invalid secret name %q: it must not be empty, start with a dot or end in %s", name, encrypted)
	}
	return nil
}

// fileName returns the file name of an unencrypted secret, escaped so that it
// is a single path element.
func fileName(name string) string { return url.PathEscape(name) }

// paths returns the two files that may hold a secret.
func (s *Store) paths(name string) (plain, sealed string) {
	plain = filepath.Join(s.dir, fileName(name))
	return plain, plain + encrypted
}

// recipientsFile returns the path of the list of recipients.
func (s *Store) recipientsFile() string { return filepath.Join(filepath.Dir(s.dir), "recipients") }
