package availability

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
)

// cluster is what all nodes together have said.
type cluster struct {
	Check
	views       []view   // of the nodes that have the service configured
	best        view     // of the partition that serves, or is the most likely to
	versions    []view   // of the nodes that have pacemaker
	unreachable []string // nodes that could not be asked
}

func (c Check) assemble(answers []recipes.Answer) cluster {
	cl := cluster{Check: c}
	for _, a := range answers {
		if a.Err != nil {
			cl.unreachable = append(cl.unreachable, a.Host)
			continue
		}
		v := parse(a.Host, a.Printed)
		if v.has("features") {
			cl.versions = append(cl.versions, v)
		}
		if v.has("vip") {
			cl.views = append(cl.views, v)
		}
	}
	rank := func(v view) (n int) {
		for _, good := range []bool{v.answers(), v.has("held"), !v.blocked()} {
			n *= 2
			if good {
				n++
			}
		}
		return n
	}
	if len(cl.views) > 0 {
		cl.best = slices.MaxFunc(cl.views, func(a, b view) int { return cmp.Compare(rank(a), rank(b)) })
	}
	return cl
}

func (c cluster) some(is func(view) bool) bool { return slices.ContainsFunc(c.views, is) }

func (c cluster) up() bool {
	return c.some(func(v view) bool { return v.has("held") && v.has("proxy") && !c.unlinked(v) })
}

// unlinked reports whether a node has told pacemaker that the main VIP's interface is down.
// It keeps the service if no other node can take it.
func (c cluster) unlinked(v view) bool {
	return slices.ContainsFunc(v.Bans, func(b crmmon.Ban) bool { return b.Node == v.host && c.own(b.Resource) && forLink(b) })
}

// holders returns the nodes that have the VIP on an interface.
func (c cluster) holders() (names []string) {
	for _, v := range c.views {
		if v.has("held") {
			names = append(names, v.host)
		}
	}
	return names
}

// splitBrain reports whether several nodes hold the VIP, and one of them has left the cluster.
// Any node's word counts: the pacemaker of one whose corosync hangs still reports all as online.
func (c cluster) splitBrain() bool {
	holders := c.holders()
	return len(holders) > 1 && c.some(func(v view) bool {
		return v.answers() && slices.ContainsFunc(holders, func(name string) bool { return !v.online(name) })
	})
}

// elsewhere reports whether the VIP is on a machine that could not be asked.
func (c cluster) elsewhere() bool {
	return !c.some(func(v view) bool { return v.has("held") }) && len(c.unreachable) > 0 &&
		c.some(func(v view) bool { return v.has("taken") || slices.ContainsFunc(c.unreachable, v.online) })
}

func (c cluster) headline() string {
	switch {
	case c.up():
		return "the service cannot fail over"
	case c.elsewhere():
		return "the service may be down, and cannot fail over"
	}
	return "the service is down"
}

func (c cluster) apply() string { return "apply the recipe hapx" + c.instance + " to this cluster" }

func (c cluster) run(command string) string { return "on " + c.best.host + ", run: " + command }

// release returns the step that lets pacemaker start resources again. It must not give
// the VIP a second holder, so a node that has it outside the cluster comes first.
func (c cluster) release(command string) string {
	for _, v := range c.views {
		if v.has("held") && !c.best.online(v.host) {
			return v.host + " has the VIP but is not in the cluster, so first, on " + v.host + ", run: systemctl start corosync pacemaker"
		}
	}
	switch who := strings.Join(c.unreachable, " and "); {
	case c.elsewhere():
		return "power off " + who + " first, and then, " + c.run(command)
	case len(c.unreachable) == 1:
		return "if " + who + " stays off, " + c.run(command)
	case len(c.unreachable) > 1:
		return "if " + who + " stay off, " + c.run(command)
	}
	return c.run(command)
}

