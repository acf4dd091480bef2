package containertest

import (
	"context"
	"fmt"
	"io/fs"
	"sync"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// testSecrets is a source of secrets in memory, with the values of [recipestest.Secrets].
type testSecrets struct{ byName sync.Map }

func (s *testSecrets) Read(_ context.Context, name string) (sh.Secret, error) {
	if secret, ok := s.byName.Load(name); ok {
		return secret.(sh.Secret), nil
	}
	return sh.Secret{}, fmt.Errorf("secret %q: %w", name, fs.ErrNotExist)
}

func (s *testSecrets) Create(_ context.Context, name string, size int) (sh.Secret, error) {
	secret, err := recipestest.Secrets().Secret(name, size)
	if err == nil {
		s.byName.Store(name, secret)
	}
	return secret, err
}
