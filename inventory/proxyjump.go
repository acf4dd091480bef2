package inventory

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// asProxyJump returns a bastion without the address, port and user of -e, if ssh arguments name it.
// In Ansible those variables concern only the targets, since ssh resolves the bastion itself.
func (inv *Inventory) asProxyJump(h Host) Host {
	own := h
	own.Vars = maps.Clone(h.Vars)
	address, port, user := own.Vars.dropExtra(hostAddress), own.Vars.dropExtra(loginPort), own.Vars.dropExtra(loginUser)
	if !address && !port && !user || !slices.ContainsFunc(inv.hosts, func(target Host) bool {
		return slices.Contains(target.Connection.Via, h.Name) && target.Vars["hrun_via"].node.Kind == value.Null
	}) {
		return h
	}
	own.Connection, own.unsupported = inv.declared[inv.byName[h.Name]].Connection, nil
	own.Connection.KeyFiles = slices.Clip(own.Connection.KeyFiles)
	if len(connect(&own)) > 0 { // -e has replaced a value that is invalid
		return h
	}
	if address {
		h.Connection.Address, h.Connection.Alias = own.Connection.Address, own.Connection.Alias
	}
	if port {
		h.Connection.Port = own.Connection.Port
	}
	if user {
		h.Connection.User = own.Connection.User
	}
	return h
}

// dropExtra undoes what -e has done to the variables, and reports whether it has set any.
func (v Vars) dropExtra(names []string) (dropped bool) {
	for _, name := range names {
		for v[name].node.Place.Extra {
			dropped = true
			if v[name].overridden == nil {
				delete(v, name)
			} else {
				v[name] = *v[name].overridden
			}
		}
	}
	return dropped
}
