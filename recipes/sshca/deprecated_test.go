package sshca_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestCAIsAuthority(t *testing.T) {
	var keys []string
	for _, open := range []func(sh.Secret) (sshca.Authority, error){sshca.NewCA, sshca.NewAuthority} {
		ca, err := open(sh.NewSecret(strings.Repeat("s", 32)))
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, ca.PublicKey())
	}
	if keys[0] != keys[1] {
		t.Errorf("one secret gives different keys: %q", keys)
	}
}
