// Package shipfact names the fact that lists a shipped service's releases. It differs after each
// release, but does not affect the rest of a recipe, so it casts no doubt on leftovers.
package shipfact

import (
	"maps"
	"strings"
)

const prefix = "shipped releases of "

// Name returns the name of a service's fact.
func Name(service string) string { return prefix + service }

// Without returns the facts, by host and name, as they would be if no service had asked for its own.
func Without(facts map[string]map[string]string) map[string]map[string]string {
	rest := map[string]map[string]string{}
	for host, all := range facts {
		others := maps.Clone(all)
		maps.DeleteFunc(others, func(name, _ string) bool { return strings.HasPrefix(name, prefix) })
		if len(others) > 0 || len(all) == 0 {
			rest[host] = others
		}
	}
	return rest
}
