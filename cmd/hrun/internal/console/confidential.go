package console

import (
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mask registers secrets to mask in all later output, except that of "secret get".
func (c *Console) Mask(secrets func() []sh.Secret) {
	secret.Follow(&c.secrets, secrets, sh.Secret.Reveal)
}

// Known returns every secret that is known so far.
func (c *Console) Known() []sh.Secret { return secret.Convert(c.secrets.All(), sh.NewSecret) }

// Masked returns the text without any secret that is known so far.
func (c *Console) Masked(text string) string { return c.secrets.Text(text) }

// SecretsOf returns a function that lists the inventory's secrets.
func SecretsOf(inv *inventory.Inventory) func() []sh.Secret {
	return func() (all []sh.Secret) {
		for _, password := range inv.Secrets() {
			all = append(all, sh.NewSecret(string(password)))
		}
		return all
	}
}
