package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
)

// resources adds the stage that configures the VIP and haproxy in pacemaker.
func (r Recipe) resources(p *recipes.Play, nodes []inventory.Host) error {
	service, err := r.service().Configuration()
	if err != nil {
		return err
	}
	p.StageOnce("resources", nodes, pacemaker.Resources{Nodes: names(nodes), Forgotten: r.Removed, Configuration: service})
	return nil
}
