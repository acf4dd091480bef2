package cli

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// secretFlags locate the secret store.
type secretFlags struct{ files []string }

func (p *Program) secret() *cobra.Command {
	var f secretFlags
	root := &cobra.Command{
		Use:   "secret COMMAND -i INVENTORY",
		Short: "Manage the secrets of an inventory",
		Long: `Manage the secrets that recipes use and that inventories reference with
{secret: NAME}. They are stored in .hrun/secrets, next to the inventory. To
encrypt new and existing secrets with age, so that you can commit them:

  hrun secret keygen                                 # once per person
  hrun secret recipients add age1... -i hosts.yaml   # the key that it printed

Secrets are decrypted with the identity in ~/.config/hrun/age.key. To use
another, set HRUN_AGE_IDENTITY to an identity file, an OpenSSH private key
file, or the identity itself (AGE-SECRET-KEY-...). hrun prompts for a
passphrase if it needs one.

"rotate" changes a secret's value, which the next run deploys. "reencrypt"
and "recipients" only change who can read the files. Do not rotate an SSH CA
key, because hosts would trust only the old one; add a CA with a new name.`,
		Example: `  hrun secret list -i hosts.yaml
  hrun secret set smtp-password -i hosts.yaml   # prompts, or reads stdin
  hrun secret get smtp-password -i hosts.yaml
  hrun secret rotate smtp-password -i hosts.yaml`,
		Args: func(cmd *cobra.Command, args []string) error { return knownCommand(cmd, args) },
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.PersistentFlags().StringArrayVarP(&f.files, "inventory", "i", nil, "inventory `file` or directory whose secrets to manage (if repeated, the first)")
	add := func(use, short string, args cobra.PositionalArgs, do func(context.Context, *secrets.Store, []string) error) *cobra.Command {
		cmd := &cobra.Command{Use: use, Short: short, Args: args, ValidArgsFunction: cobra.NoFileCompletions}
		cmd.RunE = p.do(func(ctx context.Context, args []string) error {
			store, err := f.store(ctx, p)
			if err != nil {
				return err
			}
			return do(ctx, store, args)
		})
		return cmd
	}
	name := atLeastOne("missing secret name; \"hrun secret list\" lists them")
	one := cobra.MatchAll(name, cobra.MaximumNArgs(1))
	recipients := add("recipients", "List or change who can decrypt the secrets", cobra.NoArgs, p.printRecipients)
	recipients.AddCommand(
		add("add RECIPIENT...", "Add recipients: age1... or a quoted OpenSSH public key", atLeastOne("missing recipient"), p.addRecipients),
		add("remove RECIPIENT...", "Remove recipients; old copies stay readable, so rotate afterwards", atLeastOne("missing recipient"), p.removeRecipients),
	)
	root.AddCommand(
		add("list", "List the names of the secrets", cobra.NoArgs, p.listSecrets),
		add("get NAME", "Print a secret's exact value", one, p.getSecret),
		add("set NAME", "Store a secret from a hidden prompt, or verbatim from stdin", one, p.setSecret),
		add("edit NAME", "Edit a secret with $VISUAL or $EDITOR", one, p.editSecret),
		add("rotate NAME...", "Replace secrets with random values of the same size", name, p.rotateSecrets),
		recipients,
		add("reencrypt", "Re-encrypt all secrets after editing the recipients file", cobra.NoArgs, p.reencrypt),
		p.keygen(),
	)
	return root
}

// store returns the inventory's secret store. It does not load the inventory, which may
// depend on those secrets.
func (f *secretFlags) store(ctx context.Context, p *Program) (*secrets.Store, error) {
	if len(f.files) == 0 {
		var configured inventoryFlags
		if err := configured.configure(ctx, p); err != nil {
			return nil, err
		}
		f.files = configured.files
	}
	switch {
	case p.Secrets != nil:
		return nil, usagef("%s has its own source of secrets, which this command does not manage", p.name())
	case p.ownInventory(f.files):
		return p.store(nil), nil
	case len(f.files) == 0:
		return nil, usagef("missing inventory; specify one with -i")
	}
	if _, err := os.Stat(f.files[0]); err != nil {
		return nil, fmt.Errorf("inventory: %w", err)
	}
	return p.store(f.files), nil
}

func (p *Program) listSecrets(_ context.Context, store *secrets.Store, _ []string) error {
	entries, err := store.List()
	if err != nil {
		return err
	}
	for _, e := range entries {
		note := ""
		if !e.Encrypted {
			note = "  (not encrypted)"
		}
		if _, err := fmt.Fprintln(p.Stdout, e.Name+note); err != nil {
			return err
		}
	}
	return nil
}

func (p *Program) rotateSecrets(_ context.Context, store *secrets.Store, names []string) error {
	for _, name := range names {
		if err := store.Rotate(name); err != nil {
			return err
		}
		if err := p.note("secret %q has a new value; the next run deploys it", name); err != nil {
			return err
		}
	}
	return nil
}

func (p *Program) printRecipients(_ context.Context, store *secrets.Store, _ []string) error {
	all, err := store.Recipients()
	if err != nil {
		return err
	}
	if all == nil {
		return p.note("no recipients: secrets are not encrypted; see hrun secret --help")
	}
	for _, r := range all {
		if _, err := fmt.Fprintln(p.Stdout, r); err != nil {
			return err
		}
	}
	return nil
}

func (p *Program) addRecipients(_ context.Context, store *secrets.Store, added []string) error {
	return store.AddRecipients(added...)
}

func (p *Program) removeRecipients(_ context.Context, store *secrets.Store, removed []string) error {
	return store.RemoveRecipients(removed...)
}

func (p *Program) reencrypt(_ context.Context, store *secrets.Store, _ []string) error {
	return store.Reencrypt()
}

// note prints a message to stderr.
func (p *Program) note(format string, args ...any) error {
	_, err := fmt.Fprintf(p.Stderr, "%s: %s\n", p.name(), human.Clean(p.renamed(fmt.Sprintf(format, args...))))
	return err
}
