package vrrp

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
)

// disarmed is the preflight role that refuses to remove a heartbeat that systemd waits for.
func (r Recipe) disarmed() recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if r.NoSupervision {
			h.Do(health.Look{
				Name:   "the supervision can be removed",
				Script: "! " + supervise.Armed + " || { echo 'an earlier hrun has told systemd to kill keepalived if its heartbeat ends'; exit 1; }",
				Remedy: "apply the recipe once without " + r.Variable() + ".no_supervision, and then with it",
			})
		}
		return nil
	})
}

// unsupervised adds the stage that removes the scripts that keepalived no longer tracks.
// Before its reload, a missing script would lower a node's priority.
func (r Recipe) unsupervised(p *recipes.Play, nodes []inventory.Host) {
	if !r.NoSupervision {
		return
	}
	p.Stage("former scripts", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(supervise.NoScripts())
		return nil
	}))
}
