package keepalived

import (
	"slices"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// weighted returns the interfaces whose failure lowers the priority by ExtraWeight.
// keepalived enters the state FAULT if any other is down.
func (r Router) weighted() []string {
	if r.ExtraWeight == 0 {
		return nil
	}
	return slices.DeleteFunc(link.Of(r.Extra), func(nic string) bool { return nic == r.Interface || nic == r.VIPInterface })
}

// LowestPriority returns the priority that the router advertises if all its weighted
// scripts and interfaces fail.
func (r Router) LowestPriority() int {
	lowest := r.Priority + len(r.weighted())*r.ExtraWeight
	for _, s := range r.Scripts {
		lowest += s.Weight
	}
	return max(lowest, 1)
}

// unlessLinkDown returns a script that exits 0 if an interface is down: it is
// pointless to wait for the VIPs then.
func (r Router) unlessLinkDown() (script sh.Script) {
	for _, nic := range r.Interfaces() {
		script += "if " + link.IsDown(nic) + "; then exit 0; fi\n"
	}
	return script
}

// Interfaces returns the interfaces of the VIPs, and then that of VRRP, each once.
func (r Router) Interfaces() []string {
	nics := link.Of(r.Addresses())
	if !slices.Contains(nics, r.Interface) {
		nics = append(nics, r.Interface)
	}
	return nics
}
