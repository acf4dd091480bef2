package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/inventory"
)

// vaultFlags supply ansible-vault passwords.
type vaultFlags struct {
	files []string
	ask   bool
}

func (f *vaultFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringArrayVar(&f.files, "vault-password-file", nil, "ansible-vault password `file`, or a program that prints the password (repeatable; default $ANSIBLE_VAULT_PASSWORD_FILE, or from ansible.cfg)")
	fs.BoolVar(&f.ask, "ask-vault-pass", false, "prompt for the ansible-vault password if it is needed")
}

// vaultPasswords returns the passwords that the flags or else the configuration name.
func (f *inventoryFlags) vaultPasswords(ctx context.Context, p *Program) ([]inventory.Password, error) {
	if len(f.vault.files) > 0 || f.vault.ask {
		return f.vault.passwords(ctx, p)
	}
	if f.config.File != "" { // it may have changed since a plan was saved
		ctx = input.WithWatch(ctx, f.watch)
	}
	configured := vaultFlags{f.config.VaultPasswordFiles, f.config.AskVaultPass}
	return configured.passwords(ctx, p)
}

// passwords returns the passwords that the flags name.
func (f *vaultFlags) passwords(ctx context.Context, p *Program) ([]inventory.Password, error) {
	var all []inventory.Password
	for _, file := range f.files {
		password, err := vaultPassword(ctx, file)
		if err != nil {
			return nil, fmt.Errorf("vault password: %w", err)
		}
		all = append(all, password)
	}
	if f.ask {
		password, err := p.ask(ctx, "vault password: ")
		if err != nil {
			return nil, err
		}
		all = append(all, password)
	}
	return all, nil
}

// vaultPassword reads a password file or, like ansible-vault, runs it if it is
// executable. Surrounding whitespace is trimmed.
func vaultPassword(ctx context.Context, file string) (inventory.Password, error) {
	if rest, ok := strings.CutPrefix(file, "~/"); ok {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		file = filepath.Join(home, rest)
	}
	info, err := os.Stat(file)
	if err != nil {
		return "", err
	}
	var text []byte
	if info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
		if file, err = filepath.Abs(file); err != nil {
			return "", err
		}
		program := input.Program{Args: []string{file}, Limit: input.Secret, Time: input.Patience}
		if text, err = program.Output(ctx); err != nil {
			return "", fmt.Errorf("running the executable %s: %w", file, err)
		}
	} else if text, err = input.File(ctx, file, input.Secret); err != nil {
		return "", err
	}
	password := strings.TrimSpace(string(text))
	if password == "" {
		return "", fmt.Errorf("%s is empty", file)
	}
	return inventory.Password(password), nil
}
