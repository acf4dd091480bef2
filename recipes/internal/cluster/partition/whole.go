package partition

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// whole is in sync if the host sees all nodes, which rules out a split.
type whole struct{ Nodes []string }

func allOf(nodes []inventory.Host) (all whole) {
	for _, n := range nodes {
		all.Nodes = append(all.Nodes, n.Name)
	}
	return all
}

func (whole) String() string { return "all nodes are members" }

const (
	askVotes     sh.Script = `votes=$(timeout 10 corosync-quorumtool -l) || votes=`
	printMembers sh.Script = `printf '%s\n' "$votes"`
)

// Probe lists the members, or none if corosync does not answer.
func (whole) Probe() sh.Script { return askVotes + "\n" + printMembers }

// Question implements [tasks.Questioner].
func (w whole) Question() tasks.Question {
	return tasks.Question{Probe: w.Probe(), Query: askVotes, Answer: printMembers}
}

// Plan fails if a node is missing.
func (w whole) Plan(got string) (tasks.Change, error) {
	members := parse("", got).members
	for _, n := range w.Nodes {
		if !slices.Contains(members, n) {
			return tasks.Change{}, fmt.Errorf("%s is not a member", n)
		}
	}
	return tasks.Change{}, nil
}

// Sample simulates a cluster with all its nodes.
func (w whole) Sample() (before, after string) {
	for i, n := range w.Nodes {
		after += fmt.Sprintf("%d 1 %s\n", i+1, n)
	}
	return after, after
}
