package manager

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Retirement takes a cluster off its nodes. It goes by what the nodes have, because the
// inventory may already describe the cluster's successor.
//
// A node that the other manager claims keeps haproxy and its addresses, so a repeated
// run cannot harm that successor. A node that left the cluster long ago keeps haproxy too.
type Retirement struct {
	Manager        Manager
	Nodes, Removed []inventory.Host // the removed ones may be off
	VIPs           []vip.Address
	Resource       string // pacemaker's id of the main VIP
}

// Build adds the stages. Each needs all nodes to have finished the previous one: corosync
// must outlast every pacemaker, or the others would fence its node.
//
// The manager stays enabled until the VIPs are gone, so that [Sole] refuses a node that
// is half retired. Its configuration goes last, because it tells a resumed run what to do.
func (r Retirement) Build(p *recipes.Play) error {
	p.RefuseUndo()
	all := slices.Concat(r.Nodes, r.Removed)
	check := func(name string, hosts []inventory.Host) *recipes.Stage {
		s := p.StageReadOnly(name, hosts, recipes.RoleFunc(r.check))
		s.MaxFail, s.Tags = recipes.Hosts(0), []string{recipes.Always}
		return s
	}
	check("preflight of the retirement", r.Nodes).Unreachable = recipes.FailUnreachable()
	if len(r.Removed) > 0 {
		check("preflight of the removed nodes", r.Removed).Unreachable = recipes.SkipUnreachable()
	}
	var names []string
	for _, n := range all {
		names = append(names, n.Name)
	}
	stop := p.Stage("stop", all, recipes.RoleFunc(r.stop))
	stop.MaxFail = recipes.Hosts(0)
	stop.Confirm = fmt.Sprintf("stops the service of the %s cluster on %s for good", r.Manager.recipe(), strings.Join(names, ", "))
	retire := p.Stage("retire", all, recipes.RoleFunc(r.retire))
	retire.MaxFail = recipes.Hosts(0)
	retire.Confirm = fmt.Sprintf("releases the VIPs and deletes the configuration of %s", r.Manager)
	return nil
}

// check refuses to take anything down that is not hrun's.
func (r Retirement) check(h *recipes.Host) error {
	h.Do(health.Look{
		Name:   "hrun has set up " + string(r.Manager),
		Script: r.Manager.claim(r.VIPs, "exit") + `[ "$claim" != other ] || { echo 'its configuration was not written by hrun'; exit 1; }`,
		Remedy: r.Manager.dismiss(),
	})
	if r.Manager == Pacemaker {
		h.Do(health.Look{
			Name: "pacemaker runs nothing else",
			Script: r.Manager.ours() + " && [ -e " + maintenance.CIB + ` ] || exit 0
others=$(` + sh.Cmd("awk", "-v", "main="+r.Resource, otherResources, maintenance.CIB) + `) || exit 2
[ -z "$others" ] || { echo "the cluster has other resources, which would stop too:" $others; exit 1; }`,
			Remedy: "delete them first with crm configure delete or pcs resource delete; if one is the main VIP, set pacemaker.address.id",
		})
	}
	return nil
}

// otherResources is an awk program for pacemaker's XML, which has one element on a line.
const otherResources = `$1 == "<primitive" && !/ class="stonith"| type="haproxy"/ && match($0, / id="[^"]*/) {
	id = substr($0, RSTART + 5, RLENGTH - 5)
	if (id != main && id !~ /^hrun-/) print id
}`

// stop ends the helpers first, because they may start a daemon again.
func (r Retirement) stop(h *recipes.Host) error {
	h.Do(sweep{Name: string(r.Manager) + " is stopped", Stops: r.Manager, Removed: has(r.Removed, h.Name), List: r.survey() + sh.Lines(
		each("running", r.Manager.footprint().helpers()),
		when("ours", each("running", []string{string(r.Manager)})),
	)})
	return nil
}

func (r Retirement) retire(h *recipes.Host) error {
	own, shared := r.Manager.footprint(), sharedFootprint()
	daemons := append([]string{string(r.Manager)}, own.daemons...)
	proxied := "found"
	if has(r.Removed, h.Name) {
		proxied = "ours"
	}
	h.Do(
		sweep{Name: "the service is stopped", List: r.survey() + sh.Lines(
			when("ours", each("running", own.daemons)),
			when("alone", each("running", shared.helpers()), when(proxied, each("running", shared.daemons), "unmanaged")),
		)},
		leftover.Gone{Own: h.Address.Addr(), History: r.survey() + `[ -n "$alone" ] || exit 0` + "\n" + r.history()},
		sweep{Name: "nothing is left of " + r.Manager.recipe(), List: r.survey() + sh.Lines(
			when("alone", each("enabled", shared.helpers()), when(proxied, each("enabled", shared.daemons)), each("present", shared.paths())),
			when("ours", each("enabled", daemons), each("present", own.data), each("filled", own.emptied)),
			each("failed", own.helpers()), // as is a check that was stopped midway
			each("enabled", own.helpers()),
			each("present", own.paths()),
			when("found", "echo reload"),
			when("ours", each("present", []string{r.Manager.config()})),
			when("alone", "[ ! -e "+firewallRules+" ] || echo firewall"),
		)},
	)
	return nil
}

// survey defines the functions of a [sweep], and sets these variables if they apply:
//
//	ours   hrun has set the manager up
//	found  that, or the recipe has left a file
//	alone  that, and the other manager does not claim the node
func (r Retirement) survey() sh.Script {
	return listing() + `ours= found= alone= cluster=
if ` + r.Manager.ours() + `; then
	ours=yes
	cluster=$(sed -n 's/^[[:space:]]*cluster_name: *//p' ` + sh.Word(r.Manager.config()) + `) || exit
fi
found=$ours$(` + each("present", r.Manager.footprint().paths()) + `)
` + r.Manager.rival().claim(r.VIPs, "exit") + `[ -n "$claim" ] || alone=$found
`
}

// history lists the current VIPs as former ones; see [leftover.Gone].
func (r Retirement) history() sh.Script {
	if r.Manager == Keepalived {
		return leftover.Keepalived(true)
	}
	return "places=$(\n" + leftover.Pacemaker("hrun-vip-", r.Resource) + "\n) || exit\n" + `printf '%s\n' "$places" | sed 's/^is /was /'`
}

// each calls a function of [listing]. The shell expands the patterns.
func each(function string, patterns []string) sh.Script {
	return sh.Script(function + " " + strings.Join(patterns, " "))
}

func when(variable string, lines ...sh.Script) sh.Script {
	return `if [ -n "$` + sh.Script(variable) + `" ]; then` + "\n" + sh.Lines(lines...) + "\nfi"
}
