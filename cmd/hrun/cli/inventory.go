package cli

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

// inventoryFlags select the inventory and extra variables.
type inventoryFlags struct {
	files, extra []string
	vault        vaultFlags

	// recipeDirs have group_vars and host_vars that count like a playbook's. They override
	// those of the working directory.
	recipeDirs []string

	watch input.Watch // observes the files and programs that the inventory uses

	flags   *pflag.FlagSet    // all those of the command; may be nil
	project *project          // set by configure, or by a saved plan
	config  *inventory.Config // set by configure
}

func (f *inventoryFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.flags = fs
	fs.StringArrayVarP(&f.files, "inventory", "i", nil, "inventory `file` or directory, or host1,host2, (repeatable; default from ansible.cfg)")
	fs.StringArrayVarP(&f.extra, "extra-vars", "e", nil, "set variables on all hosts: `KEY=VALUE`, @FILE or JSON (repeatable; overrides the inventory). A dotted key, such as vm.provider, sets one entry of a mapping")
	f.vault.add(cmd)
}

// load reads the inventory, applies -e, and registers its secrets for masking.
func (f *inventoryFlags) load(ctx context.Context, p *Program) (*inventory.Inventory, error) {
	if err := f.configure(ctx, p); err != nil {
		return nil, err
	}
	defer f.tellConfig(p) // once the secrets are known
	if len(f.files) == 0 && p.Inventory == nil {
		return nil, usagef("missing inventory; specify one with -i")
	}
	source := p.source(f.files)
	from := inventory.Sources{
		Context:        input.WithWatch(ctx, f.watch),
		Prompt:         func(question string) (string, error) { return p.askPerson(ctx, question) },
		VaultPasswords: func() ([]inventory.Password, error) { return f.vaultPasswords(ctx, p) },
		Secret: func(name string) (string, error) {
			secret, err := source.Read(ctx, name)
			return secret.Reveal(), err
		},
		Warn: p.warn, Config: *f.config, PlayDirs: f.playDirs(), Extra: f.extra, User: f.given("user"),
	}
	inv, err := p.read(from, f.files)
	if err != nil {
		return nil, err
	}
	p.mask(secretsOf(inv))
	if len(f.extra) == 0 || !p.ownInventory(f.files) {
		return inv, nil
	}
	return inv.WithExtra(f.extra...)
}

// ownInventory reports whether the program's inventory is used: -i overrides it.
func (p *Program) ownInventory(files []string) bool { return p.Inventory != nil && len(files) == 0 }

func (p *Program) read(from inventory.Sources, files []string) (*inventory.Inventory, error) {
	if !p.ownInventory(files) {
		return from.Load(files...)
	}
	inv, err := p.Inventory(from.Context)
	if err != nil {
		return nil, err
	}
	return inv.For(inventory.Run{Context: from.Context, Secret: from.Secret}), nil
}

// source returns the secrets of runs, plans and certificates.
func (p *Program) source(inventories []string) secrets.Source {
	if p.Secrets != nil {
		return p.Secrets
	}
	return p.store(inventories)
}

// store returns the secret store next to the first inventory on disk, or the one in Dir.
// Secrets read from it are masked.
func (p *Program) store(inventories []string) *secrets.Store { return p.openStore(inventories, false) }

func (p *Program) openStore(inventories []string, dryRun bool) *secrets.Store {
	dir := directoryOf(inventories)
	if p.ownInventory(inventories) {
		dir = p.Dir
	}
	s := secrets.New(secrets.Beside(dir), dryRun)
	s.Identity, s.Person = cmp.Or(p.identity, s.Identity), p.person
	p.mask(s.Known)
	return s
}

// onDisk returns the first inventory that is a file or a directory, or "".
func onDisk(inventories []string) string {
	for _, path := range inventories {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// directoryOf returns the directory of the first inventory [onDisk], or "".
func directoryOf(inventories []string) string {
	path := onDisk(inventories)
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return filepath.Dir(path)
	}
	return path
}

// askPerson handles an inventory's prompt. It requires a terminal, because prompts come
// in no fixed order that piped input could rely on.
func (p *Program) askPerson(ctx context.Context, question string) (string, error) {
	if !p.onTerminal() {
		return "", errors.New("hrun cannot ask without a terminal: " + question)
	}
	answer, err := p.ask(ctx, strings.TrimRight(question, ": ")+": ")
	return string(answer), err
}

// askTerminal prompts for an identity's passphrase. Like age(1), it uses the terminal
// even if stdin is redirected.
func (p *Program) askTerminal(ctx context.Context, question string) (string, error) {
	if p.onTerminal() {
		return p.askPerson(ctx, question)
	}
	terminal, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", errors.New("hrun cannot ask without a terminal")
	}
	defer terminal.Close()
	answer, err := p.hidden(ctx, int(terminal.Fd()), question+": ")
	return string(answer), err
}