// report returns the main reason why the service is down or cannot fail over.
func (c cluster) report() (faults health.Faults) {
	if len(c.views) == 0 {
		return nil // nothing is reachable or set up, as other checks say
	}
	if f, stuck := c.stuck(); stuck {
		return health.Faults{f}
	}
	const ifSplit = "if the cluster is split, follow that finding; otherwise "
	overrides, spare := c.overrides(), c.spare()
	stranded := slices.IndexFunc(c.views, func(v view) bool { return v.has("held") && !v.answers() })
	stuckOnLink := slices.IndexFunc(c.views, func(v view) bool { return v.has("held") && c.unlinked(v) })
	switch {
	case c.some(view.interrupted):
		faults.Add(c.headline()+": an unfinished change has left maintenance mode on", c.apply()+", which finishes the change")
	case len(overrides) > 0 && (!spare || !c.up()):
		faults.Add(c.headline()+": "+overrides[0].What, overrides[0].Remedy)
	case stranded >= 0:
		headline := c.headline()
		if c.best.answers() && c.best.has("held") {
			headline = "two nodes hold the VIP"
		}
		faults.Add(headline+": "+c.views[stranded].host+" has "+c.best.facts["vip"]+", but its corosync or pacemaker does not answer", c.apply())
	case !c.up() && !c.elsewhere() && len(c.unreachable) > 0 && c.linksDown():
		faults.Add("the service is down: the interface of a VIP is down on "+strings.Join(c.best.Online(), " and ")+", and "+c.missing(),
			"bring "+strings.Join(c.unreachable, " and ")+" back, or repair the link; with fencing, a node that loses its link may have powered off its peer")
	case !c.up() && stuckOnLink >= 0:
		faults.Add("the service is down: the interface of a VIP is down on "+c.views[stuckOnLink].host+", and no other node has taken over", "repair the link")
	case !c.up() && !c.elsewhere() && c.some(func(v view) bool { return v.has("held") }):
		faults.Add("the service is down: haproxy does not run on the node with "+c.best.facts["vip"], c.apply())
	case !c.up() && !c.elsewhere():
		faults.Add("the service is down: no node holds "+c.best.facts["vip"], "the findings below give the cause; if there is none, "+c.apply())
	case c.splitBrain():
		faults.Add("more than one node holds the VIP (split-brain): "+strings.Join(c.holders(), " and ")+" have "+c.best.facts["vip"], ifSplit+c.apply())
	case !spare && len(c.unreachable) > 0:
		faults.Add(c.headline()+": "+c.missing(), "bring "+strings.Join(c.unreachable, " and ")+" back")
	case !spare && len(c.bans()) > 0:
		b := c.bans()[0]
		why := "the constraint " + b.ID + " keeps " + b.Resource + " off " + b.Node
		if forLink(b) {
			why = "the interface of a VIP is down on " + b.Node
		}
		faults.Add(c.headline()+": "+why, "")
	case len(c.rejected()) > 0:
		if !spare {
			faults.Add(c.headline()+": no other node is online", "")
		}
	case !spare:
		faults.Add(c.headline()+": no other node is online", ifSplit+c.apply())
	default:
		return c.cutOff()
	}
	return append(faults, c.rejected()...)
}

// beforeChange returns what a run should know before it changes the cluster.
func (c cluster) beforeChange() (warnings []string, faults health.Faults) {
	if f, stuck := c.stuck(); stuck {
		// Starting a stopped node, or repairing the quorum device or the fencing, may do it.
		if c.some(view.interrupted) || c.best.blocked() && !c.best.flag("Qdevice") && !c.some(func(v view) bool { return !v.answers() }) {
			return nil, health.Faults{f}
		}
		warnings = append(warnings, "when this run began, "+f.What+". If the run does not restore it, "+f.Remedy)
	} else if c.some(view.interrupted) && !c.up() {
		warnings = append(warnings, "when this run began, the service was down, and an unfinished change had left maintenance mode on. If the run does not restore it, "+c.release(maintenance.Off))
	}
	for i, o := range c.overrides() {
		if i == 0 && !c.spare() {
			o.What = c.headline() + ": " + o.What
		}
		warnings = append(warnings, o.What+". This run keeps it that way; to end it, "+o.Remedy)
	}
	return warnings, nil
}

func (c cluster) missing() string {
	if len(c.unreachable) == 1 {
		return c.unreachable[0] + " is unreachable"
	}
	return strings.Join(c.unreachable, " and ") + " are unreachable"
}

