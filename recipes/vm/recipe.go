package vm

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// Recipe creates the hosts of the group "machines" on the single host of the
// group "hypervisors", and waits until cloud-init has finished on them. It
// starts stopped machines. If a machine's settings have changed, it fails
// rather than lose data. Machines that were removed from the inventory are
// kept. Adding a machine changes no other, except that its bastion learns its name.
//
// All keys come from the secret store: each machine's host key, which is
// recorded on the control node before the first connection, and the SSH CA that
// it trusts, which is the secret named by hrun_ssh_ca.
type Recipe struct{ Parameters }

// WithDefaults returns the recipe with defaults for all unset parameters.
func (r Recipe) WithDefaults() Recipe {
	r.Parameters = r.withDefaults()
	return r
}

// Build adds the stages that create the machines on the hypervisor, record
// their host keys on the control node and their names on the bastions, and
// wait for their first boot.
func (r Recipe) Build(p *recipes.Play) error {
	parameters := r.withDefaults()
	if err := parameters.check(); err != nil {
		return err
	}
	machines, err := p.Inventory.Group("machines")
	if err != nil {
		return err
	}
	particular, err := parameters.particulars(machines)
	if err != nil {
		return err
	}
	var instances map[string]string
	if parameters.Provider != isExisting {
		if instances, err = parameters.make(p, machines, particular); err != nil || instances == nil {
			return err
		}
	}
	parameters.firstBoot(p, machines, particular, instances)
	return nil
}

// make adds the stages that create the machines, and returns the known instance
// IDs. Until the hypervisor has been queried for an existing lab, it does
// nothing and returns nil.
func (p Parameters) make(play *recipes.Play, machines []inventory.Host, particular map[string]Machine) (instances map[string]string, err error) {
	host, err := hypervisorOf(play.Inventory)
	if err != nil {
		return nil, err
	}
	if err := p.checkMachines(machines, particular, host); err != nil {
		return nil, err
	}
	name, known := p.maker(play, host)
	if !known {
		return nil, nil
	}
	provider, ok := providers()[name]
	if !ok {
		return nil, fmt.Errorf("vm: unknown provider %q; use one of %s", name, names())
	}
	if name == isVirtualBox {
		play.Warn("%s", warning.ExperimentalProvider.Label("the virtualbox provider is experimental: it has not been tested with a real VirtualBox"))
	}
	keys, err := p.access(play, machines, particular)
	if err != nil {
		return nil, err
	}
	s := seeder{Parameters: p, machines: machines, particular: particular, access: keys, from: play.Inventory, vlans: provider.OwnKernel()}
	l, err := p.describe(machines, particular, host.Name, s, name)
	if err != nil {
		return nil, err
	}
	p.warnOfSudo(play, machines, particular)
	made := play.Stage("machines", []inventory.Host{host}, role(l, provider, name))
	made.Creates = machines
	p.record(play, machines, keys)
	s.resolveOnBastions(play)
	instances = map[string]string{}
	for _, m := range l.Machines {
		// A generated seed's ID depends on which machines the lab had at the time. The
		// host key already shows that such a machine has read its seed.
		if m.Given {
			instances[m.Name] = m.Seed.Instance()
		}
	}
	return instances, nil
}

// role starts all machines before it waits for any, so that they boot in
// parallel.
func role(l lab.Lab, provider lab.Provider, name string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		prepare, claim := provider.Prepare(l), hypervisor.Claim{Lab: l.Name, Dir: l.Dir(), Provider: name}
		h.Do(prepare[0], hypervisor.Unclaimed{Claim: claim})
		if given := l.Given(); len(given) > 0 && provider.OwnKernel() {
			h.Do(cloudinit.Schema{Seeds: given}) // uses the hypervisor's cloud-init, since the image's is inside a disk file
		}
		network := max(1, len(prepare)-1) // claim the lab before creating anything that [Down] must find
		h.Do(prepare[1:network]...)
		h.Do(claim)
		h.Do(prepare[network:]...)
		for _, m := range l.Machines {
			h.Do(provider.Machine(l, m)...)
		}
		for _, m := range l.Machines {
			if !m.Off {
				h.Do(provider.Ready(l, m)...)
			}
		}
		return nil
	}
}

// hypervisorOf returns the host that runs the machines.
func hypervisorOf(inv *inventory.Inventory) (inventory.Host, error) {
	hosts, err := inv.Group("hypervisors")
	var empty *inventory.EmptyGroupError
	switch {
	case errors.As(err, &empty):
		return inventory.Host{}, fmt.Errorf("vm: %w; add the host that creates the machines, or set vm.provider to existing if they already exist", err)
	case err != nil:
		return inventory.Host{}, err
	case len(hosts) != 1:
		called := make([]string, len(hosts))
		for i, h := range hosts {
			called[i] = h.Name
		}
		return inventory.Host{}, fmt.Errorf("vm: the group hypervisors has %s; it must have one host", strings.Join(called, ", "))
	}
	return hosts[0], nil
}
