package inventory

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshargs"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// Bastion resolves an entry of [Connection.Via] to an inventory host, falling back to
// [ParseBastion]. One that ssh arguments name has its own address, port and user, whatever -e says.
func (inv *Inventory) Bastion(hop string) (Host, bool) {
	if h, ok := inv.Host(hop); ok {
		return inv.asProxyJump(h), true
	}
	return ParseBastion(hop)
}

// ParseBastion parses [user@]host[:port], with IPv6 addresses in brackets, and reports
// whether it is valid. The whole string becomes the name, so a different user or port is
// a different bastion.
func ParseBastion(hop string) (Host, bool) {
	h := Host{Name: hop}
	c := &h.Connection
	at := strings.LastIndexByte(hop, '@')
	if at >= 0 {
		c.User = hop[:at]
	}
	c.Address = hop[at+1:]
	if host, port, err := net.SplitHostPort(c.Address); err == nil {
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil || n == 0 {
			return Host{}, false
		}
		c.Address, c.Port = host, int(n)
	} else {
		c.Address = strings.TrimSuffix(strings.TrimPrefix(c.Address, "["), "]")
	}
	return h, c.Address != "" && at != 0 && !strings.ContainsAny(c.Address, " \t,/'\"%[]")
}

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
	of := make([][]unsupportedSetting, len(inv.hosts))
	for i, h := range inv.hosts {
		via := slices.Clone(given[i])
		for len(via) > 0 {
			first, known := inv.byName[via[0]]
			if !known || len(given[first]) == 0 {
				break
			}
			if slices.Contains(given[first], h.Name) || slices.ContainsFunc(given[first], func(hop string) bool { return slices.Contains(via, hop) }) {
				faults = append(faults, h.viaPlace().Errorf("host %s: its bastions form a cycle: %s", h.Name, strings.Join(append(slices.Clone(given[first]), via...), ", ")))
				break
			}
			via = append(slices.Clone(given[first]), via...)
		}
		inv.hosts[i].Connection.Via = via
		of[i] = inv.unsupportedBastions(via)
	}
	for i := range inv.hosts {
		inv.hosts[i].unsupported = append(slices.Clip(inv.hosts[i].unsupported), of[i]...)
	}
	return faults
}

// unsupportedBastions returns the errors that prevent connecting to the bastions.
func (inv *Inventory) unsupportedBastions(via []string) []unsupportedSetting {
	var all []unsupportedSetting
	for _, hop := range via {
		bastion, _ := inv.Host(hop)
		bastion.Connection.Become.Enabled = false // nothing is run there
		for _, err := range bastion.obstacles() {
			all = append(all, unsupportedSetting{"hrun_via", fmt.Errorf("%w (on bastion %s)", err, hop)})
		}
	}
	return all
}

func (inv *Inventory) checkHops(h Host, via []string) error {
	seen := map[string]bool{}
	named := h.Vars["hrun_via"].node.Kind != value.Null
	for _, hop := range via {
		i, known := inv.byName[hop]
		switch {
		case seen[hop]:
			return h.viaPlace().Errorf("host %s: its bastions form a cycle: %q appears twice", h.Name, hop)
		case !known && named:
			return h.viaPlace().Errorf("host %s: hrun_via: there is no host %q%s", h.Name, hop, spelling.Suggestion(spelling.Nearest(hop, inv.names())))
		case known && inv.hosts[i].Connection.Kind != SSH:
			return h.viaPlace().Errorf("host %s: %q cannot be a bastion: it is not reached over SSH", h.Name, hop)
		case !known:
			if err := sshargs.CheckHop(hop); err != nil {
				return h.viaPlace().Errorf("host %s: %w", h.Name, err)
			}
		}
		seen[hop] = true
	}
	return nil
}

// viaPlace returns where the bastions of a host come from.
func (h Host) viaPlace() value.Place {
	for _, name := range []string{"hrun_via", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"} {
		if v := h.Vars[name]; v.node.Kind != value.Null {
			return v.node.Place
		}
	}
	return value.Place{}
}
