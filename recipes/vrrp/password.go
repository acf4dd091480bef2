package vrrp

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	letters   = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
	authSize  = 8  // characters that count
	authBytes = 64 // random bytes that they are made of
)

// password derives the VRRP password from a stored secret. It skips some bytes so
// that all 62 characters are equally likely.
func (r Recipe) password(s recipes.Secrets) (sh.Secret, error) {
	if s == nil {
		return sh.Secret{}, errors.New("auth is not set, and there is no secret store for a generated password")
	}
	name := instance.Qualify("vrrp-auth", r.Instance)
	secret, err := s.Secret(name, authBytes)
	if err != nil {
		return sh.Secret{}, err
	}
	var b strings.Builder
	for _, c := range []byte(secret.Reveal()) {
		if fair := 256 / len(letters) * len(letters); int(c) < fair && b.Len() < authSize {
			b.WriteByte(letters[int(c)%len(letters)])
		}
	}
	if b.Len() < authSize {
		return sh.Secret{}, fmt.Errorf("the secret %s is too short to derive a password from", name)
	}
	return sh.NewSecret(b.String()), nil
}
