package hapx

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks/cib"
)

// watchBackends is the role that tells pacemaker whether a node reaches a backend server.
func (r Recipe) watchBackends() recipes.Role {
	if r.NoSupervision { // see [Recipe.watch]
		return recipes.RoleFunc(func(*recipes.Host) error { return nil })
	}
	return link.Backends{Check: backends.Watched(r.Proxy).Program()}
}

// backendScores moves the proxy off an isolated node, if another can run it. Pacemaker
// takes a negative sum for a ban, so all nodes get a score to subtract from. The ids
// start with prefix.
func (r Recipe) backendScores(prefix string) []cib.Location {
	score := func(name, score, attribute, value string) cib.Location {
		return cib.Location{
			ID: prefix + "backends-" + name, Score: score, Resource: r.Pacemaker.Proxy.ID, Attribute: attribute, Value: value,
		}
	}
	all := []cib.Location{score("base", "200000", "#kind", "cluster"), score("isolated", "-100000", link.BackendsAttribute, "isolated")}
	// This only guides a move that happens anyway, unless nothing else keeps the proxy in place.
	if r.Pacemaker.Stickiness != "0" {
		all = append(all, score("down", "-1", link.BackendsAttribute, "down"))
	}
	return all
}
