package inventory

import "go.yaml.in/yaml/v4"

// maxAliased limits the values that aliases may add to a file, because nested aliases
// expand exponentially.
const maxAliased = 1_000_000

// checkAliases rejects recursive or oversized aliases before they are expanded.
func checkAliases(root *yaml.Node, at place) error {
	c := aliasCounter{sizes: map[*yaml.Node]int{}}
	added := c.count(root) - c.own
	switch {
	case c.endless != nil:
		at.line = c.endless.Line
		return at.faultf("&%s contains itself", c.endless.Value)
	case added > maxAliased:
		at.line = c.largest.Line
		return at.faultf("aliases add %d values to this file; %d is the limit", added, maxAliased)
	}
	return nil
}

type aliasCounter struct {
	sizes   map[*yaml.Node]int // expanded size of each anchor; 0 while it is being counted
	own     int                // values written in the file
	largest *yaml.Node         // the alias with the largest expansion
	endless *yaml.Node         // a recursive alias
}

// count returns the number of values in a tree with its aliases expanded.
func (c *aliasCounter) count(n *yaml.Node) int {
	const plenty = 1 << 40 // cap to prevent overflow
	if n.Kind == yaml.AliasNode {
		size := c.sizes[n.Alias]
		if size == 0 {
			c.endless = n
		}
		if c.largest == nil || size > c.sizes[c.largest.Alias] {
			c.largest = n
		}
		return size
	}
	c.own++
	if n.Anchor != "" {
		c.sizes[n] = 0
	}
	size := 1
	for _, inner := range n.Content {
		size = min(size+c.count(inner), plenty)
	}
	if n.Anchor != "" {
		c.sizes[n] = size
	}
	return size
}
