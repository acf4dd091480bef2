package manager

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Sole is the role, for a read-only stage, that fails if the other manager claims a node.
//
// A node that joins also asks its peers, even those outside the run's limit: the other
// checks take a VIP on a peer for the cluster's own.
type Sole struct {
	Manager Manager
	Group   string           // of the nodes, for the hint
	Nodes   []inventory.Host // all that may hold the VIPs
	VIPs    []vip.Address

	Instance string // for the hint

	// Trials are run on a node of the other recipe, so that a refusal also lists what
	// would fail after a move.
	Trials func(inventory.Host) []Trial

	retiring map[Manager][]string // the nodes that the run is about to retire
}

// On adds the check.
func (s Sole) On(h *recipes.Host) error {
	settled := settled{s.Manager, s.VIPs}
	h.Do(recipes.Deferred{
		Name: settled.String(), From: s.Nodes, Unless: settled,
		Source: s.Manager.rival().claim(s.VIPs, "exit") + `echo "$claim"`,
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			faults, err := s.judge(h.Name, answers)
			if s.retiring == nil && slices.ContainsFunc(answers, func(a recipes.Answer) bool { return a.Host == h.Name && a.Printed == "hrun\n" }) {
				return recipes.Resolved{Task: rehearsal{Name: settled.String(), Trials: s.Trials(h.Host), Faults: faults}}, err
			}
			return recipes.Resolved{Task: health.Verdict{Name: settled.String(), Faults: faults}}, err
		},
	})
	return nil
}

// Joint has the peers asked under a limit, where they do not probe themselves.
func (settled) Joint() {}

// judge ignores a peer that does not answer, because an unreachable node does not hold
// up the others.
func (s Sole) judge(self string, answers []recipes.Answer) (faults health.Faults, err error) {
	claimed, rival := map[string][]string{}, s.Manager.rival()
	for _, a := range answers {
		if a.Err != nil && a.Host == self {
			return nil, a.Err
		}
		if !a.Excluded && slices.Contains(s.retiring[rival], a.Host) {
			continue
		}
		claim := strings.TrimSpace(a.Printed)
		claimed[claim] = append(claimed[claim], a.Host)
	}
	found := func(hosts []string) string {
		return fmt.Sprintf("a node can have only one manager, but %s already manages %s", rival, strings.Join(hosts, ", "))
	}
	if hosts := claimed["hrun"]; hosts != nil {
		faults.Add(found(hosts), fmt.Sprintf("to replace that cluster, which interrupts its service, run: hrun apply %[1]s/retire %[3]s; "+
			"if the inventory no longer describes it, add -e %[1]s.group=%[2]s", rival.recipe(), s.Group, strings.TrimSuffix(s.Manager.recipe()+"@"+s.Instance, "@")))
	}
	if hosts := claimed["other"]; hosts != nil {
		faults.Add(found(hosts), rival.dismiss())
	}
	return faults, nil
}

// settled is in sync on a node that has the manager, and not its rival.
type settled struct {
	Manager Manager
	VIPs    []vip.Address
}

var (
	_ tasks.Questioner = settled{}
	_ tasks.Sampler    = settled{}
)

func (s settled) String() string { return string(s.Manager.rival()) + " does not manage the nodes" }

// Probe prints "settled" or "unsettled".
func (s settled) Probe() sh.Script { return s.answer("exit") }

// Question implements [tasks.Questioner].
func (s settled) Question() tasks.Question {
	return tasks.Question{Probe: s.Probe(), Answer: s.answer("return")}
}

func (s settled) answer(leave sh.Script) sh.Script {
	return s.Manager.rival().claim(s.VIPs, leave) +
		`if [ -z "$claim" ] && ` + s.Manager.ours() + `; then echo settled; else echo unsettled; fi`
}

// Plan fails unless the node is settled.
func (settled) Plan(got string) (c tasks.Change, err error) {
	if got != "settled\n" {
		err = errors.New("the node is new, or has another manager")
	}
	return c, err
}

// Sample simulates a member of the cluster.
func (settled) Sample() (before, after string) { return "settled\n", "settled\n" }
