package flags

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/inventory"
)

// Vault supplies the passwords of "hrun vault".
type Vault struct {
	StdinTaken bool // it holds data, so prompts use the terminal

	from           Inventory // for its vault flags and ansible.cfg
	chosen         string
	newFile, newID string
}

// VaultKey is a vault password with its vault ID.
type VaultKey struct {
	Label    string
	Password inventory.Password
}

// Register adds the flags to a command and its subcommands.
func (v *Vault) Register(cmd *cobra.Command) {
	fs := cmd.PersistentFlags()
	v.from.vault.registerIn(fs)
	fs.Lookup("ask-vault-pass").Usage = "prompt for the password"
	fs.StringVar(&v.chosen, "encrypt-vault-id", "", "encrypt with the password that has this `label`, if there are several (default: vault_encrypt_identity in ansible.cfg)")
}

// RegisterNew adds the flags that [Vault.NewKey] reads.
func (v *Vault) RegisterNew(cmd *cobra.Command) {
	cmd.Flags().StringVar(&v.newFile, "new-vault-password-file", "", "rekey: the `file` with the new password, or a program that prints it (default: prompt)")
	cmd.Flags().StringVar(&v.newID, "new-vault-id", "", "rekey: the new password as `LABEL@SOURCE`")
	cmd.MarkFlagsMutuallyExclusive("new-vault-password-file", "new-vault-id")
}

// Chosen reports whether --encrypt-vault-id is given.
func (v *Vault) Chosen() bool { return v.chosen != "" }

// sources returns those of the flags and the configuration, or else a prompt.
func (v *Vault) sources(ctx context.Context, in *invocation.Invocation) ([]vaultID, error) {
	if err := v.from.Configure(ctx, in); err != nil {
		return nil, err
	}
	if all := v.from.vaultIDs(); all != nil {
		return all, nil
	}
	return []vaultID{{prompt: true}}, nil
}

func (v *Vault) label(id vaultID) string {
	return cmp.Or(id.label, v.from.config.VaultLabel, "default")
}

// Keys returns all passwords that can be read, to decrypt with.
func (v *Vault) Keys(ctx context.Context, in *invocation.Invocation) (keys []VaultKey, err error) {
	ids, err := v.sources(ctx, in)
	if err != nil {
		return nil, err
	}
	passwords, err := v.from.readVaultIDs(ctx, in, ids, v.ask(in))
	for _, password := range passwords {
		keys = append(keys, VaultKey{Password: password})
	}
	return keys, err
}

// Key returns the password to encrypt with: the chosen one, or else the only one of the
// command line, or else the only one. It never falls back on another, which would lock the
// user's team out.
func (v *Vault) Key(ctx context.Context, in *invocation.Invocation) (VaultKey, error) {
	ids, err := v.sources(ctx, in)
	if err != nil {
		return VaultKey{}, err
	}
	chosen := v.chosen
	for _, s := range v.from.config.Settings {
		if s.Name == "vault_encrypt_identity" {
			chosen = cmp.Or(chosen, s.Value)
		}
	}
	var labels []string
	var candidates []vaultID
	for _, id := range ids {
		labels = append(labels, v.label(id))
		if v.label(id) == chosen || chosen == "" && id.configured == ids[0].configured {
			candidates = append(candidates, id)
		}
	}
	candidates = slices.Compact(candidates)
	switch {
	case len(candidates) == 0:
		return VaultKey{}, cmderr.Usagef("no vault password has the label %q, only: %s; add --vault-id %s@SOURCE, or choose one with --encrypt-vault-id", chosen, strings.Join(labels, ", "), chosen)
	case len(candidates) > 1 && chosen == "":
		return VaultKey{}, cmderr.Usagef("there are several vault passwords (%s); choose one with --encrypt-vault-id", strings.Join(labels, ", "))
	}
	return v.readNew(ctx, in, candidates[0])
}

// NewKey returns the password that rekey changes to. Call [Vault.Keys] first.
func (v *Vault) NewKey(ctx context.Context, in *invocation.Invocation) (VaultKey, error) {
	id := vaultID{prompt: true}
	switch {
	case v.newFile != "":
		id = vaultID{source: v.newFile}
	case v.newID != "":
		id = parseVaultID(v.newID)
	case v.Chosen():
		return v.Key(ctx, in)
	}
	id.label = cmp.Or(id.label, v.chosen)
	if v.Chosen() && id.label != v.chosen {
		return VaultKey{}, cmderr.Usagef("--encrypt-vault-id and --new-vault-id have different labels")
	}
	return v.readNew(ctx, in, id)
}

// readNew reads a password to encrypt with. A prompt asks twice.
func (v *Vault) readNew(ctx context.Context, in *invocation.Invocation, id vaultID) (VaultKey, error) {
	label, ask := v.label(id), v.ask(in)
	if strings.ContainsFunc(label, func(r rune) bool { return r == ';' || unicode.IsControl(r) }) || label != strings.TrimSpace(label) {
		return VaultKey{}, cmderr.Usagef("the vault ID %q cannot be part of a vault's header", label)
	}
	passwords, err := id.passwords(ctx, label, in.Stderr, func(ctx context.Context, question string) (inventory.Password, error) {
		first, err := ask(ctx, "new "+question)
		if err != nil {
			return "", err
		}
		if strings.TrimSpace(string(first)) == "" {
			return "", errors.New("it is empty")
		}
		second, err := ask(ctx, "confirm new "+question)
		if err == nil && first != second {
			err = errors.New("the two do not match")
		}
		return first, err
	})
	if err != nil {
		return VaultKey{}, fmt.Errorf("vault password: %w", err)
	}
	return VaultKey{label, passwords[0]}, nil
}

func (v *Vault) ask(in *invocation.Invocation) asker {
	if !v.StdinTaken {
		return in.AskPassword
	}
	return func(ctx context.Context, question string) (inventory.Password, error) {
		answer, err := in.AskPassphrase(ctx, strings.TrimSuffix(question, ": "))
		return inventory.Password(answer), err
	}
}

// IsSource reports whether a password comes from the file. Call it after reading them.
func (v *Vault) IsSource(file fs.FileInfo) bool {
	ids := append(v.from.vaultIDs(), vaultID{source: v.newFile}, parseVaultID(v.newID))
	return slices.ContainsFunc(ids, func(id vaultID) bool {
		path, _ := expandHome(id.source)
		info, err := os.Stat(path)
		return !id.prompt && err == nil && os.SameFile(info, file)
	})
}
