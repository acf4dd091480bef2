package recipestest

import (
	"crypto/sha3"
	"fmt"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Secrets returns a source that derives each secret from its name, so that tests are
// reproducible. The values are not secret. As in a run, they are binary, except those of
// [recipes.Play.Password], and a name keeps the size that it was first asked for with.
func Secrets() recipes.Secrets { return &madeUp{} }

type madeUp struct{ byName sync.Map }

func (m *madeUp) Secret(name string, size int) (sh.Secret, error) {
	return m.keep(name, binary(name, size))
}

func (m *madeUp) Password(name string) (sh.Secret, error) {
	return m.keep(name, secret.Password(binary(name, secret.PasswordLength)))
}

// keep returns the secret of that name, which gets the value if it is new.
func (m *madeUp) keep(name, value string) (sh.Secret, error) {
	if err := secret.CheckStoredName(name); err != nil {
		return sh.Secret{}, err
	}
	if _, exists := m.byName.Load(name); !exists && value == "" {
		return sh.Secret{}, fmt.Errorf("secret %q does not exist, and needs a size of at least 1 byte", name)
	}
	kept, _ := m.byName.LoadOrStore(name, value)
	return sh.NewSecret(kept.(string)), nil
}

// binary returns bytes that are never valid UTF-8, so that no test passes by luck.
func binary(name string, size int) string {
	if size <= 0 {
		return ""
	}
	return "\xff" + string(sha3.SumSHAKE256([]byte(name), size-1))
}
