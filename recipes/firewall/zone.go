package firewall

import "strings"

// zone is one zone in the output of firewall-cmd --list-all-zones.
type zone struct {
	name, target        string
	interfaces, sources bool // any are bound to it
	rules               []string
}

func parseZones(list string) []zone {
	var zones []zone
	for line := range strings.Lines(list) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if first != "" && strings.HasPrefix(line, first) {
			zones = append(zones, zone{name: first})
			continue
		}
		if len(zones) == 0 {
			continue
		}
		switch z := &zones[len(zones)-1]; first {
		case "target:":
			z.target = rest
		case "interfaces:":
			z.interfaces = rest != ""
		case "sources:":
			z.sources = rest != ""
		case "rule":
			z.rules = append(z.rules, "rule "+rest)
		}
	}
	return zones
}

// needsRules reports whether the zone is in use and filters. One that only drops or
// rejects its sources is a blocklist, which must stay closed.
func (z zone) needsRules(defaultZone string) bool {
	return z.target != "ACCEPT" && (z.name == defaultZone || z.interfaces || z.sources && z.target == "default")
}
