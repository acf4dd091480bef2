package vm

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// access holds the keys of a lab. They come from the secret store, so they are
// known before any machine exists.
type access struct {
	hostKeys    map[string]sshca.KeyPair // by machine
	authorities map[string]string        // public keys, by secret name
	key         string                   // the user's key, as in authorized_keys; empty means none
}

// access loads the keys, creating them if needed.
func (p Parameters) access(play *recipes.Play, machines []inventory.Host, particular map[string]Machine) (access, error) {
	a := access{hostKeys: map[string]sshca.KeyPair{}, authorities: map[string]string{}}
	var err error
	for _, m := range machines {
		a.hostKeys[m.Name], err = sshca.HostKey(play.Secrets, p.Lab, sshca.Renewed(m.Name, particular[m.Name].Keys))
		if err != nil {
			return a, fmt.Errorf("vm: %w", err)
		}
		name := m.Connection.Authority
		if _, known := a.authorities[name]; known || name == "" {
			continue
		}
		authority, err := sshca.Kept(play.Secrets, name)
		if err != nil {
			return a, fmt.Errorf("vm: %w", err)
		}
		a.authorities[name] = authority.PublicKey()
	}
	a.key, err = publicKey(p.Key, play.Inventory)
	return a, err
}

// publicKey returns the user's public key, given either inline or as a path.
func publicKey(given string, inv *inventory.Inventory) (string, error) {
	if given == "" {
		return "", nil
	}
	key, from := given, "key"
	if !strings.Contains(given, " ") {
		path := given
		if rest, home := strings.CutPrefix(given, "~/"); home {
			user, err := os.UserHomeDir()
			if err != nil {
				return "", fmt.Errorf("vm: key: %w", err)
			}
			path = filepath.Join(user, rest)
		} else if !filepath.IsAbs(path) {
			path = filepath.Join(inv.Dir(), path)
		}
		body, err := inv.ReadFile(path)
		if err != nil {
			return "", fmt.Errorf("vm: key: %w", err)
		}
		key, from = string(input.Text(body)), path
	}
	_, _, options, rest, err := ssh.ParseAuthorizedKey([]byte(key))
	if err != nil || len(options) > 0 || strings.TrimSpace(string(rest)) != "" {
		return "", fmt.Errorf("vm: %s: expected exactly one public key, such as ssh-ed25519 AAAA… user@host", from)
	}
	return strings.TrimSpace(key), nil
}

// authorized returns a machine's authorized_keys.
func (a access) authorized(host inventory.Host, machines []inventory.Host) []string {
	if a.key == "" || host.Connection.Authority != "" && !direct(host, machines) {
		return nil
	}
	return []string{a.key}
}

// direct reports whether a machine is reached without going through another
// machine.
func direct(host inventory.Host, machines []inventory.Host) bool {
	return !slices.ContainsFunc(machines, func(m inventory.Host) bool { return slices.Contains(host.Connection.Via, m.Name) })
}
