package flags

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/console"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/inventory"
)

// Inventory selects the inventory and extra variables.
type Inventory struct {
	Files, Extra []string
	vault        vaultFlags

	// RecipeDirs have group_vars and host_vars that count like a playbook's. They override
	// those of the working directory.
	RecipeDirs []string

	// Playbooks have group_vars and host_vars beside them. If the run has OnlyPlaybooks, it
	// needs no inventory, and does not read those of the working directory.
	Playbooks     []string
	OnlyPlaybooks bool

	Connection string // of the hosts that set none; may be empty

	Need varsplugins.Need // what the command uses variables for

	Watch input.Watch // observes the files and programs that the inventory uses

	flags   *pflag.FlagSet    // all those of the command; may be nil
	project *project          // set by Configure, or by a saved plan
	config  *inventory.Config // set by Configure
	answers passwords         // set by AskAsAnsible

	readVault func() ([]inventory.Password, error) // set by Load; reads them only once

	shared *handover.Ledger     // set by ShareSecrets
	loaded *inventory.Inventory // set by Load
}

// Register adds the flags to a command.
func (f *Inventory) Register(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.flags = fs
	fs.StringArrayVarP(&f.Files, "inventory", "i", nil, "inventory `file` or directory, or host1,host2, (repeatable; default from ansible.cfg)")
	fs.StringArrayVarP(&f.Extra, "extra-vars", "e", nil, "set variables on all hosts: `KEY=VALUE`, @FILE or JSON (repeatable; overrides the inventory). A dotted key, such as vm.provider, sets one entry of a mapping")
	f.vault.registerIn(fs)
}

// Load reads the inventory, applies -e, and registers its secrets for masking.
func (f *Inventory) Load(ctx context.Context, in *invocation.Invocation) (*inventory.Inventory, error) {
	if err := f.Configure(ctx, in); err != nil {
		return nil, err
	}
	defer f.printConfig(in) // once the secrets are known
	if len(f.Files) == 0 && in.Config.Inventory == nil && !f.OnlyPlaybooks {
		return nil, MissingInventory(in)
	}
	source := in.Secrets(f.Files)
	f.readVault = sync.OnceValues(func() ([]inventory.Password, error) { return f.vaultPasswords(ctx, in) })
	from := inventory.Sources{
		Context:        input.WithWatch(varsplugins.WithNeed(ctx, f.Need), f.Watch),
		Prompt:         func(question string) (string, error) { return in.AskVariable(ctx, question) },
		VaultPasswords: f.readVault,
		Secret: func(name string) (string, error) {
			return f.readSecret(ctx, source, name)
		},
		Warn: in.Warn, Config: *f.config, PlayDirs: f.playDirs(in), Extra: f.Extra, User: f.given("user"),
	}
	inv, err := read(in, from, f.Files)
	if err != nil {
		return nil, err
	}
	in.Mask(console.SecretsOf(inv))
	if len(f.Extra) > 0 && in.Config.OwnInventory(f.Files) {
		if inv, err = inv.WithExtra(f.Extra...); err != nil {
			return nil, err
		}
	}
	in.Accept(func(name warning.Name) bool { return warning.Accepted(name, roster.Hosts(inv)...) })
	f.loaded = inv
	return inv, nil
}

// MayPrompt reports whether a vault password may yet be read from standard input. The
// inventory must have been loaded.
func (f *Inventory) MayPrompt() bool {
	return slices.ContainsFunc(f.vaultIDs(), func(id vaultID) bool { return id.prompt })
}

// ReleaseStdin takes piped vault passwords out of standard input, so that the rest can go to
// hosts. They are otherwise read only when needed. The inventory must have been loaded.
func (f *Inventory) ReleaseStdin(in *invocation.Invocation) error {
	if !f.MayPrompt() || in.OnTerminal() {
		return nil
	}
	requested := f.vault.ask || len(f.vault.files)+len(f.vault.ids) > 0
	if f.config.AskVaultPass && !requested && !isDevice(in) { // the first line may be a password or data
		return cmderr.Usagef("ask_vault_pass is set, but standard input goes to the command; pass --vault-password-file, or --ask-vault-pass if the first line is the password")
	}
	_, _ = f.readVault() // an error is reported if a password is needed
	return nil
}

// isDevice reports whether standard input is a device, such as /dev/null.
func isDevice(in *invocation.Invocation) bool {
	file, ok := in.Stdin.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&fs.ModeDevice != 0
}

// MissingInventory returns the error of a command that needs hosts and has no inventory.
func MissingInventory(in *invocation.Invocation) error {
	if in.Config.Catalog.Compile { // so the program has the init command
		return cmderr.Usagef("missing inventory; specify one with -i, or create one with \"hrun init --example NAME\" (\"hrun init --help\" lists the examples)")
	}
	return cmderr.Usagef("missing inventory; specify one with -i")
}

func read(in *invocation.Invocation, from inventory.Sources, files []string) (*inventory.Inventory, error) {
	if !in.Config.OwnInventory(files) {
		return from.Load(files...)
	}
	inv, err := in.Config.Inventory(from.Context)
	if err != nil {
		return nil, err
	}
	return inv.For(inventory.Run{Context: from.Context, Secret: from.Secret}), nil
}

// Typed returns the flags that have been typed so far, for completion.
func Typed(cmd *cobra.Command) Inventory {
	values := func(flag string) []string {
		all, _ := cmd.Flags().GetStringArray(flag)
		return slices.Compact(all) // cobra parses the flags twice
	}
	return Inventory{Files: values("inventory"), Extra: values("extra-vars"), vault: vaultFlags{files: values("vault-password-file"), ids: values("vault-id")}}
}
