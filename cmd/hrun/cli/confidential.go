package cli

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// mask has what a function returns masked from now on, in all that is printed
// but for the result of "secret get".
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

// secretsOf returns a function that lists what the inventory knows to be secret.
func secretsOf(inv *inventory.Inventory) func() []sh.Secret {
	return func() (all []sh.Secret) {
		for _, password := range inv.Secrets() {
			all = append(all, sh.NewSecret(string(password)))
		}
		return all
	}
}
