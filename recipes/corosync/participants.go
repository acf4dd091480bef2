package corosync

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Participants is a read-only role for every node, including removed ones. It refuses
// a change of the key, the transport, the node list or the quorum device unless all
// nodes take part. One that is stopped, unreachable or outside the run's limit would
// end up in a cluster of its own, and could claim the VIPs too.
//
// Bringing a node in line with the others is not such a change.
type Participants struct {
	Member  Member
	Nodes   []inventory.Host // the hosts of Member.Nodes
	Removed []inventory.Host // nodes to remove from the cluster
	Arbiter inventory.Host   // the host of Member.Device; the zero value means none
}

// String is the name of the role's task.
func (Participants) String() string { return "all nodes can take part in a change" }

// On queries the other nodes only if the host has to change.
func (p Participants) On(h *recipes.Host) error {
	m := p.Member.WithDefaults()
	body, err := m.render()
	if err != nil {
		return err
	}
	sum := sha256.Sum256([]byte(m.Key.Reveal()))
	want := desired{Cluster: m.Cluster, Body: body, KeySum: hex.EncodeToString(sum[:])}
	from := slices.Concat(p.Nodes, p.Removed)
	if p.Arbiter.Name != "" {
		from = append(from, p.Arbiter)
	}
	h.Do(recipes.Deferred{
		Name: p.String(), From: from, Source: p.source(),
		Unless: unchanged{Want: want, Removed: named(p.Removed, h.Name)},
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: health.Verdict{Name: p.String(), Faults: p.judge(want, answers)}}, nil
		},
	})
	return nil
}

func named(hosts []inventory.Host, name string) bool {
	return slices.ContainsFunc(hosts, func(h inventory.Host) bool { return h.Name == name })
}

func (p Participants) judge(want desired, answers []recipes.Answer) (faults health.Faults) {
	var nodes, others []standing
	for _, a := range answers {
		if s := want.compare(a); named(p.Nodes, a.Host) {
			nodes = append(nodes, s)
		} else {
			others = append(others, s)
		}
	}
	var change, unfinished string
	listed, anyRuns := map[string]bool{}, slices.ContainsFunc(nodes, func(s standing) bool { return s.corosync })
	for _, n := range nodes {
		if n.differs != "" && (n.corosync || !anyRuns) {
			change = n.differs
		}
		if n.pending {
			unfinished = "an unfinished change"
		}
		maps.Copy(listed, n.listed)
	}
	what := unfinished
	if change != "" {
		what = "a change of " + change
	}

	var excluded []string
	votes := change != "" && slices.ContainsFunc(nodes, func(s standing) bool { return s.votes })
	for _, n := range nodes {
		if n.Excluded && what != "" && (n.differs != "" || n.pending || !n.configured || n.deviceUnknown && change == quorumDevice) {
			excluded = append(excluded, n.Host)
		}
	}
	for _, o := range others {
		if o.Excluded && (o.Host == p.Arbiter.Name && votes || o.Host != p.Arbiter.Name && what != "" && o.corosync) {
			excluded = append(excluded, o.Host)
		}
	}
	if len(excluded) > 0 {
		faults.Add(fmt.Sprintf("%s needs all nodes, but the limit leaves out %s", what, strings.Join(excluded, ", ")), "apply again without --limit")
		return faults
	}

	for _, n := range nodes {
		switch {
		case n.Err != nil && n.Printed != "":
			faults.Add(n.Err.Error(), "")
		case n.Err != nil && change != "":
			faults.Add(fmt.Sprintf("%s needs all nodes, but %s is unreachable", what, n.Host),
				"bring "+n.Host+" back and apply again; until then, apply only the previous settings. If it is gone for good, list it in removed, and add a replacement if fewer than two nodes would remain")
		case what != "" && n.unreadable != nil:
			faults.Add(fmt.Sprintf("%s needs all nodes; on %s, %v", what, n.Host, n.unreadable), loaded.Remedy("corosync"))
		case what != "" && n.takenPort != "":
			faults.Add(fmt.Sprintf("corosync could not restart on %s, because another program holds %s", n.Host, n.takenPort),
				"stop that program, or set another corosync.port; to find it, run on "+n.Host+": ss -ulnp")
		case what != "" && n.differs != "" && !n.passive && listed[p.id(n.Host)] && n.stopped() != "":
			faults.Add(fmt.Sprintf("%s needs all nodes, but %s is stopped on %s", what, n.stopped(), n.Host),
				"let it rejoin with its old settings, and then apply again; on "+n.Host+", run: systemctl start corosync pacemaker")
		}
	}
	return faults
}

func (p Participants) id(name string) string {
	i := slices.IndexFunc(p.Member.Nodes, func(n Node) bool { return n.Name == name })
	if i < 0 {
		return ""
	}
	return strconv.Itoa(p.Member.Nodes[i].ID)
}

// source adds to [describe] what only the comparison of all nodes needs.
func (p Participants) source() sh.Script {
	script := `timeout 10 corosync-cmapctl nodelist.node. 2>/dev/null | grep -F '.nodeid '
if ` + p.Member.Maintenance.passive() + `; then echo passive; fi
`
	for _, unit := range p.Member.Then {
		script += "if ! " + sh.Cmd("systemctl", "is-active", "--quiet", unit) + "; then " + sh.Cmd("echo", "stopped", unit) + "; fi\n"
	}
	// A reload alone may be for tuning, which needs no agreement.
	return script + "everywhere() " + sh.Subshell(pendingHandler(RestartEverywhere).Probe()) + "\nreload() " + sh.Subshell(pendingHandler(Reload).Probe()) + `
if [ "$(everywhere)" = owed ] || { ` + marked(LeaveMaintenance) + ` && [ "$(reload)" = owed ]; }; then echo pending; fi
` + askDaemon() + "\n" + describe
}