// stuck reports a state that needs either the unreachable nodes, or someone who knows
// that they are off.
func (c cluster) stuck() (health.Fault, bool) {
	var causes, commands []string
	if c.best.blocked() && (c.best.interrupted() || !c.up() && !c.elsewhere()) {
		causes, commands = append(causes, "the remaining nodes have no quorum"), append(commands, ForceQuorum(c.best.facts))
	}
	if c.best.interrupted() {
		causes, commands = append(causes, "an unfinished change has left maintenance mode on"), append(commands, maintenance.Off)
	}
	for _, n := range c.best.Nodes {
		if n.Unclean && slices.Contains(c.unreachable, n.Name) && (c.best.interrupted() || !c.up()) {
			causes, commands = append(causes, n.Name+" has not been fenced"), append(commands, "stonith_admin --confirm "+n.Name)
		}
	}
	if len(causes) == 0 || len(c.unreachable) == 0 {
		return health.Fault{}, false
	}
	if c.elsewhere() {
		causes = append(causes, c.best.facts["vip"]+" is still in use there")
	}
	return health.Fault{
		What:   fmt.Sprintf("%s: %s; %s", c.headline(), c.missing(), strings.Join(causes, "; ")),
		Remedy: fmt.Sprintf("bring %s back and apply again; or, %s", strings.Join(c.unreachable, " and "), c.release(strings.Join(commands, " && "))),
	}, true
}

// spare reports whether pacemaker could move the service to another node.
func (c cluster) spare() bool {
	able := 0
	for _, n := range c.best.Nodes {
		if c.able(n.Name) {
			able++
		}
	}
	for _, r := range c.best.Resources.Primitives {
		if c.own(r.ID) && !r.Managed {
			return false
		}
	}
	return able > 1 && !c.best.Options.Maintenance
}

// able reports whether pacemaker may run the service on a node.
func (c cluster) able(name string) bool {
	return slices.ContainsFunc(c.best.Nodes, func(n crmmon.Node) bool { return n.Name == name && n.Online && !n.Standby && !n.Maintenance }) &&
		!slices.ContainsFunc(c.bans(), func(b crmmon.Ban) bool { return b.Node == name })
}

func (c cluster) own(resource string) bool { return resource == c.VIP.Resource || resource == c.proxy }

// bans returns the constraints that keep the service off a node, or make it useless there.
func (c cluster) bans() []crmmon.Ban {
	return slices.DeleteFunc(slices.Clone(c.best.Bans), func(b crmmon.Ban) bool { return !b.Absolute() && !forLink(b) || !c.own(b.Resource) })
}

// forLink reports whether a ban is due to an interface that is down.
func forLink(b crmmon.Ban) bool { return strings.Contains(b.ID, "-link-") }

// linksDown reports whether that is so on all online nodes.
func (c cluster) linksDown() bool {
	online := c.best.Online()
	return len(online) > 0 && !slices.ContainsFunc(online, func(name string) bool {
		return !slices.ContainsFunc(c.bans(), func(b crmmon.Ban) bool { return b.Node == name && forLink(b) })
	})
}

// overrides returns what someone has set to keep pacemaker from moving the service.
func (c cluster) overrides() (all health.Faults) {
	v := c.best
	maintained := v.Options.Maintenance
	if maintained && !v.interrupted() {
		all.Add("an administrator has turned maintenance mode on", c.release(maintenance.Off))
	}
	for _, n := range v.Nodes {
		maintained = maintained || n.Maintenance
		if !c.stays(n.Name) {
			continue
		}
		switch {
		case v.has("upgrading "+n.Name) && c.Upgrades:
		case n.Standby && v.has("upgrading "+n.Name):
			all.Add("an unfinished upgrade has left "+n.Name+" in standby", "apply the recipe hapx/upgrade"+c.instance+" again")
		case n.Standby:
			all.Add(n.Name+" is in standby", c.run("crm_standby --delete --node "+n.Name))
		}
		if n.Maintenance {
			all.Add(n.Name+" is in maintenance", c.run("crm_attribute --name maintenance --delete --node "+n.Name))
		}
	}
	for _, r := range v.Resources.Primitives {
		if !r.Managed && !maintained && c.own(r.ID) {
			all.Add(r.ID+" is unmanaged", c.run("crm_resource --meta --delete-parameter is-managed --resource "+r.ID+" && crm_resource --meta --delete-parameter maintenance --resource "+r.ID))
		}
	}
	for _, b := range c.bans() {
		if strings.HasPrefix(b.ID, "cli-") && c.stays(b.Node) {
			all.Add(b.Resource+" is banned from "+b.Node, c.run("crm_resource --clear --resource "+b.Resource))
		}
	}
	return all
}

func (c cluster) stays(name string) bool {
	for _, n := range c.nodes {
		if n.Name == name {
			return true
		}
	}
	return false
}
