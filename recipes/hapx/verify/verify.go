// Package verify checks the health of a hapx cluster. It is read-only.
//
// It first says whether the service is down or cannot fail over. It then checks for
// drift: any hapx task that would make a change fails. Last, it checks membership, the
// VIP, the cluster resources, haproxy's backend servers, and whether clients get a
// response.
//
// All findings are reported: a dead node does not hide problems on the others.
package verify

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
)

// Recipe checks a cluster built by hapx.Recipe. It takes the same parameters;
// Verify holds its own settings.
type Recipe struct{ hapx.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields.
func (r Recipe) WithDefaults() Recipe {
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// concern adds the stages that check one aspect of the cluster. The caller makes
// them read-only.
type concern func(p *recipes.Play, nodes []inventory.Host) error

// concerns lists the health checks in reporting order. Each has its own file.
func (r Recipe) concerns() []concern {
	return []concern{
		r.machines,
		r.links,
		r.cluster,
		r.fencing,
		r.arbiter,
		r.service,
	}
}

// Build adds the stages of hapx and of [Recipe.Health] as read-only stages.
func (r Recipe) Build(p *recipes.Play) error {
	return survey(p, r.availability, r.described, r.details)
}

// Health adds the read-only stages that check health, without those that check for
// drift. Other recipes use it between their own stages.
func (r Recipe) Health(p *recipes.Play) error { return survey(p, r.availability, r.details) }

// details adds the stages of all concerns.
func (r Recipe) details(p *recipes.Play) error {
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r = r.WithDefaults()
	for _, add := range r.concerns() {
		if err := add(p, nodes); err != nil {
			return err
		}
	}
	return nil
}

// survey makes the added stages read-only.
func survey(p *recipes.Play, adds ...func(*recipes.Play) error) error {
	from := len(p.Stages)
	for _, add := range adds {
		if err := add(p); err != nil {
			return err
		}
	}
	health.Survey(p.Stages[from:])
	return nil
}
