package hapx

import (
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/preflight"
)

// Build adds the stages: read-only preflight checks, the nodes, and the cluster
// resources. Removed nodes leave in extra stages after preflight.
func (r Recipe) Build(p *recipes.Play) error {
	p.RefuseUndo()
	binding.WarnOfUnbound(p.Context(), p.Inventory, "hapx", r, func(w string) { p.Warn("%s", w) })
	nodes, removed, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r.Pacemaker.Majority = r.majority(len(nodes))
	r = r.WithDefaults()
	if err := r.check(p, nodes); err != nil {
		return err
	}
	r.warnOfEarlyDefaults(p)
	if r.AuthKey.IsZero() {
		r.AuthKey, err = r.authkey(p.Secrets)
		if err != nil {
			return err
		}
	}
	trusted, err := r.trusted(p, nodes)
	if err != nil {
		return err
	}
	r.Pacemaker.Nodes = names(nodes)
	names := names(nodes)
	rolling := r.rolling(names)
	member := r.member(p.Inventory, rolling)
	if err := member.Validate(); err != nil {
		return err
	}
	r.warn(p, names)
	available := availability.Of(nodes, r.VIP.Addr(), r.Pacemaker, r.Proxy, r.Instance)
	from := len(p.Stages)
	r.awake(p, nodes)
	available.Before(p)
	first := len(p.Stages)
	r.preflight(p, nodes, removed, member)
	r.watchdog(p, nodes, available.VIP)
	r.leave(p, names, removed)
	if err := r.arbiter(p, nodes); err != nil {
		return err
	}
	p.Stage("nodes", nodes, haproxy.RHEL{}, r.node(nodes), r.watch(), trust(trusted), r.apart(member), r.withoutArbiter(),
		member, r.proxyRole(nodes), pacemaker.Manager{Rolling: rolling},
		r.guard(), r.alerts(), r.watchBackends(), link.Kept{NICs: link.Of(r.VIPs())}, pacemaker.Fencers(r.Pacemaker.Fencing))
	r.resume(p, nodes)
	r.rollback(nodes).Stage(p)
	if err := r.resources(p, nodes); err != nil {
		return err
	}
	r.relay(p, nodes)
	if err := r.endpoint(p); err != nil {
		return err
	}
	if err := r.device(p, nodes, member); err != nil {
		return err
	}
	r.serving(p, nodes, removed)
	r.vote(p, nodes)
	preflight.Packages(p.Stages[first:])
	r.successor(nodes, removed, member, trust(trusted)).Precede(p, from)
	return nil
}
