package vrrp

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const agreementTask = "all nodes can take part in the change"

// agreement is the preflight role that refuses a change of shared settings that would
// not reach every router.
type agreement struct {
	recipe  Recipe
	routers []keepalived.Named
	asked   []inventory.Host // the nodes, and the removed hosts
}

// On queries the other nodes only if this one has something to change.
func (a agreement) On(h *recipes.Host) error {
	texts := map[string]string{}
	for _, n := range a.routers {
		text, err := n.Text(n.Host)
		if err != nil {
			return nil // the stage that writes the file reports it
		}
		texts[n.Host] = text
	}
	unless := settled{Config: sh.NewSecret(texts[h.Name]), Roster: a.recipe.roster(a.routers)}
	h.Do(recipes.Deferred{Name: agreementTask, Unless: unless, From: a.asked, Source: standingSource(), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		s := survey{recipe: a.recipe}
		for _, n := range a.asked {
			s.addresses = append(s.addresses, n.Address.Addr().String())
		}
		var made recipes.Resolved
		for _, answer := range answers {
			text, stays := texts[answer.Host]
			m := member{Answer: answer, standing: parseStanding(answer.Printed), stays: stays}
			if stays {
				m.want = parseConfig(text)
			}
			made.Secrets = append(made.Secrets, m.secrets()...)
			s.all = append(s.all, m)
		}
		doubt, faults := s.judge()
		made.Task = health.Verdict{Name: agreementTask, Faults: faults, Warning: warning.PartialCluster.Label(doubt)}
		return made, nil
	}})
	return nil
}

// member is a node or a removed host, as it is and as it should be.
type member struct {
	recipes.Answer
	standing
	want  standing
	stays bool
}

// survey compares the members.
type survey struct {
	recipe    Recipe
	all       []member
	addresses []string // theirs, by the inventory
}

func (s survey) judge() (warning string, faults health.Faults) {
	changes := s.changes()
	what := "the " + strings.Join(changes, " and the ")
	if forgotten := strings.Join(s.forgotten(), ", "); forgotten != "" {
		problem := forgotten + " is no longer in the group " + s.recipe.GroupName() + ", but may still run keepalived"
		remedy := "put it back in the group and list it in the parameter removed, so that hrun stops it; if it is off for good, only list it"
		if len(changes) > 0 || s.recipe.Unicast {
			faults.Add(problem+", and would take the VIPs too", remedy)
			return "", faults
		}
		warning = problem + ": " + remedy
	}
	reloads := slices.ContainsFunc(s.all, func(m member) bool { return m.pending && !m.Excluded })
	for _, m := range s.all {
		switch {
		case m.Excluded && m.pending && m.stays && reloads:
			faults.Add("an earlier run has yet to reload keepalived on "+m.Host+", which the limit leaves out: two nodes could hold the VIPs", "apply again without --limit")
		case m.Excluded && m.Err != nil && m.stays && reloads:
			faults.Add("an earlier run has yet to reload keepalived, and "+m.Host+", which the limit leaves out, is unreachable: two nodes could hold the VIPs",
				"bring "+m.Host+" back and apply again without --limit; if it is off, restart keepalived on the others first")
		case len(changes) == 0:
		case m.Excluded && (m.stays || m.configured):
			faults.Add(fmt.Sprintf("%s cannot change while the limit leaves out %s: two nodes could hold the VIPs", what, m.Host), "apply again without --limit")
		case m.Err != nil && m.stays:
			faults.Add(fmt.Sprintf("%s cannot change while %s is unreachable: two nodes could hold the VIPs", what, m.Host),
				"bring "+m.Host+" back, or list it in the parameter removed if it is off for good, with a replacement if only one node would remain; until then, apply the previous settings")
		case m.stays && !m.runs && s.couldJoin(m):
			faults.Add(fmt.Sprintf("%s cannot change while keepalived is stopped on %s: it would start with the new settings, and take the VIPs too", what, m.Host),
				"on "+m.Host+", run: systemctl start keepalived")
		}
	}
	return warning, faults
}

// couldJoin reports whether a stopped node still has the old settings of one that runs.
// Otherwise starting it first is of no help.
func (s survey) couldJoin(stopped member) bool {
	return len(stopped.differences(stopped.want)) > 0 && slices.ContainsFunc(s.all, func(m member) bool {
		return m.runs && m.stays && !slices.ContainsFunc(stopped.differences(m.standing), func(name string) bool { return name != "interface" })
	})
}

// changes returns the names of the shared settings that change on any node.
func (s survey) changes() []string {
	var changes, recorded []string
	configured := false
	for _, m := range s.all {
		if m.stays {
			changes, recorded = append(changes, m.differences(m.want)...), append(recorded, m.members...)
			configured = configured || m.configured
		}
	}
	for _, m := range s.all {
		// Without a record, only a node that lacks a configuration is known to be new.
		joins := m.stays && !slices.Contains(recorded, m.Host) && (len(recorded) > 0 || m.Err == nil && !m.configured)
		if configured && (joins || !m.stays && m.configured) {
			changes = append(changes, "members")
		}
	}
	return slices.DeleteFunc(slices.Clone(settingNames), func(name string) bool { return !slices.Contains(changes, name) })
}

// forgotten returns the former nodes that were dropped without being removed: by name,
// or else by their unicast address. An unknown address may also be the previous one
// of a node, so it counts only if there are too many.
func (s survey) forgotten() []string {
	var names, addresses []string
	known := len(s.recipe.Removed)
	for _, m := range s.all {
		if m.stays && (m.configured || m.Err != nil) {
			known++
		}
	}
	for _, m := range s.all {
		for _, name := range m.members {
			if m.stays && !slices.Contains(s.recipe.Removed, name) && !slices.ContainsFunc(s.all, func(m member) bool { return m.Host == name }) {
				names = append(names, name)
			}
		}
		for _, address := range m.unicast {
			if m.stays && len(m.unicast) > known && !slices.Contains(s.addresses, address) {
				addresses = append(addresses, address)
			}
		}
	}
	if len(names) == 0 {
		names = addresses
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// settled is in sync if the run changes nothing that the other routers could notice.
type settled struct {
	Config sh.Secret
	Roster roster
}

func (settled) String() string   { return "the shared settings are in effect" }
func (settled) Probe() sh.Script { return standingSource() }

func (s settled) Plan(got string) (tasks.Change, error) {
	is := parseStanding(got)
	if !is.runs || is.pending || len(is.differences(parseConfig(s.Config.Reveal()))) > 0 || !slices.Equal(is.members, s.Roster.Nodes) {
		return tasks.Change{}, errors.New("the node has something to change")
	}
	return tasks.Change{}, nil
}

// Sample simulates a new node.
func (settled) Sample() (before, after string) { return "", "" }
