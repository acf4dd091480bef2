package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report/human"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// options reads the inventory, and turns the flags that all runs share into options.
func (p *Program) options(ctx context.Context, from *inventoryFlags, f *connectionFlags) (*inventory.Inventory, runner.Options, error) {
	inv, err := from.load(ctx, p)
	if err != nil {
		return nil, runner.Options{}, err
	}
	f = f.withDefaults(from.config)
	if inv, err = from.withPasswordFiles(ctx, p, inv, f); err != nil {
		return nil, runner.Options{}, err
	}
	inv, find, err := f.override(ctx, p, inv)
	return inv, runner.Options{
		Secrets: p.source(from.files), Conceal: p.known(), Warn: p.warner(from.files),
		SSHConfig: f.sshConfig, Bastion: find, Actor: p.asking(), Forks: int(f.forks), DialTimeout: f.dialTimeout(), CommandLine: true,
	}, err
}

// configured lets the program adjust the options.
func (p *Program) configured(o runner.Options) runner.Options {
	if p.Configure != nil {
		p.Configure(&o)
	}
	return o
}

func (p *Program) client(inv *inventory.Inventory, o runner.Options) *runner.Client {
	return runner.New(inv, p.configured(o))
}

// warner prints the client's warnings. The one about a new SSH CA comes last, so that it
// does not scroll away.
func (p *Program) warner(inventories []string) func(error) {
	return func(warning error) {
		if !is[*runner.UnencryptedCAError](warning) {
			p.warn(warning.Error())
			return
		}
		command := "hrun secret recipients add age1..."
		if !p.ownInventory(inventories) {
			command += " -i " + sh.Quote(cmp.Or(onDisk(inventories), "."))
		}
		p.last = append(p.last, func() {
			p.warn(fmt.Sprintf("%v. To encrypt it: %s (hrun secret keygen prints the age1...)", warning, command))
		})
	}
}

func (p *Program) warn(warning string) {
	p.printError("warning: " + human.Clean(p.renamed(p.masked(warning))))
}

// inFlags rewords the client's errors that name its options.
func inFlags(err error) error {
	if e, ok := errors.AsType[*runner.ConsentError](err); ok {
		return usagef("this run %s; hrun cannot ask for confirmation without a terminal: to confirm, add --yes", e.Losses[0])
	}
	if e, ok := errors.AsType[*runner.NoHostError](err); ok {
		return &NoHostError{Limit: e.Limit, Hosts: e.Hosts}
	}
	return err
}
