package instance

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// Other holds the parameters of another cluster that may conflict with this one's.
// Only Group has its default.
type Other struct {
	Recipe, Instance string `json:"-"`

	Group, Cluster, Arbiter string
	VIP                     netip.Prefix
	Router                  struct {
		ID json.Number `json:"router_id"`
	}
}

// Variable returns the name of the cluster's inventory variable.
func (o Other) Variable() string { return Qualify(o.Recipe, o.Instance) }

// Others returns the other clusters in a node's variables. The unnamed hapx and vrrp
// ignore each other, because an inventory may offer them as alternatives.
func Others(n inventory.Host, recipe, instance string) (all []Other) {
	for _, variable := range slices.Sorted(maps.Keys(n.Vars)) {
		var o Other
		o.Recipe, o.Instance, _ = strings.Cut(variable, "_")
		if o.Recipe != "hapx" && o.Recipe != "vrrp" || o.Instance == instance && (o.Recipe == recipe || instance == "") {
			continue
		}
		text, err := n.Vars[variable].MarshalJSON()
		if err != nil || json.Unmarshal(text, &o) != nil || o.Instance != "" && !o.VIP.IsValid() {
			continue // not a cluster, such as vrrp_priority, or one whose own run fails
		}
		o.Group = cmp.Or(o.Group, o.Instance, o.Recipe)
		all = append(all, o)
	}
	return all
}
