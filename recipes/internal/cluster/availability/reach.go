package availability

import (
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// reach prints whether the node reaches a backend server, as a fact of its [view].
func (c Check) reach() sh.Script {
	if len(c.servers) == 0 {
		return ""
	}
	return "if " + c.servers.Reached() + "; then echo 'backends: reached'; elif [ $? = 1 ]; then echo 'backends: none'; fi\n"
}

// cutOff reports that the node with the VIP, or every node that could take it, reaches no
// backend server although another does. If none does, the checks of the servers say so.
func (c cluster) cutOff() (faults health.Faults) {
	var holders, passive []string
	var reached, spare bool
	for _, v := range c.views {
		cut := v.facts["backends"] == "none"
		reached = reached || v.facts["backends"] == "reached"
		switch {
		case v.has("held") && cut:
			holders = append(holders, v.host)
		case v.has("held") || !c.able(v.host):
		case cut:
			passive = append(passive, v.host)
		default:
			spare = true
		}
	}
	const remedy = ", check the routes to the backend servers, and that their firewalls admit it"
	switch {
	case !reached:
	case len(holders) > 0:
		faults.Add("the service is down: "+holders[0]+" holds the VIP, but reaches no backend server", "on "+holders[0]+remedy)
	case len(passive) > 0 && !spare:
		who := strings.Join(passive, " and ")
		faults.Add(c.headline()+": no backend server is reachable from "+who, "on "+who+remedy)
	}
	return faults
}
