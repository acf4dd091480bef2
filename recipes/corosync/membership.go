package corosync

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Membership is a read-only role that checks that a membership change is safe: no
// node's id changes, no id is reused in the run that frees it, and only nodes in
// Removed are dropped. The host must also have its addresses on all links, and be able to open the log.
type Membership struct {
	Member  Member
	Removed []string // nodes to remove from the cluster
}

// On checks the host's current configuration.
func (m Membership) On(h *recipes.Host) error {
	h.Do(lineage{Path: confPath, Cluster: m.Member.WithDefaults().Cluster, Nodes: m.Member.Nodes, Removed: m.Removed})
	for _, l := range m.Member.Links {
		h.Do(assigned{Address: l.Addresses[h.Name]})
	}
	h.Do(m.Member.WithDefaults().withLog("", func(_, log string) tasks.Task { return loaded.Log{Daemon: "corosync", Path: log} }))
	return nil
}

// lineage is the task of [Membership].
type lineage struct {
	Path    string
	Cluster string
	Nodes   []Node
	Removed []string
}

var _ tasks.Task = lineage{}

func (l lineage) String() string { return "members of " + l.Cluster }

func (l lineage) text() file.Text { return file.Text{Path: l.Path, Create: true} }

// Probe prints the file.
func (l lineage) Probe() sh.Script { return l.text().Probe() }

// Question implements [tasks.Questioner].
func (l lineage) Question() tasks.Question { return l.text().Question() }

// Plan changes nothing. The error says what is wrong with the nodes. Another
// cluster with a single node, as Debian's package sets up, is not compared.
func (l lineage) Plan(got string) (tasks.Change, error) {
	var found error
	_, err := l.text().Plan(got, func(old string) (string, error) {
		if c := parse(old); c.belongsTo(l.Cluster) {
			found = l.compare(c)
		}
		return old, nil
	})
	if missing := new(file.MissingError); errors.As(err, &missing) {
		err = nil
	}
	return tasks.Change{}, errors.Join(err, found)
}

// Sample is a host without the file.
func (lineage) Sample() (before, after string) { return "absent\n", "absent\n" }

func (l lineage) compare(c configuration) error {
	ids, owners := map[string]int{}, map[int]string{}
	for _, n := range l.Nodes {
		ids[n.Name], owners[n.ID] = n.ID, n.Name
	}
	var faults []string
	changed := map[string]int{}
	for _, was := range c.nodes {
		name := l.name(was)
		id, err := strconv.Atoi(was["nodeid"])
		if err != nil || name == "" {
			continue // nothing identifies this node
		}
		now, stays := ids[name]
		switch {
		case stays && now != id:
			faults = append(faults, fmt.Sprintf("%s is node %d and would be %d", name, id, now))
			changed[name] = id
		case !stays && !slices.Contains(l.Removed, name):
			faults = append(faults, fmt.Sprintf("%s is a member of the cluster, but is listed neither as a node nor in removed", name))
		case !stays && owners[id] != "":
			faults = append(faults, fmt.Sprintf("%s would be node %d, but %s has that id until it is removed", owners[id], id, name))
		}
	}
	if len(changed) > 0 {
		keep := make([]string, 0, len(changed))
		for _, name := range slices.Sorted(maps.Keys(changed)) {
			keep = append(keep, fmt.Sprintf("%s: %d", name, changed[name]))
		}
		faults = append(faults, fmt.Sprintf("a node's id cannot change: set node_ids: {%s}", strings.Join(keep, ", ")))
	}
	if len(faults) == 0 {
		return nil
	}
	return errors.New(strings.Join(faults, "; "))
}

// name returns the name of a node in the file. A hand-written file may give only an
// address or a DNS name.
func (l lineage) name(node map[string]string) string {
	if name := node["name"]; name != "" {
		return name
	}
	address := node["ring0_addr"]
	for _, n := range l.Nodes {
		if address == n.Address.String() || strings.HasPrefix(address, n.Name+".") {
			return n.Name
		}
	}
	return address
}
