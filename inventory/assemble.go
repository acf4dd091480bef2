package inventory

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// assemble builds the inventory from the draft.
func (d *draft) assemble(dir string) (*Inventory, error) {
	d.env.Loading = true
	defer func() { d.env.Loading = false }()
	declared := d.declared()
	d.env.origin.groups = d.groups
	if d.faults.ErrorOrNil() == nil {
		d.faults = multierror.Append(d.faults, rankAll(d, declared))
	}
	if d.canceled() { // other errors may be due to the cancellation
		return nil, context.Cause(d.env.Context())
	}
	for _, x := range d.env.origin.extras { // of the inventory that this one replaces
		if err := x.apply(declared); err != nil {
			d.fault(err)
		}
	}
	if err := setExtra(declared, d.env.from.Extra, d.env); err != nil {
		d.fault(err)
	}
	d.refuseSettings(declared)
	inv, err := assemble(dir, d.tree(), declared, d.faults, d.env)
	if err == nil {
		inv.warnOfTypos(func(value.Place) bool { return true })
	}
	return inv, err
}

// assemble applies the hosts' variables and returns the inventory, or the given errors
// followed by any new ones.
func assemble(dir string, tree groupTree, declared []Host, faults *multierror.Error, env *environment) (*Inventory, error) {
	inv := &Inventory{dir: dir, tree: tree, declared: declared, byName: make(map[string]int, len(declared)), env: env, hook: env.hook()}
	inv.hosts = mapHosts(declared, func(h Host) Host {
		h.Groups = slices.Sorted(slices.Values(h.Groups))
		h.env = env
		return h
	})
	inv.ledger = decode.NewHook(&env.used.decoded, env.from.Warn)
	for i, h := range declared {
		if _, twice := inv.byName[h.Name]; h.Name == "" || twice {
			faults = multierror.Append(faults, fmt.Errorf("host name %q is empty or a duplicate", h.Name))
		}
		inv.byName[h.Name] = i
	}
	env.order = newAnsibleOrder(inv)
	ctx := env.Lifetime()
	for i := range inv.hosts {
		if ctx.Err() != nil {
			break
		}
		h := &inv.hosts[i]
		for name, v := range h.Vars {
			env.AddSealed(name, v.node)
		}
		if port := h.Connection.Port; port < 0 || port > 65535 {
			faults = multierror.Append(faults, fmt.Errorf("host %s: port %d is not between 1 and 65535", h.Name, port))
		}
		faults = multierror.Append(faults, connect(h)...)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if faults.ErrorOrNil() == nil {
		faults = multierror.Append(faults, inv.resolveVia()...)
	}
	if err := joinFaults(faults); err != nil {
		return nil, err
	}
	return inv, nil
}

// maxFaults limits how many errors are reported: a file that is not an inventory has
// one on every line.
const maxFaults = 30

// joinFaults formats errors one per line. It removes duplicates, which arise because a group
// variable is checked once per host.
func joinFaults(faults *multierror.Error) error {
	if faults.ErrorOrNil() == nil {
		return nil
	}
	once := &multierror.Error{ErrorFormat: onePerLine}
	seen := map[string]bool{}
	for _, err := range faults.Errors {
		if !seen[err.Error()] {
			seen[err.Error()] = true
			once.Errors = append(once.Errors, err)
		}
	}
	if more := len(once.Errors) - maxFaults; more > 1 {
		once.Errors = append(once.Errors[:maxFaults:maxFaults], fmt.Errorf("%d more errors; check that each of these files is an inventory", more))
	}
	return once
}

func onePerLine(all []error) string { return strings.TrimSpace(errors.Join(all...).Error()) }
