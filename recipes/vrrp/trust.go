package vrrp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// trust is the role that configures the sshd of a node for its SSH CA.
func (r Recipe) trust(p *recipes.Play) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if h.Connection.Authority == "" {
			return nil
		}
		if !r.TrustCA {
			for _, name := range []string{sshca.Groups, sshca.Revoked} {
				if slices.Contains(h.Vars.Names(), name) {
					p.Warn("%s", warning.UnusedCASetting.Labelf("vrrp does not apply %s to its nodes unless you set %s.trust_ca", name, r.Variable()))
				}
			}
			return nil
		}
		keys, err := sshca.Trusted(p.Secrets, h.Connection)
		if err != nil {
			return err
		}
		return sshca.Trust{CA: keys}.On(h)
	})
}
