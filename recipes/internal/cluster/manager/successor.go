package manager

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/preflight"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Successor is a cluster that a run builds after a [Retirement].
type Successor struct {
	Sole
	Members  []inventory.Host // Nodes without the removed ones
	Firewall firewall.Parameters

	// Fit returns the preflight's roles that do not depend on the manager, given all hosts
	// that may hold the VIPs.
	Fit func(holders []inventory.Host) []recipes.Role

	// Prepare are the roles that can fail, and that do not disturb the old cluster. They run
	// once the packages are installed.
	Prepare []recipes.Role
}

// Precede turns the play into a [move], if it has a stage that stops another cluster. All that
// can be done while that cluster serves comes before the stop. Call it last in Build; the recipe's own stages start at from.
//
// The trials run twice: first with the programs that the nodes have, so that check mode
// shows their errors, and again once all are installed.
func (s Successor) Precede(p *recipes.Play, from int) {
	stop, holders := -1, slices.Clone(s.Nodes)
	moving := move{Nodes: slices.Clone(s.Members), Backup: backup{New: s.Manager, NewVIPs: s.VIPs}}
	s.retiring = map[Manager][]string{}
	for i, stage := range slices.Backward(p.Stages[:from]) {
		for _, h := range stage.Hosts {
			stopping, found := stops(h)
			if !found {
				continue
			}
			stop = i
			moving.Backup.Old = stopping.Stops
			s.retiring[stopping.Stops] = append(s.retiring[stopping.Stops], h.Name)
			if !has(holders, h.Name) {
				holders = append(holders, h.Host)
			}
			if !stopping.Removed && !has(moving.Nodes, h.Name) {
				moving.Nodes = append(moving.Nodes, h.Host)
			}
		}
	}
	if stop < 0 {
		return
	}
	own, name := slices.Clone(p.Stages[from:]), s.Manager.recipe()
	check := preflight.First(p, s.Members, slices.Concat([]recipes.Role{s.Sole}, s.Fit(holders), []recipes.Role{s.trials(own, false)})...)
	check.Name = "preflight of " + name
	preflight.Packages(append([]*recipes.Stage{check}, own...))
	prepare := p.Stage("preparation of "+name, s.Members, append([]recipes.Role{s.install(own)}, s.Prepare...)...)
	trial := p.StageReadOnly("trial of "+name, s.Members, s.trials(own, true))

	// Work on other hosts, such as the arbiter, can be done in advance as it is.
	looks, changes, rest := []*recipes.Stage{check}, []*recipes.Stage{prepare, trial}, slices.Clone(p.Stages[stop:from])
	for _, stage := range own {
		switch {
		case slices.ContainsFunc(stage.Hosts, func(h *recipes.Host) bool { return has(holders, h.Name) }):
			rest = append(rest, stage)
		case stage.ReadOnly():
			looks = append(looks, stage)
		default:
			changes = append(changes, stage)
		}
	}
	for _, stage := range slices.Concat(looks, changes) {
		stage.MaxFail, stage.Unreachable = recipes.Hosts(0), recipes.FailUnreachable()
	}
	for _, stage := range rest {
		if !stage.MaxFail.IsSet() {
			stage.MaxFail = recipes.Hosts(0) // any failure ends the move, so the outage need not last longer
		}
	}
	resume, begin, commit := moving.resume(p), moving.begin(p), moving.commit(p)
	p.Stages = slices.Concat(p.Stages[:stop], []*recipes.Stage{resume}, looks, changes, []*recipes.Stage{begin}, rest, commit)
}

func has(hosts []inventory.Host, name string) bool {
	return slices.ContainsFunc(hosts, func(h inventory.Host) bool { return h.Name == name })
}

// stops returns the task that stops a manager for good, if the work has one.
func stops(h *recipes.Host) (task sweep, found bool) {
	for _, w := range h.Work {
		if s, is := w.Task.(sweep); is && s.Stops != "" {
			return s, true
		}
	}
	return sweep{}, false
}

// tasksOf returns a host's tasks of one type.
func tasksOf[T any](host string, stages []*recipes.Stage) (all []T) {
	for _, s := range stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				if task, is := w.Task.(T); is && h.Name == host {
					all = append(all, task)
				}
			}
		}
	}
	return all
}

// agent is a task that installs one of pacemaker's agents, if its packages have not.
type agent interface {
	tasks.Task
	InstallsAgent()
}

// install is the role that installs the packages of the stages.
func (s Successor) install(own []*recipes.Stage) recipes.Role {
	units := append([]string{string(s.Manager)}, s.Manager.footprint().daemons...)
	return recipes.RoleFunc(func(h *recipes.Host) error {
		var all packages.Set
		for _, set := range tasksOf[packages.Set](h.Name, own) {
			if both, merges := all.Merge(set); merges {
				all = both.(packages.Set)
			} else {
				h.Do(dormant{set, units})
			}
		}
		h.Do(dormant{all, units})
		for _, a := range tasksOf[agent](h.Name, own) {
			h.Do(a)
		}
		return nil
	})
}

// trials is the role with the recipe's trials, and those that follow from its stages.
func (s Successor) trials(own []*recipes.Stage, installed bool) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		r := rehearsal{Name: "the new cluster can start", Installed: installed}
		if !slices.Contains(s.retiring[s.Manager], h.Name) {
			r.Unless = s.Manager.ours() + " && ! " + s.Manager.rival().ours()
		}
		r.Trials = slices.Concat(s.Trials(h.Host), s.firewall(tasksOf[nftables.Table](h.Name, own)))
		h.Do(r)
		return nil
	})
}

// firewall returns the trials of the firewall.
func (s Successor) firewall(tables []nftables.Table) (all []Trial) {
	const subject = "the firewall"
	for _, table := range tables {
		if !table.Absent {
			all = append(all, Trial{Subject: subject, Needs: []string{"nft"}, Script: sh.Feed([]byte(table.Text()), "nft -c -f -")})
		}
	}
	if s.Firewall.Enabled == nil {
		all = append(all, Trial{
			Subject: "traffic between the nodes",
			Script:  "if [ -e " + firewallRules + " ] && " + s.Manager.rival().ours() + "; then echo \"the old cluster's firewall would stay on\"; exit 1; fi",
			Remedy:  "copy the parameter firewall to the new recipe, or set firewall.enabled to false there",
		})
	}
	return all
}
