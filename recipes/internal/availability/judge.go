package availability

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/health"
	"github.com/hrun-dev/hrun/recipes/internal/maintenance"
)

// cluster is what all nodes together have said.
type cluster struct {
	Check
	views       []view   // of the nodes that have the service configured
	best        view     // of the partition that serves, or is the most likely to
	unreachable []string // nodes that could not be asked
}

func (c Check) assemble(answers []recipes.Answer) cluster {
	cl := cluster{Check: c}
	for _, a := range answers {
		if a.Err != nil {
			cl.unreachable = append(cl.unreachable, a.Host)
		} else if v := parse(a.Host, a.Printed); v.has("vip") {
			cl.views = append(cl.views, v)
		}
	}
	rank := func(v view) (n int) {
		for _, good := range []bool{v.answers(), v.has("held"), !v.blocked()} {
			if n *= 2; good {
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
	return c.some(func(v view) bool { return v.has("held") && v.has("proxy") })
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

// report returns the main reason why the service is down or cannot fail over.
func (c cluster) report() (faults health.Faults) {
	if len(c.views) == 0 {
		return nil // nothing is reachable or set up, as other checks say
	}
	if f, stuck := c.stuck(); stuck {
		return health.Faults{f}
	}
	overrides, spare := c.overrides(), c.spare()
	switch {
	case c.some(view.interrupted):
		faults.Add(c.headline()+": an unfinished change has left maintenance mode on", c.apply()+", which finishes the change")
	case len(overrides) > 0 && (!spare || !c.up()):
		faults.Add(c.headline()+": "+overrides[0].What, overrides[0].Remedy)
	case !c.up() && !c.elsewhere() && c.some(func(v view) bool { return v.has("held") }):
		faults.Add("the service is down: haproxy does not run on the node with "+c.best.facts["vip"], c.apply())
	case !c.up() && !c.elsewhere():
		faults.Add("the service is down: no node holds "+c.best.facts["vip"], "the findings below give the cause; if there is none, "+c.apply())
	case !spare && len(c.unreachable) > 0:
		faults.Add(c.headline()+": "+c.missing(), "bring "+strings.Join(c.unreachable, " and ")+" back")
	case !spare:
		faults.Add(c.headline()+": no other node is online", "if the cluster is split, follow that finding; otherwise "+c.apply())
	}
	return faults
}

// beforeChange returns what a run should know before it changes the cluster.
func (c cluster) beforeChange() (warnings []string, faults health.Faults) {
	if f, stuck := c.stuck(); stuck {
		// Starting a stopped node or repairing the quorum device may restore quorum.
		if c.some(view.interrupted) || !c.best.flag("Qdevice") && !c.some(func(v view) bool { return !v.answers() }) {
			return nil, health.Faults{f}
		}
		warnings = append(warnings, "when this run began, "+f.What+". If the run does not restore it, "+f.Remedy)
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
	if len(causes) == 0 || len(c.unreachable) == 0 {
		return health.Fault{}, false
	}
	who := strings.Join(c.unreachable, " and ")
	condition := "if " + who + " stays off"
	if len(c.unreachable) > 1 {
		condition = "if " + who + " stay off"
	}
	if c.elsewhere() {
		causes = append(causes, c.best.facts["vip"]+" is still in use there")
		condition = "otherwise power off " + who + " first, and then"
	}
	return health.Fault{
		What:   fmt.Sprintf("%s: %s; %s", c.headline(), c.missing(), strings.Join(causes, "; ")),
		Remedy: fmt.Sprintf("bring %s back and apply again; %s, %s", who, condition, c.run(strings.Join(commands, " && "))),
	}, true
}

// spare reports whether pacemaker could move the service to another node.
func (c cluster) spare() bool {
	able := 0
	for _, n := range c.best.Nodes {
		if n.Online && !n.Standby && !n.Maintenance && !c.banned(n.Name) {
			able++
		}
	}
	for _, r := range c.best.Resources {
		if c.own(r.ID) && !r.Managed {
			return false
		}
	}
	return able > 1 && !c.best.Options.Maintenance
}

func (c cluster) own(resource string) bool { return resource == c.VIP.Resource || resource == c.proxy }

func (c cluster) banned(node string) bool {
	for _, b := range c.best.Bans {
		if b.Node == node && c.own(b.Resource) {
			return true
		}
	}
	return false
}

// overrides returns what someone has set to keep pacemaker from moving the service.
func (c cluster) overrides() (all health.Faults) {
	v := c.best
	maintained := v.Options.Maintenance
	if maintained && !v.interrupted() {
		all.Add("an administrator has turned maintenance mode on", c.run(maintenance.Off))
	}
	for _, n := range v.Nodes {
		maintained = maintained || n.Maintenance
		if !c.stays(n.Name) {
			continue
		}
		switch {
		case n.Standby && v.has("upgrading "+n.Name):
			all.Add("an unfinished upgrade has left "+n.Name+" in standby", "apply the recipe hapx/upgrade"+c.instance+" again")
		case n.Standby:
			all.Add(n.Name+" is in standby", c.run("crm_standby --delete --node "+n.Name))
		}
		if n.Maintenance {
			all.Add(n.Name+" is in maintenance", c.run("crm_attribute --name maintenance --delete --node "+n.Name))
		}
	}
	for _, r := range v.Resources {
		if !r.Managed && !maintained && c.own(r.ID) {
			all.Add(r.ID+" is unmanaged", c.run("crm_resource --meta --delete-parameter is-managed --resource "+r.ID+" && crm_resource --meta --delete-parameter maintenance --resource "+r.ID))
		}
	}
	for _, b := range v.Bans {
		if strings.HasPrefix(b.ID, "cli-") && c.own(b.Resource) && c.stays(b.Node) {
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
