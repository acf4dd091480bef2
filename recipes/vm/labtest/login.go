// Package labtest is the harness of tests against real machines: it makes a lab, runs
// the hrun command on it, and inspects the machines by other means than hrun.
//
// Unsupported: This package exists for hrun's own tests. Programs that import it
// keep working, but new ones should not use it.
package labtest

import (
	"os"
	"path/filepath"
	"time"

	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// Login creates a new SSH key with a one-day certificate for the users, signed
// by the CA "ssh-ca" of the inventory in dir. It returns the path of the
// private key; the certificate is next to it.
func Login(dir string, users ...string) (key string, err error) {
	store := secrets.New(filepath.Join(dir, ".hrun/secrets"), false)
	authority, err := sshca.Kept(store, "ssh-ca")
	if err != nil {
		return "", err
	}
	own, err := store.Secret("test-login", 32)
	if err != nil {
		return "", err
	}
	pair, err := sshca.DeriveKey(own, "test")
	if err != nil {
		return "", err
	}
	certificate, err := authority.Certify(sshca.Certificate{
		Key: pair.Public, Identity: "test", Users: users, From: time.Now().Add(-time.Hour), Until: time.Now().Add(24 * time.Hour),
	})
	if err != nil {
		return "", err
	}
	key = filepath.Join(dir, ".hrun/test-login")
	for path, content := range map[string]string{key: pair.Private.Reveal(), key + ".pub": pair.Public, key + "-cert.pub": certificate} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			return "", err
		}
	}
	return key, nil
}
