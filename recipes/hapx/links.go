package hapx

import (
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/cib"
)

// watch is the role that reports the VIPs' interfaces to pacemaker. Without
// supervision, it removes that watcher and the one of the backends.
func (r Recipe) watch() recipes.Role {
	if r.NoSupervision {
		return link.Unwatched{NICs: link.Of(r.VIPs())}
	}
	w := link.Watch{NICs: link.Of(r.VIPs()), Resources: map[string][]string{}}
	for _, v := range r.VirtualIPs() {
		w.Resources[v.NIC] = append(w.Resources[v.NIC], v.ID)
	}
	return w
}

// What a node loses for an interface that is down. Its backends count for more than all
// additional VIPs together, and for less than the main one; see [Recipe.backendScores].
const mainLinkScore, extraLinksScore = 200000, 90000

// linkScores moves the proxy, which the VIPs follow, off a node that reports an interface as
// down, but only to a node that is better placed. A node that reports nothing loses
// nothing, so adding these constraints moves nothing. Their ids start with prefix.
func (r Recipe) linkScores(prefix string) []cib.Location {
	proxy, vips := r.Pacemaker.Proxy.ID, r.VirtualIPs()
	far := slices.DeleteFunc(slices.Clone(vips), func(v pacemaker.VirtualIP) bool { return v.NIC == r.NIC })
	least := mainLinkScore
	if len(far) > 0 {
		least = extraLinksScore / len(far)
	}
	stickiness, err := strconv.Atoi(string(r.Pacemaker.Stickiness))
	if r.Pacemaker.Stickiness == "INFINITY" || err == nil && stickiness*(len(vips)+1) >= least {
		return r.linkBans(prefix)
	}
	loss := func(id, nic string, score int) cib.Location {
		return cib.Location{ID: prefix + id, Score: strconv.Itoa(-score), Resource: proxy, Attribute: link.Attribute(nic), Value: "down"}
	}
	// Pacemaker takes a negative sum for a ban, so all nodes get a score to subtract from.
	base := cib.Location{ID: prefix + "links-base", Score: strconv.Itoa(mainLinkScore + extraLinksScore), Resource: proxy, Attribute: "#kind", Value: "cluster"}
	all := []cib.Location{base, loss("link-"+proxy, r.NIC, mainLinkScore)}
	for _, v := range far {
		all = append(all, loss("nic-"+v.ID, v.NIC, least))
	}
	return all
}

// linkBans replaces [Recipe.linkScores] if no score could outweigh the stickiness. It keeps
// each VIP off the nodes that report its interface as down, even the last one.
//
// The proxy follows its additional VIPs only if that leaves it a node, so one whose
// interface is down everywhere stops alone. The proxy shares the ban of the main
// VIP, which would otherwise lose a conflict with an additional one.
func (r Recipe) linkBans(prefix string) []cib.Location {
	ban := func(id, nic string) cib.Location {
		return cib.Location{ID: prefix + "link-" + id, Score: "-INFINITY", Resource: id, Attribute: link.Attribute(nic), Value: "down"}
	}
	bans := []cib.Location{ban(r.Pacemaker.Proxy.ID, r.NIC)}
	for _, v := range r.VirtualIPs() {
		bans = append(bans, ban(v.ID, v.NIC))
	}
	return bans
}
