package inventory

import (
	"fmt"
	"slices"
	"strings"
)

// resolveVia validates each host's bastions and prepends the route to the first one. A
// host that appears in its own list, which a group variable can cause, uses only the
// entries before it.
func (inv *Inventory) resolveVia() []error {
	var faults []error
	given := make([][]string, len(inv.hosts))
	for i, h := range inv.hosts {
		via := h.Connection.Via
		if at := slices.Index(via, h.Name); at >= 0 {
			via = via[:at]
		}
		if h.Connection.Kind == Local {
			via = nil
		}
		given[i] = via
		if err := inv.checkHops(h, via); err != nil {
			faults = append(faults, err)
		}
	}
	if faults != nil {
		return faults
	}
	of := make([][]unfit, len(inv.hosts))
	for i, h := range inv.hosts {
		via := slices.Clone(given[i])
		for len(via) > 0 {
			first, known := inv.byName[via[0]]
			if !known || len(given[first]) == 0 {
				break
			}
			if slices.Contains(given[first], h.Name) || slices.ContainsFunc(given[first], func(hop string) bool { return slices.Contains(via, hop) }) {
				faults = append(faults, h.viaPlace().faultf("host %s: its bastions form a cycle: %s", h.Name, strings.Join(append(slices.Clone(given[first]), via...), ", ")))
				break
			}
			via = append(slices.Clone(given[first]), via...)
		}
		inv.hosts[i].Connection.Via = via
		of[i] = inv.unfitBastions(via)
	}
	for i := range inv.hosts {
		inv.hosts[i].unfit = append(slices.Clip(inv.hosts[i].unfit), of[i]...)
	}
	return faults
}

// unfitBastions returns the errors that prevent connecting to the bastions.
func (inv *Inventory) unfitBastions(via []string) []unfit {
	var all []unfit
	for _, hop := range via {
		bastion, _ := inv.Host(hop)
		bastion.Connection.Become.Enabled = false // nothing is run there
		for _, err := range bastion.obstacles() {
			all = append(all, unfit{"hrun_via", fmt.Errorf("%w (on bastion %s)", err, hop)})
		}
	}
	return all
}

func (inv *Inventory) checkHops(h Host, via []string) error {
	seen := map[string]bool{}
	named := h.Vars["hrun_via"].node.kind != null
	for _, hop := range via {
		i, known := inv.byName[hop]
		switch {
		case seen[hop]:
			return h.viaPlace().faultf("host %s: its bastions form a cycle: %q appears twice", h.Name, hop)
		case !known && named:
			return h.viaPlace().faultf("host %s: hrun_via: there is no host %q%s", h.Name, hop, suggestion(nearest(hop, inv.names())))
		case known && inv.hosts[i].Connection.Kind != SSH:
			return h.viaPlace().faultf("host %s: %q cannot be a bastion: it is not reached over SSH", h.Name, hop)
		case !known:
			if err := checkHop(hop); err != nil {
				return h.viaPlace().faultf("host %s: %w", h.Name, err)
			}
		}
		seen[hop] = true
	}
	return nil
}

// checkHop reports what is wrong with [user@]host[:port].
func checkHop(hop string) error {
	host := hop[strings.LastIndexByte(hop, '@')+1:]
	name, _, err := splitPort(host)
	if err != nil {
		return fmt.Errorf("bastion %q: %w", hop, err)
	}
	if name == "" || strings.ContainsAny(name, " \t\n,/'\"%") {
		return fmt.Errorf("bastion %q is not [user@]host[:port]", hop)
	}
	return nil
}

// viaPlace returns where the bastions of a host come from.
func (h Host) viaPlace() place {
	for _, name := range []string{"hrun_via", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"} {
		if v := h.Vars[name]; v.node.kind != null {
			return v.node.place
		}
	}
	return place{}
}
