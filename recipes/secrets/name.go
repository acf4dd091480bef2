package secrets

import (
	"net/url"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/secret"
)

// encrypted is the file extension of encrypted secrets.
const encrypted = ".age"

func checkName(name string) error { return secret.CheckStoredName(name) }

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
