package pacemaker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Fencing is a device that powers off or restarts nodes, such as a PDU, a BMC or a
// hypervisor. The cluster fences a node in an unknown state before starting its
// resources elsewhere. The device's resource fails if the device is unreachable.
type Fencing struct {
	ID string // resource id; required

	// Agent is the required fence agent, from fence-agents ("fence_ipmilan",
	// "fence_virsh") or cluster-glue ("external/ipmi"). If a node lacks it, hrun
	// installs that package.
	Agent string

	Params  map[string]string    // agent parameters, as listed in its manual, e.g. fence_ipmilan(8); default: none
	Secrets map[string]sh.Secret // secret agent parameters, such as "password"; hrun never prints them, but root can read them in the cluster configuration; default: none

	// Nodes names the nodes that the device fences. Default: all nodes, or those in
	// pcmk_host_list or pcmk_host_map of Params. A device for a single node never runs on
	// that node.
	Nodes []string
}

// monitoring is the interval between checks of a device.
var monitoring = cib.Operation{Name: "monitor", Interval: time.Minute, Timeout: time.Minute}

// check validates the devices. Node names are not checked if nodes is nil.
func checkFencing(devices []Fencing, nodes []string) error {
	for _, f := range devices {
		if !agentName(f.Agent) {
			return fmt.Errorf("fencing %s: %q is not an agent, such as fence_virsh or external/ipmi", f.ID, f.Agent)
		}
		for _, n := range f.Nodes {
			if nodes != nil && !slices.Contains(nodes, n) {
				return fmt.Errorf("fencing %s: there is no node %s", f.ID, n)
			}
		}
		for _, secret := range []string{"passwd", "password"} {
			if _, open := f.Params[secret]; open {
				return fmt.Errorf("fencing %s: %s would be visible in params: move it to secrets", f.ID, secret)
			}
		}
		if _, both := f.Params["pcmk_host_list"]; both && len(f.Nodes) > 0 {
			return fmt.Errorf("fencing %s: set either nodes or pcmk_host_list, not both", f.ID)
		}
	}
	return nil
}

func agentName(s string) bool {
	name, ok := strings.CutPrefix(s, "fence_")
	if !ok {
		name, ok = strings.CutPrefix(s, "external/")
	}
	return ok && nodeName().MatchString(strings.ReplaceAll(name, "_", "-"))
}

// primitive returns the resource.
func (f Fencing) primitive() cib.Primitive {
	params := cib.Values(maps.Clone(f.Params))
	if params == nil {
		params = cib.Values{}
	}
	if len(f.Nodes) > 0 {
		params["pcmk_host_list"] = strings.Join(f.Nodes, " ")
		if _, said := params["pcmk_host_check"]; !said {
			params["pcmk_host_check"] = "static-list"
		}
	}
	return cib.Primitive{
		ID: f.ID, Agent: "stonith:" + f.Agent, Params: params, Secrets: f.Secrets,
		Meta: expiring(cib.Values{}, failureTimeout), Operations: []cib.Operation{monitoring},
	}
}

// names returns the nodes that the device is configured to fence, or false if the
// cluster queries the device for them.
func (f Fencing) names() ([]string, bool) {
	if check := f.Params["pcmk_host_check"]; check != "" && check != "static-list" {
		return nil, false
	}
	list, mapped := f.Params["pcmk_host_list"], f.Params["pcmk_host_map"]
	if len(f.Nodes) == 0 && list == "" && mapped == "" {
		return nil, false
	}
	// Both lists are separated by blanks or semicolons, and the first by commas as
	// well, which in the second stand between ports.
	all := append(slices.Clone(f.Nodes), strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(" ,;\t\n", r) })...)
	for _, pair := range strings.FieldsFunc(mapped, func(r rune) bool { return strings.ContainsRune(" ;\t\n", r) }) {
		node, _, _ := strings.Cut(pair, ":")
		all = append(all, node)
	}
	return all, true
}

// Unfenced returns the nodes that no device covers, if Fencing has any devices.
// The resources of such a node do not fail over when it dies. Devices that you
// manage yourself are not considered.
func (s Service) Unfenced() []string {
	if s.Stonith || len(s.Fencing) == 0 {
		return nil
	}
	left := slices.Clone(s.Nodes)
	for _, f := range s.Fencing {
		names, said := f.names()
		if !said {
			return nil
		}
		left = slices.DeleteFunc(left, func(n string) bool { return slices.Contains(names, n) })
	}
	return left
}

// locations keep the device of one node away from that node.
func (f Fencing) locations() []cib.Location {
	if len(f.Nodes) != 1 {
		return nil
	}
	return []cib.Location{{ID: f.ID + "-not-there", Score: "-INFINITY", Resource: f.ID, Node: f.Nodes[0]}}
}
