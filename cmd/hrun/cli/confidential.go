package cli

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// mask registers secrets to mask in all later output, except that of "secret get".
func (p *Program) mask(secrets func() []sh.Secret) { p.secrets = append(p.secrets, secrets) }

// known returns every secret that is known so far.
func (p *Program) known() []sh.Secret {
	var all []sh.Secret
	for _, secrets := range p.secrets {
		all = append(all, secrets()...)
	}
	return all
}

// masked returns the text without any secret that is known so far.
func (p *Program) masked(text string) string { return runner.Mask(text, p.known()...) }

// secretsOf returns a function that lists the inventory's secrets.
func secretsOf(inv *inventory.Inventory) func() []sh.Secret {
	return func() (all []sh.Secret) {
		for _, password := range inv.Secrets() {
			all = append(all, sh.NewSecret(string(password)))
		}
		return all
	}
}
