// Package flags has the flags that several commands share, and turns them into an inventory
// and the options of a run.
package flags

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Options reads the inventory, and turns the flags that all runs share into options.
func Options(ctx context.Context, in *invocation.Invocation, from *Inventory, f *Connection) (*inventory.Inventory, runner.Options, error) {
	inv, err := from.Load(ctx, in)
	if err != nil {
		return nil, runner.Options{}, err
	}
	f = f.withDefaults(from.config)
	f.playbooks = len(from.Playbooks) > 0
	if inv, err = from.withPasswordFiles(ctx, in, inv, f); err != nil {
		return nil, runner.Options{}, err
	}
	inv, find, err := f.override(ctx, in, inv)
	return inv, runner.Options{
		Secrets: in.Secrets(from.Files), Conceal: in.Known(), Warn: warningPrinter(in, from.Files),
		SSHConfig: f.sshConfig, Bastion: find, Actor: in.Actor(), Forks: int(f.forks), DialTimeout: f.dialTimeout(), CommandLine: true,
		SSHPrompt: in.SSHPrompt(), SSHNotice: in.SSHNotice,
	}, err
}

// warningPrinter prints the client's warnings. The one about a new SSH CA comes last, so that it
// does not scroll away.
func warningPrinter(in *invocation.Invocation, inventories []string) func(error) {
	return func(risk error) {
		if !cmderr.Is[*runner.UnencryptedCAError](risk) {
			in.Warn(warning.SSHSetup.Fallback(risk.Error()))
			return
		}
		command := "hrun secret recipients add age1..."
		if !in.Config.OwnInventory(inventories) {
			command += " -i " + sh.Quote(cmp.Or(paths.FirstExisting(inventories), "."))
		}
		in.Defer(func() {
			in.Warn(warning.UnencryptedCA.Labelf("%v. To encrypt it, create a key with \"hrun secret keygen\", then run: %s", risk, command))
		})
	}
}
