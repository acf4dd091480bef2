package vm

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Down destroys what [Recipe] created, using the same provider: processes,
// networks, the machines with their data (even those no longer in the
// inventory), and their host keys on the control node. It keeps the secrets
// and, unless Purge is set, the image and packages.
type Down struct{ Parameters }

// WithDefaults returns the recipe with defaults for all unset parameters.
func (d Down) WithDefaults() Down {
	d.Parameters = d.withDefaults()
	return d
}

// Build adds two stages: one on the hypervisor, and one on the control node.
func (d Down) Build(p *recipes.Play) error {
	parameters := d.withDefaults()
	if err := parameters.check(); err != nil {
		return err
	}
	if parameters.Provider == isExisting {
		return nil
	}
	hypervisor, err := hypervisorOf(p.Inventory)
	if err != nil {
		return err
	}
	machines, err := p.Inventory.Group("machines")
	var empty *inventory.EmptyGroupError
	if err != nil && !errors.As(err, &empty) {
		return err
	}
	name, known := parameters.owner(p, hypervisor)
	if !known {
		return nil
	}
	provider, ok := providers()[name]
	if !ok {
		return fmt.Errorf("vm: lab %s was created by the unknown provider %q; known providers: %s", parameters.Lab, name, names())
	}
	gone := p.Stage("no machines", []inventory.Host{hypervisor}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(provider.Remove(parameters.empty(), parameters.Purge)...)
		return nil
	}))
	gone.Confirm = parameters.loss(machines)
	parameters.forget(p, machines)
	return nil
}

// loss describes what is destroyed, which may be more than the inventory lists.
func (p Parameters) loss(machines []inventory.Host) string {
	loss := fmt.Sprintf("removes all machines of lab %s with their data", p.Lab)
	if len(machines) == 0 {
		return loss
	}
	called := make([]string, len(machines))
	for i, m := range machines {
		called[i] = m.Name
	}
	return fmt.Sprintf("%s: %s, and any others in the lab", loss, strings.Join(called, ", "))
}
