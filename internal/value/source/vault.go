package source

import (
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
)

// passwords holds lazily loaded passwords.
type passwords struct {
	mu   sync.Mutex
	read bool
	all  []string
	err  error
}

// VaultPasswords returns the ansible-vault passwords, which it reads only once.
func (r *Resolver) VaultPasswords() ([]string, error) {
	r.vaults.mu.Lock()
	defer r.vaults.mu.Unlock()
	if !r.vaults.read && r.Options.VaultPasswords != nil {
		r.vaults.all, r.vaults.err = r.Options.VaultPasswords()
		for _, p := range r.vaults.all {
			r.Secrets.Add(p)
		}
	}
	r.vaults.read = true
	return r.vaults.all, r.vaults.err
}

// Decrypt decrypts ansible-vault data. The values in a whole file are registered as
// secrets separately.
func (r *Resolver) Decrypt(text string) (string, error) {
	passwords, err := r.VaultPasswords()
	if err != nil {
		return "", err
	}
	return value.DecryptVault(text, passwords)
}

// vaulted returns a single value that ansible-vault has encrypted.
func (r *Resolver) vaulted(text string) (string, error) {
	return r.once("vault\x00"+text, true, func() (string, error) { return r.Decrypt(text) })
}

// Vaulted returns a single encrypted value, which may be empty, and adds it to the secrets.
func (r *Resolver) Vaulted(text string) (string, error) {
	if r.Confined {
		return "", ErrConfined
	}
	return r.vaulted(text)
}

// Unseal decrypts a file if it is an ansible-vault file, and marks its place as sealed.
func (r *Resolver) Unseal(data []byte, at value.Place) ([]byte, value.Place, error) {
	if !strings.HasPrefix(string(data), value.VaultHeader) {
		return data, at, nil
	}
	text, err := r.Decrypt(string(data))
	if err != nil {
		return nil, at, at.Errorf("%w", err)
	}
	at.Sealed = true
	return input.Text([]byte(text)), at, nil
}

// AddSealed adds the values of an encrypted file to the secrets.
func (r *Resolver) AddSealed(name string, n value.Node) {
	if !n.IsSealed(name) {
		return
	}
	if n.Kind == value.Text || n.Kind == value.Verbatim || n.Kind == value.Number {
		r.Secrets.Add(n.Text)
	}
	for _, item := range n.Items {
		r.AddSealed(name, item)
	}
	for _, e := range n.Pairs {
		r.AddSealed(name, e.Value)
	}
}
