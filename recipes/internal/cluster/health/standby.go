package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/tasks"
)

// standby judges a node without a running haproxy by the servers that it reaches.
func (s Servers) standby(printed string) (c tasks.Change, err error) {
	c.Found = "haproxy does not run here"
	var names []string
	why := map[string]string{}
	for i, outcome := range s.Reach.Outcomes(printed) {
		name := strings.TrimSuffix(s.Reach[i].Name, haproxy.FallbackSuffix)
		if !slices.Contains(names, name) {
			names, why[name] = append(names, name), outcome
		} else if why[name] != "" {
			why[name] = outcome
		}
	}
	if len(names) == 0 {
		c.Found += ", and the servers are not tested from this node"
		return c, nil
	}
	var reasons views
	missed := 0
	for _, name := range names {
		if why[name] != "" {
			reasons.add(why[name], name)
			missed++
		}
	}
	var states []string
	for _, r := range reasons {
		states = append(states, strings.Join(r.by, ", ")+": "+r.what)
	}
	list := strings.Join(states, "; ")
	remedy := "if the servers are up, check this node's routes, and that the servers' firewalls admit it"
	if strings.Contains(list, "does not resolve") && len(s.Reach[0].Nameservers) > 0 {
		remedy = s.resolverHint()
	}
	switch required := cmp.Or(s.Required, "all"); {
	case missed == 0 || required == "none":
	case missed == len(names):
		return c, Faults{{"this node reaches no server, so it could not serve after a failover: " + list, remedy}}
	case required == "all":
		return c, Faults{{fmt.Sprintf("this node does not reach %d of %d servers: %s", missed, len(names), list), remedy}}
	}
	c.Found += fmt.Sprintf("; this node reaches %d of %d", len(names)-missed, len(names))
	if missed > 0 {
		c.Found += ": " + list
	}
	return c, nil
}
