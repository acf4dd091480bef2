package sshca

import (
	"errors"
	"fmt"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Kept returns the SSH CA in the named secret (hrun_ssh_ca in the inventory),
// creating the secret if it does not exist.
func Kept(secrets recipes.Secrets, name string) (CA, error) {
	if secrets == nil {
		return CA{}, fmt.Errorf("the SSH CA %q: %w", name, errNowhere)
	}
	secret, err := secrets.Secret(name, 32)
	if err != nil {
		return CA{}, err
	}
	authority, err := NewCA(secret)
	if err != nil {
		return CA{}, fmt.Errorf("the SSH CA %q: %w", name, err)
	}
	return authority, nil
}

// Signers returns a function that looks up CA keys by name, for a dialer that
// logs in with certificates. It creates missing keys.
func Signers(secrets recipes.Secrets) func(name string) (ssh.Signer, error) {
	return func(name string) (ssh.Signer, error) {
		authority, err := Kept(secrets, name)
		if err != nil {
			return nil, err
		}
		return authority.Signer(), nil
	}
}

// Trusted returns the public keys that a host should trust, one per line, for
// [Trust].CA: its current SSH CA, and any previous or next ones. It returns ""
// if the host has no CA.
func Trusted(secrets recipes.Secrets, c inventory.Connection) (string, error) {
	if c.Authority == "" {
		return "", nil
	}
	lines := ""
	for _, name := range append([]string{c.Authority}, c.Trusted...) {
		authority, err := Kept(secrets, name)
		if err != nil {
			return "", err
		}
		lines += authority.PublicKey()
	}
	return lines, nil
}

var errNowhere = errors.New("there is no secret store for its key")
