package inventory

import (
	"context"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// Sources configures how to read values that an inventory references but does not
// contain:
//
//	ansible_become_password: {env: SUDO_PASSWORD}
//	ansible_become_password: {file: ~/sudo-password}
//	ansible_become_password: {command: [pass, show, sudo]}
//	ansible_become_password: {prompt: "sudo password"}
//	ansible_become_password: {secret: sudo-password}
//	ansible_become_password: !vault |
//	  $ANSIBLE_VAULT;1.1;AES256
//	  …
//
// A source is allowed for any scalar recipe parameter and for connection passwords. It
// is read when it is decoded, or by [Host.WithPasswords], so secrets can be rotated
// while a program runs. Commands and secrets are read once per run, and prompts are
// shown once, however many hosts share them. An empty value is an error. All values are
// masked in output; see [Inventory.Secrets].
//
// Paths are relative to the inventory's directory. Commands run there, without stdin and
// with a one-minute timeout. One trailing newline is removed from command output and
// from single-line files.
//
// The zero value reads the environment, files and commands.
type Sources struct {
	// Context cancels running commands, which then fail with its cause. It may be nil.
	Context context.Context

	// Prompt reads a value from the user, without echo. It may be nil.
	Prompt func(question string) (string, error)

	// Secret resolves {secret: NAME}. It may be nil.
	Secret func(name string) (string, error)

	// Warn receives warnings about likely mistakes and differences from Ansible. Each starts
	// with a file and line, and ends with the name of its kind in brackets. It may be nil.
	Warn func(warning string)

	// VaultPasswords returns the ansible-vault passwords. It is called once, on first use,
	// and may be nil.
	VaultPasswords func() ([]Password, error)

	// PlayDirs stand for the directory of a playbook, weakest first. [Sources.Load] reads
	// their group_vars and host_vars, which override those next to the inventory, unless
	// the directory is world-writable. Lookups start there, or else in the working directory.
	PlayDirs []string

	// Config supplies defaults from ansible.cfg; see [Sources.ReadConfig].
	Config Config

	// Extra holds assignments as for [Inventory.WithExtra]. Here they apply before the
	// templates of connection variables are first evaluated, and inventory plugins get them.
	Extra []string

	// User is the login user from a command line. Templates see it as ansible_user if the
	// inventory sets none. It does not change any connection, and may be empty.
	User string
}

func (s Sources) warn(name warning.Name, at value.Place, format string, args ...any) {
	if s.Warn != nil {
		s.Warn(name.Label(at.Errorf(format, args...).Error()))
	}
}

// Load reads inventories as the function [Load] does, with values from these
// sources.
func (s Sources) Load(paths ...string) (*Inventory, error) {
	d := newDraft()
	d.env = newEnvironment(s)
	d.script.TimeHint = "; to allow more, set HRUN_INVENTORY_TIMEOUT, for example to 5m"
	return d.load(paths)
}

// Secrets returns the values to mask: connection passwords, and everything decrypted or
// read from a source so far. That includes all values in ansible-vault files, except
// booleans and connection variables other than passwords. The list grows as this
// inventory, or one derived from it, reads values.
func (inv *Inventory) Secrets() []Password { return inv.env.secrets() }

// SecretsOf returns a function that lists the current [Inventory.Secrets] of the hosts'
// inventories. New ones come last. Its lists share their memory.
func SecretsOf(hosts ...Host) func() []Password {
	envs := environmentsOf(hosts)
	var mu sync.Mutex
	var all []Password
	listed := make([]int, len(envs))
	return func() []Password {
		mu.Lock()
		defer mu.Unlock()
		for i, env := range envs {
			added := env.Secrets.All()[listed[i]:]
			all, listed[i] = append(all, convert[Password](added)...), listed[i]+len(added)
		}
		return slices.Clip(all)
	}
}

// EndRun clears the command output and secrets that the hosts' inventories cache for one
// run. The runner calls it.
func EndRun(hosts ...Host) {
	for _, env := range environmentsOf(hosts) {
		env.Expire()
	}
}

func environmentsOf(hosts []Host) (envs []*environment) {
	for _, h := range hosts {
		if h.env != nil && !slices.Contains(envs, h.env) {
			envs = append(envs, h.env)
		}
	}
	return envs
}
