package flags

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ConfigFile returns the path of the ansible.cfg that Configure has read, or "".
func (f *Inventory) ConfigFile() string { return f.config.File }

// AskAsAnsible asks for all passwords now, in the order and the words of ansible-playbook,
// which programs wait for. As there, the inventory's passwords win. Call Configure first.
func (f *Inventory) AskAsAnsible(ctx context.Context, in *invocation.Invocation, c *Connection, connects bool) (err error) {
	read := in.AskPassword
	if isDevice(in) { // no answers are piped in
		read = in.AskPasswordOnTerminal
	}
	ask := func(question string) (password inventory.Password) {
		if err == nil {
			password, err = read(ctx, question)
			in.Mask(func() []sh.Secret { return []sh.Secret{sh.NewSecret(string(password))} })
		}
		return password
	}
	wanted, become := c.withDefaults(f.config), "BECOME password: "
	if connects && wanted.askPass {
		f.answers.login, become = ask("SSH password: "), "BECOME password[defaults to SSH password]: "
		f.config.LoginPasswordFile = ""
	}
	if connects && wanted.askBecomePass {
		f.answers.become, f.config.BecomePasswordFile = cmp.Or(ask(become), f.answers.login), ""
	}
	c.askPass, c.askBecomePass, f.config.AskPass, f.config.AskBecomePass = false, false, false, false
	f.vault.answers = map[vaultID]inventory.Password{}
	for _, id := range f.vaultIDs() {
		switch {
		case id.source == "prompt":
			f.vault.answers[id] = ask("Vault password (" + cmp.Or(id.label, f.config.VaultLabel, "default") + "): ")
		case id.prompt:
			f.vault.answers[id] = ask("Vault password: ")
		}
	}
	return err
}
