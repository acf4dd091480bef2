package vm

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
)

// firstBoot adds the stage that connects to each machine and waits until
// cloud-init has finished, including any reboot. It checks the instance ID, if
// known.
func (p Parameters) firstBoot(play *recipes.Play, machines []inventory.Host, particular map[string]Machine, instances map[string]string) {
	var on []inventory.Host
	for _, m := range machines {
		if particular[m.Name].starts() {
			on = append(on, m)
		}
	}
	if len(on) == 0 {
		return
	}
	booted := play.Stage("first boot", on, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(cloudinit.Finished{Instance: instances[h.Name]})
		return nil
	}))
	booted.Unreachable = recipes.AwaitBoot(p.Boot)
}
