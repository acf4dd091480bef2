package hapx

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// trust maps node names to the public keys of their SSH CAs.
func trust(trusted map[string]string) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if trusted[h.Name] == "" {
			return nil
		}
		return sshca.Trust{CA: trusted[h.Name]}.On(h)
	})
}

// trusted returns each node's SSH CA key, from the parameter or else from its
// connection.
func (r Recipe) trusted(p *recipes.Play, nodes []inventory.Host) (map[string]string, error) {
	given, err := publicKey(r.SSHCA, p.Inventory)
	if err != nil {
		return nil, err
	}
	all := map[string]string{}
	for _, n := range nodes {
		all[n.Name] = given
		if given == "" {
			all[n.Name], err = sshca.Trusted(p.Secrets, n.Connection)
		} else {
			err = locksOut(p.Secrets, n, given)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// locksOut fails if trusting only the given CAs would lock hrun out, which takes
// console access to repair.
func locksOut(secrets recipes.Secrets, n inventory.Host, given string) error {
	c := n.Connection
	password := c.Password != "" || slices.ContainsFunc(n.Vars.Names(), func(name string) bool {
		return slices.Contains([]string{"ansible_password", "ansible_ssh_password", "ansible_ssh_pass"}, name) // it may not be read yet
	})
	if secrets == nil || c.Authority == "" || len(c.KeyFiles) > 0 || password || c.Kind == inventory.Local {
		return nil
	}
	own, err := sshca.Kept(secrets, c.Authority)
	if err != nil {
		return err
	}
	if !strings.Contains(given, strings.TrimSpace(own.PublicKey())) {
		return fmt.Errorf("ssh_ca: node %s would lock out hrun, which logs in with the SSH CA %q: add its public key (hrun certificate --print-authority)", n.Name, c.Authority)
	}
	return nil
}

// publicKey returns a key given inline or as a path. An inline key starts with its
// type, such as ssh-ed25519, and a space.
func publicKey(given string, inv *inventory.Inventory) (string, error) {
	if given == "" || keyForm().MatchString(given) {
		return given, nil
	}
	if !filepath.IsAbs(given) {
		given = filepath.Join(inv.Dir(), given)
	}
	key, err := inv.ReadFile(given)
	if err != nil {
		return "", fmt.Errorf("ssh_ca: %w", err)
	}
	if len(bytes.TrimSpace(key)) == 0 {
		return "", fmt.Errorf("ssh_ca: %s is empty", given)
	}
	return string(input.Text(key)), nil
}

var keyForm = lazyregexp.New(`^\s*((ssh|ecdsa|sk)-[^\s/]+\s|-----BEGIN)`)
