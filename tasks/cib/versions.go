package cib

import (
	"fmt"
	"strconv"
	"strings"
)

// oldName returns the name that a cluster option had before pacemaker 3.0.2, which
// accepts both and prefers the new one.
func oldName(name string) string {
	switch name {
	case "fencing-enabled", "fencing-action", "fencing-timeout", "fencing-watchdog-timeout", "fencing-max-attempts":
		return "stonith" + strings.TrimPrefix(name, "fencing")
	case "fencing-reaction":
		return "fence-reaction"
	case "stop-removed-resources":
		return "stop-orphan-resources"
	case "cancel-removed-actions":
		return "stop-orphan-actions"
	}
	return name
}

// sameName reports whether two names in a kind of set stand for one setting.
func sameName(set, a, b string) bool {
	return a == b || set == "cluster_property_set" && oldName(a) == oldName(b)
}

// supported rejects the resource classes that pacemaker 3 has dropped. With an older
// schema, it would accept such a resource and then ignore it.
func (c Configuration) supported(live *node) error {
	for _, p := range c.Primitives {
		if class, _, _ := strings.Cut(p.Agent, ":"); (class == "upstart" || class == "nagios") && majorVersion(live) >= 3 {
			return fmt.Errorf("primitive %s: pacemaker 3 does not support the class %s: use an ocf or systemd agent", p.ID, class)
		}
	}
	return nil
}

// majorVersion returns the major version of the cluster's coordinator, or 0.
func majorVersion(live *node) int {
	for _, config := range live.elements("crm_config") {
		for _, set := range plainSets(config, "cluster_property_set") {
			for _, pair := range plainPairs(set) {
				if pair.value("name") == "dc-version" {
					major, _, _ := strings.Cut(pair.value("value"), ".")
					n, _ := strconv.Atoi(major)
					return n
				}
			}
		}
	}
	return 0
}
