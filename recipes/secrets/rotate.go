package secrets

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Rotate replaces an existing secret with a random value of the same size:
// letters and digits if the old value was printable ASCII without spaces, and
// arbitrary bytes otherwise. Hosts get the new value in the next run.
func (s *Store) Rotate(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := checkName(name); err != nil {
		return err
	}
	if _, err := os.Stat(s.dir); errors.Is(err, fs.ErrNotExist) { // do not create the directory only to fail
		return &missingError{name, s.dir}
	}
	return s.writing(func() error {
		old, err := s.read(name)
		if err != nil {
			return err
		}
		return s.write(name, like(old))
	})
}

// like returns a random value of the same size and kind as old.
func like(old sh.Secret) sh.Secret {
	for _, c := range []byte(old.Reveal()) {
		if c <= ' ' || c > '~' {
			return random(old.Len())
		}
	}
	return typable(old.Len())
}

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

// typable returns that many random letters and digits.
func typable(size int) sh.Secret {
	value := make([]byte, 0, size)
	for len(value) < size {
		var one [1]byte
		_, _ = rand.Read(one[:])                           // never fails
		if int(one[0]) < 256/len(alphabet)*len(alphabet) { // avoid modulo bias
			value = append(value, alphabet[int(one[0])%len(alphabet)])
		}
	}
	return sh.NewSecret(string(value))
}
