package flags

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
)

// vaultFlags supply ansible-vault passwords.
type vaultFlags struct {
	files, ids []string
	ask        bool
	answers    map[vaultID]inventory.Password // to prompts that have been shown
}

func (f *vaultFlags) registerIn(fs *pflag.FlagSet) {
	fs.StringArrayVar(&f.files, "vault-password-file", nil, "ansible-vault password `file`, or a program that prints the password (repeatable; adds to those of ansible.cfg and $ANSIBLE_VAULT_PASSWORD_FILE)")
	fs.StringArrayVar(&f.ids, "vault-id", nil, "ansible-vault password as `LABEL@SOURCE`, where SOURCE is a file, a program or prompt (repeatable)")
	fs.BoolVar(&f.ask, "ask-vault-pass", false, "prompt for the ansible-vault password if it is needed")
}

// vaultID is the source of a vault password.
type vaultID struct {
	label, source string
	prompt        bool
	configured    bool // not on the command line
}

func parseVaultID(id string) vaultID {
	label, source, labeled := strings.Cut(id, "@")
	if !labeled {
		label, source = "", id
	}
	return vaultID{label: label, source: source, prompt: source == "prompt" || source == "prompt_ask_vault_pass"}
}

// vaultIDs returns the sources of the flags, then those of the configuration. That prompts
// only if there are no flags, so that a script can replace a person.
func (f *Inventory) vaultIDs() (all []vaultID) {
	for _, file := range f.vault.files {
		all = append(all, vaultID{source: file})
	}
	for _, id := range f.vault.ids {
		all = append(all, parseVaultID(id))
	}
	if f.vault.ask || f.config.AskVaultPass && all == nil {
		all = append(all, vaultID{prompt: true})
	}
	for _, written := range f.config.VaultIDs {
		id := parseVaultID(written)
		id.configured = true
		all = append(all, id)
	}
	return all
}

// vaultPasswords returns the passwords that can be read. As in Ansible, the others cause a
// warning, since people often have only some of a project's passwords.
func (f *Inventory) vaultPasswords(ctx context.Context, in *invocation.Invocation) ([]inventory.Password, error) {
	return f.readVaultIDs(ctx, in, f.vaultIDs(), in.AskPassword)
}

// asker prompts for a password.
type asker func(ctx context.Context, question string) (inventory.Password, error)

func (f *Inventory) readVaultIDs(ctx context.Context, in *invocation.Invocation, ids []vaultID, ask asker) ([]inventory.Password, error) {
	var all []inventory.Password
	var errs []error
	for _, id := range ids {
		ask := ask
		if answer, asked := f.vault.answers[id]; asked {
			ask = func(context.Context, string) (inventory.Password, error) { return answer, nil }
		}
		readCtx := ctx
		if id.configured && f.config.File != "" { // it may have changed since a plan was saved
			readCtx = input.WithWatch(ctx, f.Watch)
		}
		found, err := id.passwords(readCtx, cmp.Or(id.label, f.config.VaultLabel, "default"), in.Stderr, ask)
		all = append(all, found...)
		if err != nil {
			errs = append(errs, fmt.Errorf("vault password: %w", err))
		}
	}
	if all == nil || ctx.Err() != nil {
		return nil, cmp.Or(errors.Join(errs...), context.Cause(ctx))
	}
	for _, err := range errs {
		in.Warn(err.Error())
	}
	return all, nil
}

// passwords returns the password exactly as ansible-vault reads it, which is the one to
// encrypt with. If that has a byte-order mark or surrounding whitespace, the one without follows.
func (id vaultID) passwords(ctx context.Context, label string, stderr io.Writer, ask asker) ([]inventory.Password, error) {
	const space = " \t\n\r\v\f"
	if id.prompt {
		question := "vault password: "
		if id.label != "" {
			question = fmt.Sprintf("vault password (%s): ", id.label)
		}
		password, err := ask(ctx, question)
		if err != nil {
			return nil, err
		}
		return slices.Compact([]inventory.Password{inventory.Password(strings.Trim(string(password), space)), password}), nil
	}
	var args []string
	if strings.HasSuffix(strings.TrimSuffix(id.source, filepath.Ext(id.source)), "-client") { // Ansible's convention for keyring scripts
		args = []string{"--vault-id", label}
		stderr = nil // Ansible shows theirs only after a failure
	}
	text, ran, err := readPasswordFile(ctx, id.source, stderr, args...)
	if err != nil {
		return nil, err
	}
	password := strings.TrimSpace(string(input.Value(text)))
	if password == "" {
		return nil, fmt.Errorf("%s is empty", id.source)
	}
	exact := strings.Trim(string(text), space)
	if ran {
		exact = strings.Trim(string(text), "\r\n")
	}
	return slices.Compact([]inventory.Password{inventory.Password(exact), inventory.Password(password)}), nil
}
